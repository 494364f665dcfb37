package dev.mainstay.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.server.security.Audit;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.sql.session.statement.ResultColumn;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the console's statements, each in a short session of the user's role, and returns their
/// rows as a JSON array. Thread-safe.
final class ConsoleSql {

    private static final int SESSIONS_MAX = 24;

    /// Overrides the settings of roles and databases. The session reads this node's own state, so
    /// it needs no majority, and resolves no name to a user's function.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "application_name",
                    "mainstay console",
                    "search_path",
                    "pg_catalog",
                    "ha.read_mode",
                    "local",
                    "ha.route",
                    "local",
                    "default_transaction_isolation",
                    "read committed",
                    "statement_timeout",
                    "8s",
                    "TimeZone",
                    "UTC");

    private final Sessions sessions;
    private final Semaphore slots = new Semaphore(SESSIONS_MAX);

    ConsoleSql(Sessions sessions) {
        this.sessions = sessions;
    }

    /// Runs the query in the resource `reports/NAME.sql`.
    ///
    /// @param arguments the texts of `$1`, `$2` and so on
    String report(SignOns.User user, String name, String... arguments)
            throws IOException, HttpRefusal, InterruptedException {
        if (!name.matches("[a-z]+")) {
            throw ConsoleFiles.notFound();
        }
        var query = new String(ConsoleFiles.resource("reports/" + name + ".sql"), UTF_8);
        int count = arguments.length;
        if (query.contains("$" + (count + 1)) || (count > 0 && !query.contains("$" + count))) {
            throw new HttpRefusal(400, "the report has another number of arguments");
        }
        return run(user, query, arguments);
    }

    /// Runs an action. The SQL functions check the privileges and write the audit log.
    String act(SignOns.User user, String name, Map<String, String> fields)
            throws HttpRefusal, InterruptedException {
        return switch (name) {
            case "switchover" ->
                    run(
                            user,
                            "SELECT ha.switchover($1::text, true, 7) AS result",
                            field(fields, "member"));
            case "cancel", "terminate" ->
                    run(
                            user,
                            "SELECT ha." + name + "($1::text, $2::int) AS result",
                            field(fields, "member"),
                            field(fields, "pid"));
            default -> throw ConsoleFiles.notFound();
        };
    }

    private static String field(Map<String, String> fields, String name) throws HttpRefusal {
        var value = fields.get(name);
        if (value == null) {
            throw new HttpRefusal(400, "the field " + name + " is missing");
        }
        return value;
    }

    private String run(SignOns.User user, String query, String... arguments)
            throws HttpRefusal, InterruptedException {
        if (!slots.tryAcquire(1, TimeUnit.SECONDS)) {
            throw new HttpRefusal(503, "The console of this node is busy.");
        }
        try {
            return SqlThreads.call("sql-console", () -> execute(user, query, arguments));
        } finally {
            slots.release();
        }
    }

    private String execute(SignOns.User user, String query, String... arguments) {
        var role = user.role();
        var login =
                new Login(
                        role.name(),
                        role.oid(),
                        role.isSuperuser(),
                        user.database(),
                        user.from().getAddress().getHostAddress(),
                        user.from().getPort(),
                        null,
                        0);
        var client = new JsonClient(login);
        try (var session = new InternalSession(sessions, login, client)) {
            session.begin(role, SETTINGS);
            session.query(
                    "SELECT coalesce(json_agg(r)::text, '[]') FROM (" + query + ") r", arguments);
        }
        return client.json;
    }

    /// Keeps the one value that a statement returns.
    private static final class JsonClient extends DiscardingClient {
        private final Login login;
        private String json = "[]";

        JsonClient(Login login) {
            this.login = login;
        }

        @Override
        public void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values) {
            json = String.valueOf(values[0]);
        }

        @Override
        public void audit(AuditedChange change) {
            Audit.change(
                    login.user(),
                    String.valueOf(login.address()),
                    change.tag() + " " + Audit.quoted(change.detail()) + " in the console");
        }

        @Override
        public boolean isConsole() {
            return true;
        }
    }
}
