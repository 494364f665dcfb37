package dev.mainstay.server.admin.http;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.MonitorAccess;
import dev.mainstay.server.security.Tls;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// Who may hear more at the HTTP port than whether the node is well. May block.
///
/// @param tls null where the port speaks plain text
record HttpAccess(NodeConfig.Security security, MonitorAccess monitors, @Nullable Tls tls) {

    /// What a request says of who asks.
    record Onlooker(
            InetAddress address,
            X509Certificate @Nullable [] shown,
            @Nullable String authorization,
            @Nullable String operator) {}

    /// @param status HTTP's
    record Objection(int status, String why) {}

    /// Null if there is none.
    @Nullable Objection objection(Onlooker who) throws InterruptedException {
        var from = who.address().getHostAddress();
        if (security.isStranger(who.address())) {
            if (tls == null) {
                return new Objection(403, "not without TLS: the gRPC port has /metrics by https");
            }
            // Where passwords are asked for, these will do.
            if (tls.asksClients()
                    && !isGuest(tls, who.shown())
                    && monitors.admit(null, null, from)) {
                return new Objection(403, "only with a certificate");
            }
        }
        return monitors.admit(who.authorization(), who.operator(), from)
                ? null
                : new Objection(401, MonitorAccess.FOR_WHOM);
    }

    /// Who has a token may join, and do nothing else. A certificate may have been revoked since its
    /// connection began.
    private static boolean isGuest(Tls tls, X509Certificate @Nullable [] shown) {
        return shown != null && !JoinToken.isShown(shown) && tls.isTrusted(shown);
    }
}
