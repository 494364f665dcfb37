package dev.mainstay.jepsen.workload;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// One client's JDBC connection. It is opened on demand, and dropped when it breaks or its node
/// loses the leadership. Used by one thread.
final class SqlLink implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final long PAUSE_MILLIS = 50;
    private static final int STATEMENTS_ALONE = Connection.TRANSACTION_NONE;

    private final String url;
    private final int isolation;
    private @Nullable Connection connection;

    private SqlLink(
            WorkloadTarget site,
            List<String> addresses,
            String role,
            int isolation,
            String... settings) {
        var options = new StringJoiner(" ");
        for (var setting : settings) {
            options.add("-c " + setting);
        }
        this.url =
                "jdbc:postgresql://%s/postgres?user=postgres&targetServerType=%s"
                                .formatted(String.join(",", addresses), role)
                        + "&connectTimeout=2&hostRecheckSeconds=0&socketTimeout="
                        + Math.max(1, site.callTimeout().toSeconds())
                        + "&options="
                        + URLEncoder.encode(options.toString(), StandardCharsets.UTF_8);
        this.isolation = isolation;
    }

    /// To whichever node leads.
    ///
    /// @param isolation as [Connection] numbers it
    static SqlLink toLeader(WorkloadTarget site, int isolation) {
        List<String> all = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            all.add(site.sqlAddress(node));
        }
        return new SqlLink(site, all, "primary", isolation);
    }

    /// For one of the clients that write, numbered from 0: every second one looks for the leader,
    /// the others stay on a node of their own, whatever it is.
    static SqlLink ofWriter(WorkloadTarget site, int who, int isolation) {
        return who % 2 == 0
                ? routed(site, who % site.nodes(), isolation)
                : toLeader(site, isolation);
    }

    /// To this node, which reads and writes as the leader does.
    static SqlLink routed(WorkloadTarget site, int node, int isolation) {
        return to(site, node, isolation, "ha.route=leader");
    }

    /// To this node, for transactions that only read what it has.
    static SqlLink localReads(WorkloadTarget site, int node, int isolation) {
        return to(site, node, isolation, "ha.read_mode=local", "default_transaction_read_only=on");
    }

    /// To this node, whatever it is; each statement is a transaction.
    ///
    /// @param settings `name=value`, for the session
    static SqlLink toNode(WorkloadTarget site, int node, String... settings) {
        return to(site, node, STATEMENTS_ALONE, settings);
    }

    private static SqlLink to(WorkloadTarget site, int node, int isolation, String... settings) {
        return new SqlLink(site, List.of(site.sqlAddress(node)), "any", isolation, settings);
    }

    /// Statements, without the commit.
    @FunctionalInterface
    interface Work<T> {
        T in(Connection connection) throws SQLException;
    }

    /// Whether the next call goes on where the last one was.
    boolean isOpen() {
        return connection != null;
    }

    /// Does it, and commits. Throws [SqlFailure] if that did not go well.
    <T> T run(Work<T> work) {
        var isCommitting = false;
        try {
            var open = connection == null ? connect() : connection;
            connection = open;
            var result = work.in(open);
            if (isolation != STATEMENTS_ALONE) {
                isCommitting = true;
                open.commit();
            }
            return result;
        } catch (SQLException e) {
            var attempt = FailedCalls.ofSql(e, isCommitting);
            if (!attempt.isConflict() || !rollsBack()) {
                close();
            }
            throw new SqlFailure(attempt);
        }
    }

    /// Asks until there is an answer, for what has to be known; gives up after a while.
    static <T> T insist(RecordingClient.Call<Optional<T>> call) throws InterruptedException {
        var deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            var problem = "no answer";
            try {
                var answer = call.run();
                if (answer.isPresent()) {
                    return answer.get();
                }
            } catch (SqlFailure e) {
                problem = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "for %d s: %s".formatted(PATIENCE.toSeconds(), problem));
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private Connection connect() throws SQLException {
        var fresh = DriverManager.getConnection(url);
        try {
            if (isolation != STATEMENTS_ALONE) {
                fresh.setTransactionIsolation(isolation);
                fresh.setAutoCommit(false);
            }
            return fresh;
        } catch (SQLException e) {
            fresh.close();
            throw e;
        }
    }

    private boolean rollsBack() {
        try {
            if (connection != null && isolation != STATEMENTS_ALONE) {
                connection.rollback();
            }
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public void close() {
        var open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                // It is broken: nothing is left to close.
            }
        }
    }
}
