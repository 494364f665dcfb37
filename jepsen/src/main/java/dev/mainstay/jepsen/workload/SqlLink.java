package dev.mainstay.jepsen.workload;

import dev.mainstay.support.Deadline;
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
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int STATEMENTS_ALONE = Connection.TRANSACTION_NONE;

    private final String url;
    private final int isolation;
    private Duration timeout;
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
                        + "&connectTimeout=2&hostRecheckSeconds=0&options="
                        + URLEncoder.encode(options.toString(), StandardCharsets.UTF_8);
        this.isolation = isolation;
        timeout = site.callTimeout();
    }

    /// Creates a link to the current leader.
    ///
    /// @param isolation one of [Connection]'s isolation constants
    static SqlLink toLeader(WorkloadTarget site, int isolation, String... settings) {
        List<String> all = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            all.add(site.sqlAddress(node));
        }
        return new SqlLink(site, all, "primary", isolation, settings);
    }

    /// Creates the link of writer number `who`. Odd writers connect to the leader, and even writers
    /// stay on one node whatever its role.
    static SqlLink ofWriter(WorkloadTarget site, int who, int isolation) {
        return who % 2 == 0
                ? routed(site, who % site.nodes(), isolation)
                : toLeader(site, isolation);
    }

    /// Creates a link to a node that routes reads and writes to the leader.
    static SqlLink routed(WorkloadTarget site, int node, int isolation) {
        return to(site, node, isolation, "ha.route=leader");
    }

    /// Creates a link for read-only transactions on a node's local state.
    static SqlLink localReads(WorkloadTarget site, int node, int isolation) {
        return to(site, node, isolation, "ha.read_mode=local", "default_transaction_read_only=on");
    }

    /// Creates an autocommit link to a node, whatever its role.
    ///
    /// @param settings session settings as `name=value`
    static SqlLink toNode(WorkloadTarget site, int node, String... settings) {
        return to(site, node, STATEMENTS_ALONE, settings);
    }

    /// Creates an autocommit link to a node of another cluster.
    static SqlLink toAddress(WorkloadTarget site, String address) {
        return new SqlLink(site, List.of(address), "any", STATEMENTS_ALONE);
    }

    private static SqlLink to(WorkloadTarget site, int node, int isolation, String... settings) {
        return new SqlLink(site, List.of(site.sqlAddress(node)), "any", isolation, settings);
    }

    /// Lets each call of this link take up to `longer`. Call this before the first one.
    SqlLink waiting(Duration longer) {
        timeout = longer;
        return this;
    }

    /// The statements of a transaction, without the commit.
    @FunctionalInterface
    interface Work<T> {
        T in(Connection connection) throws SQLException;
    }

    /// Returns true if the next call will reuse the last call's connection.
    boolean isOpen() {
        return connection != null;
    }

    /// Runs the work and commits. Throws [SqlFailure] on an error.
    <T> T run(Work<T> work) {
        return run(work, Optional.empty());
    }

    /// Like [#run], for work with an idempotency key. Returns true also if an earlier attempt has
    /// committed.
    boolean runOnce(Work<Boolean> work) {
        return run(work, Optional.of(true));
    }

    private <T> T run(Work<T> work, Optional<T> ifRepeated) {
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
            if (ifRepeated.isPresent() && FailedCalls.isRepeat(e)) {
                if (!rollsBack()) {
                    close();
                }
                return ifRepeated.get();
            }
            var attempt = FailedCalls.ofSql(e, isCommitting);
            if (!attempt.isConflict() || !rollsBack()) {
                close();
            }
            throw new SqlFailure(attempt);
        }
    }

    /// Retries a call until it returns a result, and throws after a time limit.
    static <T> T insist(RecordingClient.Call<Optional<T>> call) throws InterruptedException {
        var deadline = Deadline.in(PATIENCE);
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
            if (!deadline.sleep(PAUSE)) {
                throw new IllegalStateException(
                        "for %d s: %s".formatted(PATIENCE.toSeconds(), problem));
            }
        }
    }

    private Connection connect() throws SQLException {
        var fresh =
                DriverManager.getConnection(
                        url + "&socketTimeout=" + Math.max(1, timeout.toSeconds()));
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
                // The connection is broken, so nothing is left to close.
            }
        }
    }
}
