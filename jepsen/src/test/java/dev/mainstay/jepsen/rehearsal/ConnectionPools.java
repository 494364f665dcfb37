package dev.mainstay.jepsen.rehearsal;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.mainstay.jepsen.cluster.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// The application's pools and their settings. Each zone has a pool that writes through its own
/// node, and a fourth pool connects to the leader. After the upgrade, a pool of our own driver
/// takes half of the fourth pool's requests. Thread-safe.
///
/// A slow node still accepts connections, so a pool of pgjdbc would stay on it or return to it.
/// Those pools therefore share a fallback pool, whose connections end when their node stops
/// leading.
final class ConnectionPools implements AutoCloseable {

    /// The name of the pool of our own driver.
    static final String DRIVER = "jdbc:mainstay";

    static final int CONNECTIONS = 6;

    /// A request asks the fallback pool this many times, and waits a second each time.
    private static final int FALLBACK_ATTEMPTS = 30;

    private final Sites sites;
    private final List<HikariDataSource> usual = new ArrayList<>();
    private final HikariDataSource fallback;
    // Written once, by the thread of the incidents.
    private volatile Optional<HikariDataSource> driver = Optional.empty();

    ConnectionPools(Sites sites) {
        this.sites = sites;
        for (var zone = 0; zone <= Sites.ZONES; zone++) {
            var config =
                    zone < Sites.ZONES
                            ? pgjdbc("zone " + zone, zone, "&options=-c%20ha.route%3Dleader")
                            : pgjdbc("leader", 0, "");
            config.setConnectionTimeout(1000);
            usual.add(new HikariDataSource(config));
        }
        var config = pgjdbc("fallback", 0, "&options=-c%20ha.on_demote%3Dterminate");
        // Several pools can depend on the node that fails.
        config.setMaximumPoolSize(2 * CONNECTIONS);
        config.setConnectionTimeout(1000);
        // Few connections stay idle, because each needs a validation after a failure.
        config.setMinimumIdle(CONNECTIONS);
        config.setIdleTimeout(10_000);
        fallback = new HikariDataSource(config);
        usual.forEach(ConnectionPools::awaitConnections);
        awaitConnections(fallback);
    }

    /// Opens the pool of `jdbc:mainstay:`, which needs upgraded nodes.
    void addDriver() {
        // Only nodes can resolve the advertised names. While the sites switch, the driver may
        // connect to a standby, where only strict reads are current.
        var parameters = "&discoverMembers=false&options=-c%20ha.read_mode%3Dstrict";
        var pool = new HikariDataSource(config(DRIVER, "mainstay", 0, parameters));
        awaitConnections(pool);
        driver = Optional.of(pool);
    }

    /// Returns the pool for a request's first attempt.
    HikariDataSource choose(Random random) {
        var half = random.nextInt(2 * usual.size());
        var pool = usual.get(half / 2);
        return half == 2 * Sites.ZONES ? driver.orElse(pool) : pool;
    }

    HikariDataSource fallback() {
        return fallback;
    }

    Connection borrow(HikariDataSource pool) throws SQLException {
        for (var attempt = 1; ; attempt++) {
            try {
                return pool.getConnection();
            } catch (SQLTransientConnectionException e) {
                if (!pool.equals(fallback) || attempt == FALLBACK_ATTEMPTS) {
                    throw e;
                }
                // If several connections are idle after a timeout, a validation has used up the
                // time. Their node is silent, and each of them would cost another second.
                var state = pool.getHikariPoolMXBean();
                if (state.getIdleConnections() > 1) {
                    state.softEvictConnections();
                }
            }
        }
    }

    boolean isOfDriver(HikariDataSource pool) {
        return driver.filter(pool::equals).isPresent();
    }

    private HikariConfig pgjdbc(String name, int zone, String parameters) {
        var timeouts = "&connectTimeout=2&sslResponseTimeout=2000&socketTimeout=10";
        var hosts = "&targetServerType=primary&hostRecheckSeconds=2";
        var config = config(name, "postgresql", zone, hosts + timeouts + parameters);
        config.setValidationTimeout(1000);
        // Connections that have moved to another zone return to their own.
        config.setMaxLifetime(180_000);
        return config;
    }

    private HikariConfig config(String name, String scheme, int zone, String parameters) {
        var config = new HikariConfig();
        // HikariCP makes a pool's connectionTimeout the default loginTimeout of the whole JVM.
        config.setJdbcUrl(
                "jdbc:%s://%s/%s?loginTimeout=30&sslmode=verify-full&sslrootcert=%s%s"
                        .formatted(
                                scheme,
                                sites.jdbcHosts(zone),
                                Sites.DATABASE,
                                sites.authority(),
                                parameters));
        config.setPoolName(name);
        config.setUsername("app");
        config.setPassword("secret");
        config.setAutoCommit(false);
        config.setMaximumPoolSize(CONNECTIONS);
        config.setInitializationFailTimeout(-1);
        return config;
    }

    private static void awaitConnections(HikariDataSource pool) {
        Await.until(
                "the pool %s has its connections".formatted(pool.getPoolName()),
                Sites.PATIENCE,
                () -> pool.getHikariPoolMXBean().getTotalConnections() >= CONNECTIONS);
    }

    @Override
    public void close() {
        usual.forEach(HikariDataSource::close);
        fallback.close();
        driver.ifPresent(HikariDataSource::close);
    }
}
