package dev.mainstay.client;

import dev.mainstay.client.internal.Threads;
import dev.mainstay.client.jdbc.MainstayDriver;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Gets connections from a data source, or opens a URL through [MainstayDriver]. It chooses no node
/// and detects no failed one: that is the driver's work. Thread-safe.
final class ConnectionSource {

    /// The time that a login gets however near the deadline is.
    static final long LOGIN_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /// The driver may give up early, because its callers here retry until their own deadlines.
    private static final String FAILOVER_SECONDS = "5";

    private interface Opener {
        Connection open(long deadline, BooleanSupplier isCancelled)
                throws SQLException, InterruptedException;
    }

    private final Opener opener;

    /// Asks the data source on the caller's thread, because it may choose the database by a
    /// thread-local value, such as the current tenant.
    ConnectionSource(DataSource source) {
        opener = (deadline, isCancelled) -> source.getConnection();
    }

    /// @param isReadOnly whether the connections only read, so that a follower may serve them
    ConnectionSource(String url, boolean isReadOnly) {
        opener = (deadline, isCancelled) -> logIn(url, defaults(isReadOnly, deadline), isCancelled);
    }

    /// Returns a connection without autocommit, which the calling thread is using.
    ///
    /// @param isCancelled ends the wait for a URL's login, and any later wait on the connection
    CancellableConnection connect(long deadline, BooleanSupplier isCancelled)
            throws SQLException, InterruptedException {
        SqlFailures.checkInterrupt();
        try {
            return CancellableConnection.start(opener.open(deadline, isCancelled), isCancelled);
        } catch (SQLException e) {
            // A pool reports an interrupt in this way.
            SqlFailures.checkInterrupt();
            throw e;
        }
    }

    interface Question {
        @Nullable String ask(CancellableConnection connection) throws SQLException;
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

    /// Returns the properties that apply unless the URL sets them.
    private static Properties defaults(boolean isReadOnly, long deadline) {
        long loginNanos = Math.max(deadline - System.nanoTime(), LOGIN_NANOS_MIN);
        var defaults = new Properties();
        defaults.setProperty(
                "loginTimeout", Long.toString(TimeUnit.NANOSECONDS.toSeconds(loginNanos)));
        defaults.setProperty("failoverTimeout", FAILOVER_SECONDS);
        defaults.setProperty("readOnly", Boolean.toString(isReadOnly));
        return defaults;
    }

    /// Opens a URL. A `jdbc:postgresql:` URL keeps the meaning that pgjdbc gives it: its default
    /// port, its service file, and no host that it does not name.
    private static Connection open(String url, Properties defaults) throws SQLException {
        var parsed = org.postgresql.Driver.parseURL(url, defaults);
        var own = new MainstayDriver();
        var connection =
                parsed == null
                        ? own.connect(url, defaults)
                        : own.connect(hostsUrl(parsed), translate(parsed));
        return connection == null ? DriverManager.getConnection(url, defaults) : connection;
    }

    private static String hostsUrl(Properties parsed) {
        var hosts = parsed.getProperty("PGHOST").split(",", -1);
        var ports = parsed.getProperty("PGPORT").split(",", -1);
        var url = new StringJoiner(",", "jdbc:mainstay://", "/");
        for (int i = 0; i < hosts.length; i++) {
            url.add(hosts[i] + ":" + ports[Math.min(i, ports.length - 1)]);
        }
        return url.toString();
    }

    private static Properties translate(Properties parsed) {
        parsed.putIfAbsent("discoverMembers", "false");
        if (parsed.getProperty("targetServerType", "").matches("(?i)(prefer)?(secondary|slave)")) {
            parsed.setProperty("targetServerType", "any");
            parsed.putIfAbsent("readFromFollowers", "true");
        }
        return parsed;
    }

    /// Logs in on another thread, because JDBC cannot cancel a login.
    private static Connection logIn(String url, Properties defaults, BooleanSupplier isCancelled)
            throws SQLException, InterruptedException {
        var login = new CompletableFuture<Connection>();
        Runnable work =
                () -> {
                    try {
                        var connection = open(url, defaults);
                        if (!login.complete(connection)) {
                            connection.close();
                        }
                    } catch (SQLException | RuntimeException | Error e) {
                        login.completeExceptionally(e);
                    }
                };
        var thread = Threads.unstarted("mainstay-connect", work);
        thread.start();
        try {
            return await(login, isCancelled);
        } finally {
            // The driver would go on looking for a node that nobody waits for.
            thread.interrupt();
        }
    }

    private static Connection await(
            CompletableFuture<Connection> login, BooleanSupplier isCancelled)
            throws SQLException, InterruptedException {
        while (true) {
            try {
                return login.get(CancellableConnection.POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (isCancelled.getAsBoolean()) {
                    login.completeExceptionally(new SQLException("the login was cancelled"));
                }
            } catch (InterruptedException e) {
                if (!login.cancel(false) && !login.isCompletedExceptionally()) {
                    login.join().close();
                }
                throw e;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RuntimeException unchecked) {
                    throw unchecked;
                }
                throw e.getCause() instanceof SQLException refusal ? refusal : new SQLException(e);
            }
        }
    }
}
