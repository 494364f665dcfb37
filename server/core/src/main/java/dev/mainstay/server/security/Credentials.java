package dev.mainstay.server.security;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a port knows of a request.
///
/// @param address null for a call from this process itself
/// @param chain the client's certificates, which are trusted; null if it has shown none
/// @param authorization a token, or the HTTP header `Authorization`
/// @param operatorKey the header [OperatorKey#HEADER]
public record Credentials(
        @Nullable InetAddress address,
        boolean isEncrypted,
        X509Certificate @Nullable [] chain,
        @Nullable String authorization,
        @Nullable String operatorKey,
        Source source) {

    /// What the headers of an HTTP request say of its sender. A browser sends requests for any
    /// page, from its user's address.
    public enum Source {
        /// The request names this node, or is not HTTP.
        DIRECT,
        /// The request has passed a proxy, or names another host. A foreign site can point its own
        /// name at this node (DNS rebinding).
        INDIRECT,
        /// A browser has sent the request for a page of another host.
        FOREIGN_PAGE,
        /// A browser says that the page which has sent the request is not of the host it names.
        CROSS_SITE
    }

    /// Returns the address as the journal shows it.
    public String host() {
        return address == null ? "-" : address.getHostAddress();
    }

    /// Returns the name in the client's certificate; empty if there is none.
    String certificateName() {
        return Objects.requireNonNullElse(Tls.commonName(chain), "");
    }
}
