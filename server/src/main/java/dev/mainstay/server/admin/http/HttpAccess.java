package dev.mainstay.server.admin.http;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.MonitorAccess;
import dev.mainstay.server.security.Tls;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// Decides who may read more than the health checks on the HTTP port. May block.
///
/// @param tls null if the port uses plain text
record HttpAccess(NodeConfig.Security security, MonitorAccess monitors, @Nullable Tls tls) {

    /// The address and the credentials of a request.
    record Caller(
            InetAddress address,
            X509Certificate @Nullable [] chain,
            @Nullable String authorization,
            @Nullable String operator) {}

    /// @param status the HTTP status code
    record Denial(int status, String why) {}

    /// Returns why the caller is refused; null if it is allowed.
    @Nullable Denial denial(Caller caller) throws InterruptedException {
        var from = caller.address().getHostAddress();
        if (security.needsTls(caller.address())) {
            if (tls == null) {
                return new Denial(403, "not without TLS: the gRPC port has /metrics by https");
            }
            // If passwords are required, a password can replace the certificate.
            if (tls.requiresClientCertificate()
                    && !isTrustedClient(tls, caller.chain())
                    && monitors.admit(null, null, from)) {
                return new Denial(403, "only with a certificate");
            }
        }
        return monitors.admit(caller.authorization(), caller.operator(), from)
                ? null
                : new Denial(401, MonitorAccess.DENIED_MESSAGE);
    }

    /// Returns whether a chain is a trusted client certificate. A join token is good only for
    /// joining, and a certificate may have been revoked since the connection began.
    private static boolean isTrustedClient(Tls tls, X509Certificate @Nullable [] chain) {
        return chain != null && !JoinToken.isToken(chain) && tls.isTrusted(chain);
    }
}
