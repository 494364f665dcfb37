package dev.mainstay.client;

import dev.mainstay.client.internal.Liveness;
import dev.mainstay.client.internal.Threads;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.ds.common.BaseDataSource;

/// Gets connections from a URL or a data source, without waiting for a silent node. Thread-safe.
///
/// JDBC cannot cancel a login, so another thread logs in. While a host is silent further threads
/// follow, and the first connection wins.
final class JdbcConnector {

    /// The data sources that any thread may ask. Others are asked on the caller's thread, because
    /// they may choose the database by a thread-local value, such as the current tenant.
    private static final List<String> THREAD_INDEPENDENT =
            List.of(
                    "org.postgresql.",
                    "dev.mainstay.client.jdbc.",
                    "com.zaxxer.hikari.",
                    "org.apache.commons.dbcp2.BasicDataSource",
                    "org.apache.tomcat.jdbc.pool.",
                    "org.springframework.jdbc.datasource.DriverManagerDataSource",
                    "org.springframework.jdbc.datasource.SimpleDriverDataSource");

    /// The time that a login gets however near the deadline is.
    static final long LOGIN_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /// A pool may spend one request on each of its connections to the silent node.
    private static final int REQUESTS_MAX = 16;

    private final @Nullable DataSource source;
    private final boolean isThreadIndependent;

    // Written by callers: a pool shows its URL only through its connections.
    private volatile JdbcHosts hosts;

    JdbcConnector(String url) {
        source = null;
        isThreadIndependent = true;
        hosts = JdbcHosts.of(url);
    }

    JdbcConnector(DataSource source) {
        this.source = source;
        isThreadIndependent =
                THREAD_INDEPENDENT.stream().anyMatch(source.getClass().getName()::startsWith);
        hosts = JdbcHosts.of(source instanceof BaseDataSource simple ? simple.getUrl() : "");
    }

    /// Returns a connection without autocommit, which the calling thread is using.
    ///
    /// @param isCancelled ends this wait, and any later wait on the connection
    WatchedConnection connect(long deadline, BooleanSupplier isCancelled)
            throws SQLException, InterruptedException {
        SqlFailures.checkInterrupt();
        var connection = isThreadIndependent ? race(deadline, isCancelled) : open();
        try {
            var physical =
                    connection.isWrapperFor(BaseConnection.class)
                            ? connection.unwrap(BaseConnection.class)
                            : null;
            return WatchedConnection.start(connection, physical, nodeOf(physical), isCancelled);
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    JdbcHosts hosts() {
        return hosts;
    }

    interface Question {
        @Nullable String ask(WatchedConnection connection) throws SQLException;
    }

    /// Asks on one connection after another until a node responds, or throws the last error.
    @Nullable String retry(long deadline, Question question)
            throws SQLException, InterruptedException {
        for (int number = 0; true; number++) {
            try (var connection = connect(deadline, () -> false)) {
                return question.ask(connection);
            } catch (SQLException e) {
                SqlFailures.checkInterrupt();
                if (!SqlFailures.isTransient(e) || !SqlFailures.backOff(number, deadline)) {
                    throw e;
                }
            }
        }
    }

    /// Returns null if the node cannot be probed, or if the connection leaves it by itself.
    private @Nullable Liveness nodeOf(@Nullable BaseConnection physical) throws SQLException {
        if (physical == null || physical.getParameterStatus(Liveness.MOVES_BY_ITSELF) != null) {
            return null;
        }
        var url = physical.getMetaData().getURL();
        if (source != null && !hosts.url().equals(url)) {
            hosts = JdbcHosts.of(url);
        }
        return hosts.all().isEmpty()
                ? null
                : JdbcHosts.liveness(physical.getQueryExecutor().getHostSpec());
    }

    private Connection open() throws SQLException {
        if (source == null) {
            return DriverManager.getConnection(hosts.urlWithoutSilentHosts());
        }
        hosts.steerDriver();
        return source.getConnection();
    }

    private Connection race(long deadline, BooleanSupplier isCancelled)
            throws SQLException, InterruptedException {
        long earliest = System.nanoTime() + LOGIN_NANOS_MIN;
        var first = new CompletableFuture<Connection>();
        var ended = new CountDownLatch(1);
        try {
            request(first, ended);
            for (int requests = 1; !ended.await(Liveness.PROBE_MILLIS, TimeUnit.MILLISECONDS); ) {
                long now = System.nanoTime();
                if (isCancelled.getAsBoolean() || (now - deadline > 0 && now - earliest > 0)) {
                    first.completeExceptionally(
                            new SQLException("no connection became available in time", "08001"));
                    break;
                }
                hosts.probe();
                if (!hosts.alternatives().isEmpty() && requests++ < REQUESTS_MAX) {
                    request(first, ended);
                }
            }
            return first.get();
        } catch (InterruptedException e) {
            if (!first.cancel(false) && !first.isCompletedExceptionally()) {
                first.join().close();
            }
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof SQLException refusal ? refusal : new SQLException(e);
        }
    }

    private void request(CompletableFuture<Connection> first, CountDownLatch ended) {
        Threads.start(
                "mainstay-connect",
                () -> {
                    try {
                        var connection = open();
                        if (!first.complete(connection)) {
                            connection.close();
                        }
                    } catch (SQLException | RuntimeException | LinkageError e) {
                        first.completeExceptionally(e);
                    }
                    ended.countDown();
                });
    }
}
