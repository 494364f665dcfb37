package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies the SQL port's login rules to a client that sends its password by another protocol. Any
/// thread; may block.
public record PasswordLogin(PgPort port) {

    /// Who asks, and from where.
    ///
    /// @param hasPassword whether the client gives a password, which must then be right even where
    ///   the rules say `trust`
    public record Attempt(
            String user,
            String database,
            InetAddress address,
            boolean isEncrypted,
            Credentials.Source source,
            boolean hasPassword) {}

    /// Reads the sender of an HTTP request from its headers.
    public Credentials.Source source(Function<String, @Nullable String> headers) {
        return port.access().source(headers);
    }

    /// Checks and audits a login, and returns its role. Throws PostgreSQL's refusal.
    public Role admit(String api, Attempt attempt, String password, CatalogView catalog)
            throws IOException {
        var client = client(attempt, catalog);
        return new LoginRules(null, (_, secret) -> secret != null && secret.matches(password))
                .admit(api, port.access().throttle(), client, rule(attempt, client), catalog);
    }

    /// Throws unless an earlier login would still succeed, and returns its role as it is now.
    ///
    /// @param hadPassword whether that login has proven the password
    public Role recheck(Attempt attempt, Role admitted, boolean hadPassword, CatalogView catalog)
            throws IOException {
        var client = client(attempt, catalog);
        return new LoginRules(null, (_, secret) -> secret != null && hadPassword)
                .recheck(client, rule(attempt, client), admitted, catalog);
    }

    private static HbaRule.Client client(Attempt attempt, CatalogView catalog) {
        return new HbaRule.Client(
                attempt.address,
                attempt.isEncrypted,
                attempt.user,
                attempt.database,
                group -> ClientLogin.isMember(catalog, attempt.user, group));
    }

    private @Nullable HbaRule rule(Attempt attempt, HbaRule.Client client) {
        var rule = port.access().overHttp(port.access().sqlRule(client), attempt.source);
        return attempt.hasPassword ? AccessControl.withoutTrust(rule) : rule;
    }
}
