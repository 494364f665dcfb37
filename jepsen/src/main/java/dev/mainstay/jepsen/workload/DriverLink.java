package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Properties;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// One client's connection through Mainstay's JDBC driver. Like an application with a pool, it
/// retries nothing, and connects again only after the driver has closed the connection. Used by one
/// thread.
final class DriverLink implements AutoCloseable {

    private static final String OUTCOME_UNKNOWN = "08007";

    private final Driver driver;
    private final String url;
    private @Nullable Connection connection;

    /// @param parameters further parameters of the URL, as `name=value`
    DriverLink(Driver driver, WorkloadTarget site, String... parameters) {
        this.driver = driver;
        var addresses = new StringJoiner(",", "jdbc:mainstay://", "/postgres?");
        for (var node = 0; node < site.nodes(); node++) {
            addresses.add(site.sqlAddress(node));
        }
        // Nodes advertise host names that only other nodes can resolve.
        var query = new StringJoiner("&").add("user=postgres").add("discoverMembers=false");
        query.add("failoverTimeout=" + site.callTimeout().multipliedBy(2).toSeconds());
        for (var parameter : parameters) {
            query.add(parameter);
        }
        url = addresses + query.toString();
    }

    /// Statements between which the client may pause.
    @FunctionalInterface
    interface Work<T> {
        T in(Connection connection) throws SQLException, InterruptedException;
    }

    /// How the statements of a call commit.
    enum Mode {
        AUTOCOMMIT,
        TRANSACTION,
        READ_ONLY
    }

    /// Returns true if the next call will continue the last call's session.
    boolean isOpen() {
        return connection != null;
    }

    /// Runs the work and commits. Throws [SqlFailure] on an error, which counts as certainly not
    /// committed unless the driver says that it does not know.
    <T> T run(Mode mode, Work<T> work) throws InterruptedException {
        try {
            var open = connection == null ? driver.connect(url, new Properties()) : connection;
            connection = open;
            open.setAutoCommit(mode == Mode.AUTOCOMMIT);
            open.setReadOnly(mode == Mode.READ_ONLY);
            var result = work.in(open);
            if (mode != Mode.AUTOCOMMIT) {
                open.commit();
            }
            return result;
        } catch (SQLException e) {
            rollBack();
            throw new SqlFailure(FailedCalls.ofSql(e, OUTCOME_UNKNOWN.equals(e.getSQLState())));
        }
    }

    private void rollBack() {
        try {
            // A closed connection throws from either call.
            if (connection != null && !connection.getAutoCommit()) {
                connection.rollback();
            }
        } catch (SQLException _) {
            close();
        }
    }

    @Override
    public void close() {
        try (var _ = connection) {
            connection = null;
        } catch (SQLException _) {
            // The connection is broken, so nothing is left to close.
        }
    }
}
