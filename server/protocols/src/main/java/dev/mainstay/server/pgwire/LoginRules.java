package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.LoginThrottle;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRule.Certificate;
import dev.mainstay.server.security.hba.HbaRule.Client;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides a login by its `pg_hba.conf` rule, however the password arrives.
///
/// @param certificateName the common name in the client's certificate
public record LoginRules(@Nullable String certificateName, PasswordProof proof) {

    /// Checks the client's password.
    public interface PasswordProof {
        /// @param secret null if the role has no valid password
        boolean proves(HbaRule rule, @Nullable ScramSecret secret) throws IOException;

        /// Returns how the client has proven its name, for the audit log.
        default String method(HbaRule rule) {
            return rule.method();
        }
    }

    /// Like [#verify], but audits the attempt, and delays the answer to a wrong password.
    public Role admit(
            String api,
            LoginThrottle throttle,
            Client client,
            @Nullable HbaRule rule,
            CatalogView catalog)
            throws IOException {
        var from = client.address().getHostAddress();
        try {
            var role = verify(client, rule, catalog);
            throttle.succeeded(api, client.user(), from, rule == null ? "" : proof.method(rule));
            return role;
        } catch (SqlException e) {
            var why = String.valueOf(e.getMessage());
            if (e.state() != SqlState.INVALID_PASSWORD) {
                Audit.refused(api, client.user(), from, why);
                throw e;
            }
            try {
                throttle.failed(api, client.user(), from, why);
            } catch (InterruptedException _) {
                throw new InterruptedIOException("the node stops");
            }
            throw e;
        }
    }

    /// Returns the client's role, or throws PostgreSQL's refusal.
    ///
    /// @param rule null if no rule matches the client
    Role verify(Client client, @Nullable HbaRule rule, CatalogView catalog) throws IOException {
        if (rule == null) {
            throw refused("no pg_hba.conf entry for " + described(client));
        }
        var user = client.user();
        if (rule.certificate() != Certificate.NONE && certificateName == null) {
            throw refused("connection requires a valid client certificate");
        }
        var role = catalog.role(user);
        switch (rule.method()) {
            case "trust", "cert" -> {}
            case "reject" ->
                    throw refused("pg_hba.conf rejects connection for " + described(client));
            default -> require(proof.proves(rule, secret(role)), rule, user);
        }
        boolean isNamed =
                rule.certificate() != Certificate.OWN_NAME || user.equals(certificateName);
        require(isNamed, rule, user);
        if (role == null) {
            throw refused("role \"" + user + "\" does not exist");
        }
        if (!role.canLogin()) {
            throw refused("role \"" + user + "\" is not permitted to log in");
        }
        return role;
    }

    /// Like [#verify], and also throws if the role or its password has changed since an earlier
    /// login.
    public Role recheck(Client client, @Nullable HbaRule rule, Role admitted, CatalogView catalog)
            throws IOException {
        var role = verify(client, rule, catalog);
        if (role.oid() != admitted.oid() || !Objects.equals(role.password(), admitted.password())) {
            throw refused("role \"" + client.user() + "\" has changed: sign on again");
        }
        return role;
    }

    private static String described(Client client) {
        return "host \"%s\", user \"%s\", database \"%s\", %s"
                .formatted(
                        client.address().getHostAddress(),
                        client.user(),
                        client.database(),
                        client.isEncrypted() ? "SSL encryption" : "no encryption");
    }

    public static SqlException refused(String message) {
        return new SqlException(SqlState.INVALID_AUTHORIZATION_SPECIFICATION, message);
    }

    private static void require(boolean isProven, HbaRule rule, String user) {
        if (isProven) {
            return;
        }
        throw switch (rule.method()) {
            case "cert" -> refused("certificate authentication failed for user \"" + user + "\"");
            case "trust" -> refused("\"trust\" authentication failed for user \"" + user + "\"");
            default ->
                    new SqlException(
                            SqlState.INVALID_PASSWORD,
                            "password authentication failed for user \"" + user + "\"");
        };
    }

    private static @Nullable ScramSecret secret(@Nullable Role role) {
        if (role == null || role.password() == null) {
            return null;
        }
        var until = role.validUntil();
        boolean isExpired = until != null && until < now();
        return isExpired ? null : ScramSecret.parse(role.password());
    }

    /// Returns the microseconds since 2000-01-01 UTC.
    private static long now() {
        return (System.currentTimeMillis() - 946_684_800_000L) * 1_000;
    }
}
