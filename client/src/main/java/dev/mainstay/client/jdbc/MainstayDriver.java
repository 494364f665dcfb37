package dev.mainstay.client.jdbc;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The JDBC driver for URLs such as `jdbc:mainstay://db1:7400,db2:7400/shop?user=app`. It returns
/// connections of PostgreSQL's driver, and takes all its properties.
///
/// A connection goes on when its node fails or stops. An interrupted transaction is replayed, and
/// fails with SQLSTATE 40001 only if a result that the application has seen comes out differently.
/// A call that a failover ends has committed nothing, unless its SQLSTATE is 08007 or 40003.
public final class MainstayDriver implements Driver {

    static {
        try {
            DriverManager.registerDriver(new MainstayDriver());
        } catch (SQLException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// Counts what has become of the connections of this process that have left their nodes.
    ///
    /// @param moved moves between two transactions
    /// @param replayed interrupted transactions that went on
    /// @param committed commits whose lost answer was recovered
    /// @param failed transactions and sessions that could not go on
    public record Statistics(long moved, long replayed, long committed, long failed) {}

    /// Applications need not call this: `DriverManager` finds the driver by the URL.
    public MainstayDriver() {}

    public static Statistics statistics() {
        return new Statistics(
                Recovery.MOVED.total(),
                Recovery.REPLAYED.total(),
                Recovery.COMMITTED.total(),
                Recovery.FAILED.total());
    }

    @Override
    public @Nullable Connection connect(String url, @Nullable Properties info) throws SQLException {
        return acceptsURL(url)
                ? SessionSocket.connect(Options.parse(url, info == null ? new Properties() : info))
                : null;
    }

    @Override
    public boolean acceptsURL(String url) {
        return url.startsWith(Options.SCHEME);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties info)
            throws SQLException {
        var options = Options.parse(url, info == null ? new Properties() : info);
        var given = options.properties();
        var all =
                new ArrayList<>(
                        List.of(
                                new org.postgresql.Driver()
                                        .getPropertyInfo(options.url(options.seeds()), given)));
        Options.OWN.forEach((name, usual) ->
                all.add(new DriverPropertyInfo(name, given.getProperty(name, usual))));
        return all.toArray(DriverPropertyInfo[]::new);
    }

    /// Returns the version of PostgreSQL's driver, as a connection's metadata does.
    @Override
    public int getMajorVersion() {
        return new org.postgresql.Driver().getMajorVersion();
    }

    @Override
    public int getMinorVersion() {
        return new org.postgresql.Driver().getMinorVersion();
    }

    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() {
        return Recovery.LOG;
    }
}
