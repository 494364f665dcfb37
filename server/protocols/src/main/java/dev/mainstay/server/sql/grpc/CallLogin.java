package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlLogin;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.server.pgwire.ClientLogin;
import dev.mainstay.server.pgwire.LoginRules;
import dev.mainstay.server.security.ScramExchange;
import dev.mainstay.server.security.hba.HbaRule;
import dev.mainstay.server.sql.grpc.ConnectionLogins.Admitted;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.startup.SessionStartup;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Authenticates one call by the SQL port's rules, and opens its session. May block.
final class CallLogin {

    private static final String API = "grpc-sql";
    private static final String DEFAULT_NAME = "postgres";

    /// As for the SQL port's startup packet.
    private static final int BYTES_MAX = 10_000;

    private static final Duration SCRAM_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RULE_LIFETIME = Duration.ofSeconds(1);

    private final SqlService.Backend node;
    private final CallStream stream;
    private final SqlLogin asked;
    private final ClientLogin.Origin origin;
    private final String user;
    private final ClientLogin login;

    private boolean hadPassword;

    CallLogin(SqlService.Backend node, CallStream stream, SqlRequest first) {
        this.node = node;
        this.stream = stream;
        asked = first.getLogin();
        if (asked.getSerializedSize() > BYTES_MAX) {
            throw SqlErrors.protocolViolation("a login can have at most " + BYTES_MAX + " bytes");
        }
        origin = stream.logins().origin();
        var certified = origin.certificateName();
        user = orDefault(asked.getUser(), Objects.requireNonNullElse(certified, DEFAULT_NAME));
        var database = orDefault(asked.getDatabase(), DEFAULT_NAME);
        login = new ClientLogin(node.port(), node.sessions(), origin, user, database);
    }

    private static String orDefault(String name, String other) {
        return name.isEmpty() ? other : RequestParser.checked(name);
    }

    /// Opens the session, which belongs to `writer` even if its start fails.
    Session open(ResponseWriter writer) {
        try {
            var admitted = authenticate();
            var role = admitted.role();
            var identity = login.admitted(role, effective(admitted.rule()));
            var session = node.sessions().open(identity, writer);
            writer.open(session);
            new SessionStartup(session).begin(role, settings());
            session.settings().setDefaultUnchecked("port", Integer.toString(node.port().port()));
            session.context().log.connected();
            return session;
        } catch (SqlException e) {
            if (e.state() != SqlState.TOO_MANY_CONNECTIONS) {
                // The next attempt waits for the newest catalog again.
                stream.logins().forget(asked);
            }
            throw login.refuse(e);
        } catch (IOException _) {
            throw StatementErrors.terminated();
        }
    }

    private Map<String, String> settings() {
        var settings = new LinkedHashMap<String, String>();
        settings.put("ha.route", "leader");
        asked.getSettingsMap()
                .forEach((name, value) ->
                        settings.put(RequestParser.checked(name), RequestParser.checked(value)));
        return settings;
    }

    private Admitted authenticate() throws IOException {
        var known = stream.logins().find(asked);
        var admitted = known == null ? null : recheck(known);
        if (admitted == null) {
            login.begin(asked.getSettingsMap());
            var catalog = node.sessions().currentCatalog();
            var client = login.client(catalog);
            var rule = node.port().access().sqlRule(client);
            var role =
                    new LoginRules(origin.certificateName(), this::provesPassword)
                            .admit(
                                    API,
                                    node.port().access().throttle(),
                                    client,
                                    effective(rule),
                                    catalog);
            admitted = new Admitted(role, hadPassword, rule, Deadline.in(RULE_LIFETIME));
        }
        stream.logins().remember(asked, admitted);
        return admitted;
    }

    /// Returns null unless an earlier login still holds under the present roles and rules.
    private @Nullable Admitted recheck(Admitted known) throws IOException {
        var catalog = node.sessions().currentCatalog();
        var client = login.client(catalog);
        boolean isDue = known.ruleExpiry().hasPassed();
        var rule = isDue ? node.port().access().sqlRule(client) : known.rule();
        var expiry = isDue ? Deadline.in(RULE_LIFETIME) : known.ruleExpiry();
        var rules =
                new LoginRules(
                        origin.certificateName(),
                        (matched, secret) ->
                                secret != null && known.hadPassword() && !exposesPassword(matched));
        try {
            var role = rules.recheck(client, effective(rule), known.role(), catalog);
            return new Admitted(role, known.hadPassword(), rule, expiry);
        } catch (SqlException _) {
            return null;
        }
    }

    private @Nullable HbaRule effective(@Nullable HbaRule rule) {
        return node.port().access().overGrpc(rule, user, origin.certificateName());
    }

    private boolean exposesPassword(HbaRule rule) {
        return !asked.getPassword().isEmpty()
                && !origin.isEncrypted()
                && !rule.method().equals("password");
    }

    private boolean provesPassword(HbaRule rule, @Nullable ScramSecret secret) {
        if (exposesPassword(rule)) {
            throw LoginRules.refused("a password in clear text needs an encrypted connection")
                    .withHint("Connect with TLS, or log in with SCRAM.");
        }
        hadPassword = true;
        if (asked.getScramToken().isEmpty() || stream.hasOneRequest()) {
            return secret != null && secret.matches(asked.getPassword());
        }
        try {
            var scram = new ScramExchange(user, secret, null, false);
            var last = scram.finish(challenge(scram.begin(challenge(ScramExchange.MECHANISM))));
            if (last != null) {
                stream.send(SqlResponse.newBuilder().setScram(last).build());
            }
            return last != null;
        } catch (ScramExchange.Malformed | ScramExchange.BindingFailure e) {
            throw SqlErrors.protocolViolation(String.valueOf(e.getMessage()));
        }
    }

    private String challenge(String text) {
        stream.send(SqlResponse.newBuilder().setScram(text).build());
        stream.expectRequest();
        var answer = stream.receive(Deadline.in(SCRAM_TIMEOUT));
        if (answer == null || answer.getSerializedSize() > BYTES_MAX) {
            throw SqlErrors.protocolViolation("expected SASL response");
        }
        return answer.getScram();
    }
}
