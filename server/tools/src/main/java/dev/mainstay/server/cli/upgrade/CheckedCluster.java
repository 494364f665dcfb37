package dev.mainstay.server.cli.upgrade;

import dev.mainstay.server.cli.remote.OperatorLogin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.subscription.SourceConnector;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.subscription.ConnInfo;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Opens read-only sessions on the cluster to check. It uses the SQL port, because releases before
/// 0.5 serve no SQL over gRPC.
final class CheckedCluster {
    private static final String PORT = "7400";
    private static final int ANSWER_MILLIS_MAX = 90_000;

    /// The search path keeps users' functions out of the queries, and qualifies users' objects.
    private static final String SETTINGS =
            "SET search_path = pg_catalog; SET default_transaction_read_only = on;"
                    + " SET statement_timeout = '60s'";

    private final Map<String, String> options;

    /// The operator key of the node to check; null if there is none, or it cannot be read.
    private @Nullable String operatorKey;

    /// Takes what the connection string leaves out from `node`, and then from the environment.
    CheckedCluster(String address, @Nullable NodeConfig node) throws CommandFailure {
        try {
            options = new HashMap<>(ConnInfo.parse(address).options());
        } catch (SqlException _) {
            // The parser's message may quote a part of the password.
            throw new CommandFailure("the cluster is not of the form postgresql://USER@HOST:PORT");
        }
        if (!options.containsKey("host") && !options.containsKey("hostaddr")) {
            if (node != null) {
                options.put("host", OperatorLogin.localHost(node));
                operatorKey = OperatorKey.read(node.directory()).orElse(null);
                options.putIfAbsent("port", Integer.toString(node.listen().sqlPort()));
            }
            inherit("host", "port");
            options.putIfAbsent("host", "127.0.0.1");
        }
        inherit("user", "password", "sslmode", "sslrootcert", "sslcert", "sslkey");
        // A URI with several hosts has an empty port for each that it leaves out.
        options.merge("port", PORT, (given, _) -> given.replaceAll("(?<![^,])(?![^,])", PORT));
        options.putIfAbsent("user", "postgres");
        options.putIfAbsent("dbname", "postgres");
    }

    private void inherit(String... names) {
        for (var name : names) {
            options.computeIfAbsent(name, _ -> System.getenv("PG" + name.toUpperCase(Locale.ROOT)));
        }
    }

    /// Opens the first session, and prompts for a password if the node wants one.
    Connection logIn() throws SQLException {
        if (operatorKey != null) {
            var asOperator = new HashMap<>(options);
            asOperator.put("password", operatorKey);
            try {
                var session = open(asOperator);
                options.putAll(asOperator);
                return session;
            } catch (SQLException _) {
                // The node of an older release takes only the role's own password.
            }
        }
        try {
            return open(options);
        } catch (SQLException e) {
            var terminal = Terminal.console();
            if (terminal == null
                    || options.containsKey("password")
                    || !String.valueOf(e.getMessage()).contains("password")) {
                throw e;
            }
            var typed = terminal.readPassword("Password of %s: ", options.get("user"));
            options.put("password", typed == null ? "" : new String(typed));
            return open(options);
        }
    }

    Connection connect(String database) throws SQLException {
        var changed = new HashMap<>(options);
        changed.put("dbname", database);
        return open(changed);
    }

    private static Connection open(Map<String, String> options) throws SQLException {
        var text = new StringBuilder();
        options.forEach((name, value) ->
                text.append("%s='%s' ".formatted(name, value.replaceAll("['\\\\]", "\\\\$0"))));
        Connection session;
        try {
            var info = ConnInfo.parse(text.toString());
            session = SourceConnector.open(info, "mainstay upgrade-check", false);
        } catch (SqlException e) {
            throw new SQLException(e.getMessage(), e);
        }
        try (var statement = session.createStatement()) {
            session.setNetworkTimeout(Runnable::run, ANSWER_MILLIS_MAX);
            statement.execute(SETTINGS);
            return session;
        } catch (SQLException e) {
            session.close();
            throw e;
        }
    }

    /// Returns the distinct values of a query's first column, sorted.
    static List<String> column(Connection session, String query) throws SQLException {
        try (var statement = session.createStatement();
                var rows = statement.executeQuery(query)) {
            var values = new ArrayList<String>();
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(1)));
            }
            return values.stream().distinct().sorted().toList();
        }
    }
}
