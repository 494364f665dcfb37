package dev.mainstay.server.kv;

import dev.mainstay.server.kv.json.CallOrigin;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import io.grpc.Attributes;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// The credentials that came with one call.
///
/// @param token what signing on with a password gave; null without
/// @param isOperator whether the caller has proven to read this node's data directory
record Caller(
        Authenticators doorkeeper, CallOrigin origin, @Nullable String token, boolean isOperator) {

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> OPERATOR =
            Metadata.Key.of(OperatorKey.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    static Caller of(Authenticators authenticators, Attributes call, Metadata headers) {
        var token = headers.get(TOKEN);
        return new Caller(
                authenticators,
                CallOrigin.of(call, headers),
                token == null ? headers.get(AUTHORIZATION) : token,
                authenticators.isOperator(headers.get(OPERATOR)));
    }

    /// The user whose permissions count; null if the caller gives no name. Operators and members
    /// are root. A token counts before a certificate.
    @Nullable String user(Accounts accounts) throws Rejection {
        if (isOperator) {
            return Accounts.ROOT;
        }
        if (token != null) {
            return AuthTokens.user(accounts, token, System.currentTimeMillis());
        }
        var shown = origin.shown();
        return doorkeeper.isMember(shown) ? Accounts.ROOT : Tls.commonName(shown);
    }

    /// The name for the audit: as [#user], but a member goes by the name in its certificate.
    @Nullable String auditName(Accounts accounts) {
        try {
            return isOperator || token != null ? user(accounts) : Tls.commonName(origin.shown());
        } catch (Rejection e) {
            return Tls.commonName(origin.shown());
        }
    }
}
