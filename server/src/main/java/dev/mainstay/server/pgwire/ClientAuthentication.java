package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.LoginThrottle;
import dev.mainstay.server.security.ScramExchange;
import dev.mainstay.server.security.ScramExchange.BindingFailure;
import dev.mainstay.server.security.ScramExchange.Malformed;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRule.Client;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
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
        var rules =
                new LoginRules(
                        certificateName,
                        (matched, secret) ->
                                matched.method().equals("password")
                                        ? checkCleartextPassword(secret)
                                        : checkScram(client.user(), secret, catalog));
        var role = rules.admit(API, throttle, client, rule, catalog);
        out.begin('R').putInt(OK).finish();
        return role;
    }

    /// Returns SYSTEM_USER for a client that the rule has admitted.
    static @Nullable String systemUser(
            @Nullable HbaRule rule, String user, @Nullable String certificateName) {
        if (rule == null || rule.method().equals("trust")) {
            return null;
        }
        return rule.method()
                + ":"
                + (rule.method().equals("cert") ? "CN=" + certificateName : user);
    }

    private boolean checkScram(String user, @Nullable ScramSecret secret, CatalogView catalog)
            throws IOException {
        if (catalog.roles().stream().allMatch(any -> any.password() == null)) {
            throw LoginRules.refused(
                            "no role has a password yet, so only this node itself may connect")
                    .withHint("Connect from the node itself and run ALTER ROLE ... PASSWORD.");
        }
        try {
            return exchange(user, secret);
        } catch (Malformed e) {
            throw SqlErrors.protocolViolation(String.valueOf(e.getMessage()));
        } catch (BindingFailure e) {
            throw LoginRules.refused(String.valueOf(e.getMessage()));
        }
    }

    /// Asks for the password in clear text and checks it, for clients without SCRAM.
    private boolean checkCleartextPassword(@Nullable ScramSecret secret) throws IOException {
        out.begin('R').putInt(PASSWORD).finish();
        out.flush();
        expectAnswer("password");
        var said = in.getText(Encoding.UTF8);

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
        var chosen = in.getText(Encoding.UTF8);
        boolean isBound = endPoint != null && chosen.equals(ScramExchange.BOUND);
        if (!isBound && !chosen.equals(ScramExchange.MECHANISM)) {
            throw SqlErrors.protocolViolation(
                    "client selected an invalid SASL authentication mechanism");
        }
        var scram = new ScramExchange(user, secret, endPoint, isBound);
        int length = in.getInt();
        answer(SASL_CONTINUE, scram.begin(Encoding.UTF8.decode(in.getBytes(length))));
        out.flush();
        expectAnswer("SASL");
        var last = scram.finish(Encoding.UTF8.decode(in.rest()));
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
            throw SqlErrors.protocolViolation(
                    "expected " + what + " response, got message type " + type);
        }
    }
}
