package dev.mainstay.server.kv;

import dev.mainstay.server.kv.json.CallOrigin;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import io.grpc.Attributes;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// The credentials of one call.
///
/// @param token the token from a password login, or null
/// @param isOperator whether the caller has proved that it can read this node's data directory
record Caller(
        Authenticators authenticators,
        AuthTokens tokens,
        CallOrigin origin,
        @Nullable String token,
        boolean isOperator) {

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> OPERATOR =
            Metadata.Key.of(OperatorKey.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    static Caller of(
            Authenticators authenticators, AuthTokens tokens, Attributes call, Metadata headers) {
        var token = headers.get(TOKEN);
        return new Caller(
                authenticators,
                tokens,
                CallOrigin.of(call, headers),
                token == null ? headers.get(AUTHORIZATION) : token,
                authenticators.isOperator(headers.get(OPERATOR)));
    }

    /// Returns the user whose permissions apply, or null for an anonymous caller. Operators and
    /// members are root. A token takes precedence over a certificate.
    @Nullable String user(Accounts accounts) throws Rejection {
        if (isOperator) {
            return Accounts.ROOT;
        }
        if (token != null) {
            return tokens.user(accounts, token, System.currentTimeMillis());
        }
        var shown = origin.shown();
        return authenticators.isMember(shown) ? Accounts.ROOT : Tls.commonName(shown);
    }

    /// Returns the name for the audit log. Unlike [#user], this shows a member under its
    /// certificate's name.
    @Nullable String auditName(Accounts accounts) {
        try {
            return isOperator || token != null ? user(accounts) : Tls.commonName(origin.shown());
        } catch (Rejection e) {
            return Tls.commonName(origin.shown());
        }
    }
}
