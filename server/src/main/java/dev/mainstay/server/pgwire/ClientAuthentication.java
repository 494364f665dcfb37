package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.LoginThrottle;
import dev.mainstay.server.security.ScramExchange;
import dev.mainstay.server.security.ScramExchange.BindingFailure;
import dev.mainstay.server.security.ScramExchange.Malformed;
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
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Authenticates a client by the method of its `pg_hba.conf` rule: trust, password or certificate.
/// PostgreSQL's counterpart is `auth.c`.
final class ClientAuthentication {

    private static final String API = "sql";
    private static final int OK = 0;
    private static final int PASSWORD = 3;
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    private final MessageReader in;
    private final MessageWriter out;
    private final LoginThrottle throttle;

    /// The common name in the client's certificate.
    private final @Nullable String certificateName;

    /// See [dev.mainstay.server.security.Tls#endPoint].
    private final byte @Nullable [] endPoint;

    ClientAuthentication(
            MessageReader in,
            MessageWriter out,
            LoginThrottle throttle,
            @Nullable String certificateName,
            byte @Nullable [] endPoint) {
        this.endPoint = endPoint;
        this.in = in;
        this.out = out;
        this.throttle = throttle;
        this.certificateName = certificateName;
    }

    /// Runs the authentication exchange, and returns the client's role.
    ///
    /// @param rule null if no rule matches the client
    Role authenticate(Client client, @Nullable HbaRule rule, CatalogView catalog)
            throws IOException {
        var from = client.address().getHostAddress();
        try {
            var role = verify(client, rule, catalog);
            throttle.succeeded(API, client.user(), from, rule == null ? "" : rule.method());
            out.begin('R').putInt(OK).finish();
            return role;
        } catch (SqlException e) {
            var why = String.valueOf(e.getMessage());
            if (e.state() != SqlState.INVALID_PASSWORD) {
                Audit.refused(API, client.user(), from, why);
                throw e;
            }
            try {
                throttle.failed(API, client.user(), from, why);
            } catch (InterruptedException _) {
                throw new InterruptedIOException("the node stops");
            }
            throw e;
        }
    }

    private Role verify(Client client, @Nullable HbaRule rule, CatalogView catalog)
            throws IOException {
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
            case "password" -> require(checkCleartextPassword(role), rule, user);
            default -> checkPassword(user, role, catalog, rule);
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

    private static String described(Client client) {
        return "host \"%s\", user \"%s\", database \"%s\", %s"
                .formatted(
                        client.address().getHostAddress(),
                        client.user(),
                        client.database(),
                        client.isEncrypted() ? "SSL encryption" : "no encryption");
    }

    private static SqlException refused(String message) {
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

    private void checkPassword(String user, @Nullable Role role, CatalogView catalog, HbaRule rule)
            throws IOException {
        if (catalog.roles().stream().allMatch(any -> any.password() == null)) {
            throw refused("no role has a password yet, so only this node itself may connect")
                    .withHint("Connect from the node itself and run ALTER ROLE ... PASSWORD.");
        }
        try {
            require(exchange(user, secret(role)), rule, user);
        } catch (Malformed e) {
            throw MessageReader.violation(String.valueOf(e.getMessage()));
        } catch (BindingFailure e) {
            throw refused(String.valueOf(e.getMessage()));
        }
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

    /// Asks for the password in clear text and checks it, for clients without SCRAM.
    private boolean checkCleartextPassword(@Nullable Role role) throws IOException {
        out.begin('R').putInt(PASSWORD).finish();
        out.flush();
        expectAnswer("password");
        var said = in.getText(ClientEncoding.UTF8);
        var secret = secret(role);
        return secret != null && secret.matches(said);
    }

    private boolean exchange(String user, @Nullable ScramSecret secret)
            throws IOException, Malformed, BindingFailure {
        out.begin('R').putInt(SASL);
        if (endPoint != null) {
            out.put(ScramExchange.BOUND.getBytes(StandardCharsets.US_ASCII)).put(0);
        }
        out.put(ScramExchange.MECHANISM.getBytes(StandardCharsets.US_ASCII)).put(0).put(0);
        out.finish();
        out.flush();
        expectAnswer("SASL");
        var chosen = in.getText(ClientEncoding.UTF8);
        boolean isBound = endPoint != null && chosen.equals(ScramExchange.BOUND);
        if (!isBound && !chosen.equals(ScramExchange.MECHANISM)) {
            throw MessageReader.violation(
                    "client selected an invalid SASL authentication mechanism");
        }
        var scram = new ScramExchange(user, secret, endPoint, isBound);
        int length = in.getInt();
        answer(SASL_CONTINUE, scram.begin(ClientEncoding.UTF8.decode(in.getBytes(length))));
        out.flush();
        expectAnswer("SASL");
        var last = scram.finish(ClientEncoding.UTF8.decode(in.rest()));
        if (last == null) {
            return false;
        }
        answer(SASL_FINAL, last);
        return true;
    }

    private void answer(int kind, String text) throws IOException {
        out.begin('R').putInt(kind).put(text.getBytes(StandardCharsets.UTF_8)).finish();
    }

    private void expectAnswer(String what) throws IOException {
        int type = in.readMessage();
        if (type == -1) {
            throw new ProtocolViolation("the client hung up");
        }
        if (type != 'p') {
            throw MessageReader.violation(
                    "expected " + what + " response, got message type " + type);
        }
    }
}
