package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.ScramExchange;
import dev.mainstay.server.security.ScramExchange.BindingFailure;
import dev.mainstay.server.security.ScramExchange.Malformed;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.security.hba.HbaRule.Client;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.access.SuperusersOnly;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Authenticates a client by the method of its `pg_hba.conf` rule: trust, password or certificate.
/// The node's [OperatorKey] serves as the password of any role. PostgreSQL's counterpart is
/// `auth.c`.
final class ClientAuthentication implements LoginRules.PasswordProof {

    private static final String API = "sql";
    private static final int OK = 0;
    private static final int PASSWORD = 3;
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    private final MessageReader in;
    private final MessageWriter out;
    private final AccessControl access;
    private final Client client;
    private final CatalogView catalog;
    private boolean isOperator;

    /// The common name in the client's certificate.
    private final @Nullable String certificateName;

    /// See [dev.mainstay.server.security.Tls#endPoint].
    private final byte @Nullable [] endPoint;

    ClientAuthentication(
            MessageReader in,
            MessageWriter out,
            AccessControl access,
            Client client,
            CatalogView catalog,
            @Nullable String certificateName,
            byte @Nullable [] endPoint) {
        this.endPoint = endPoint;
        this.in = in;
        this.out = out;
        this.access = access;
        this.client = client;
        this.catalog = catalog;
        this.certificateName = certificateName;
    }

    /// Runs the authentication exchange, and returns the client's role.
    ///
    /// @param rule null if no rule matches the client
    Role authenticate(@Nullable HbaRule rule) throws IOException {
        var role =
                new LoginRules(certificateName, this)
                        .admit(API, access.throttle(), client, rule, catalog);
        // libpq tries its next host only after an error that comes before this message.
        var database = catalog.database(client.database());
        if (database != null) {
            SuperusersOnly.check(catalog, database, role);
        }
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

    @Override
    public boolean proves(HbaRule rule, @Nullable ScramSecret secret) throws IOException {
        if (rule.method().equals("password")
                ? checkCleartextPassword(secret)
                : checkScram(secret)) {
            return true;
        }
        if (catalog.roles().stream().allMatch(any -> any.password() == null)) {
            throw LoginRules.refused("no role has a password yet")
                    .withHint(
                            "Run mainstay psql --config FILE on a node, and there ALTER ROLE ..."
                                    + " PASSWORD.");
        }
        return false;
    }

    @Override
    public String method(HbaRule rule) {
        return isOperator ? OperatorKey.FILE : rule.method();
    }

    private boolean checkScram(@Nullable ScramSecret secret) throws IOException {
        try {
            return exchange(client.user(), secret);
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
        var operator = access.operatorKey();
        isOperator = operator != null && operator.matches(said);
        return isOperator || (secret != null && secret.matches(said));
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
        var proof = Encoding.UTF8.decode(in.rest());
        var last = scram.finish(proof);
        var operator = access.operatorKey();
        if (last == null && operator != null) {
            last = scram.finish(proof, operator);
            isOperator = last != null;
        }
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
