package dev.mainstay.jepsen.rehearsal;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.postgresql.core.BaseConnection;

/// Sends the shop's requests at a steady rate, however slowly they are answered, and retries what
/// the manual says to retry. Each zone has a pool that writes through its own node, and a fourth
/// pool connects to the leader.
final class Traffic implements AutoCloseable {

    private static final int CONNECTIONS = 6;
    private static final double GIVE_UP_SECONDS = 180;

    private final Timeline timeline;
    private final Map<Integer, String> nodesByPort;
    private final List<HikariDataSource> pools = new ArrayList<>();
    private final Queue<String> wrongAnswers = new ConcurrentLinkedQueue<>();
    private final Queue<String> abandoned = new ConcurrentLinkedQueue<>();

    Traffic(Sites sites, Timeline timeline) {
        this.timeline = timeline;
        nodesByPort = sites.all().stream().collect(Collectors.toMap(Host::sqlPort, Host::name));
        for (var zone = 0; zone <= Sites.ZONES; zone++) {
            var config = new HikariConfig();
            config.setJdbcUrl(
                    "jdbc:postgresql://%s/%s?targetServerType=primary&sslmode=verify-full&sslrootcert=%s"
                                    .formatted(
                                            sites.jdbcHosts(zone),
                                            Sites.DATABASE,
                                            sites.authority())
                            + "&connectTimeout=2&sslResponseTimeout=2000&socketTimeout=10"
                            + (zone < Sites.ZONES ? "&options=-c%20ha.route%3Dleader" : ""));
            config.setPoolName(zone < Sites.ZONES ? "zone " + zone : "leader");
            config.setUsername("app");
            config.setPassword("secret");
            config.setAutoCommit(false);
            config.setMaximumPoolSize(CONNECTIONS);
            config.setValidationTimeout(1000);
            // Connections that have moved to another zone return to their own.
            config.setMaxLifetime(180_000);
            pools.add(new HikariDataSource(config));
        }
    }

    /// Sends requests until `isOver`, and returns when all have ended.
    void send(Shop shop, long seed, int perSecond, BooleanSupplier isOver)
            throws InterruptedException {
        var random = new Random(seed);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var next = timeline.now(); !isOver.getAsBoolean(); next += 1.0 / perSecond) {
                timeline.sleepUntil(next);
                var due = next;
                var request = shop.next(random);
                var pool = random.nextInt(pools.size());
                threads.execute(() -> {
                    if (serve(request, pool, due)) {
                        timeline.answered(due);
                    }
                });
            }
        }
    }

    /// Returns true once an attempt has succeeded, and false if the application gives up.
    boolean serve(Shop.Request request, int pool) {
        return serve(request, pool, timeline.now());
    }

    private boolean serve(Shop.Request request, int pool, double due) {
        var trace = new RequestTrace(timeline, due);
        var hasSucceeded = retry(request, pools.get(pool), trace);
        timeline.waited(
                new Timeline.LongWait(
                        request.name(),
                        pools.get(pool).getPoolName(),
                        due,
                        timeline.now(),
                        trace.finish()));
        return hasSucceeded;
    }

    private boolean retry(Shop.Request request, HikariDataSource pool, RequestTrace trace) {
        var limit = timeline.now() + GIVE_UP_SECONDS;
        while (true) {
            var began = timeline.now();
            try {
                attempt(request, pool, trace);
                request.committed().run();
                return true;
            } catch (SQLException e) {
                var message = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                trace.enter("pause after %s (%s)".formatted(e.getSQLState(), message));
                var isConflict = request.isSerializable() && "40001".equals(e.getSQLState());
                timeline.failed(
                        request.name(), e, began, isConflict ? "a conflict at SERIALIZABLE" : "");
                if (!Timeline.RETRIED.contains(String.valueOf(e.getSQLState()))
                        || timeline.now() > limit
                        || !pause()) {
                    abandoned.add("%s at %.1f s: %s".formatted(request.name(), timeline.now(), e));
                    return false;
                }
            } catch (AssertionError | RuntimeException e) {
                var text = "%s at %.1f s: %s".formatted(request.name(), timeline.now(), e);
                timeline.say(text);
                wrongAnswers.add(text);
                return false;
            }
        }
    }

    private static boolean pause() {
        try {
            Thread.sleep(200);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// The pool rolls back what is not committed, and drops a broken connection.
    private void attempt(Shop.Request request, HikariDataSource pool, RequestTrace trace)
            throws SQLException {
        trace.enter("pool");
        try (var connection = borrow(pool)) {
            var address = connection.unwrap(BaseConnection.class).getQueryExecutor().getHostSpec();
            var node = nodesByPort.get(address.getPort());
            try {
                trace.enter("statements on " + node);
                request.transaction().run(connection);
                trace.enter("commit on " + node);
                connection.commit();
            } catch (SQLException e) {
                trace.enter("rollback on " + node);
                if ("25006".equals(e.getSQLState())) {
                    pool.evictConnection(connection);
                }
                throw e;
            }
        }
    }

    private static Connection borrow(HikariDataSource pool) throws SQLException {
        try {
            return pool.getConnection();
        } catch (SQLTransientConnectionException e) {
            throw e.getSQLState() != null
                    ? e
                    : new SQLException("the pool has no free connection", "08001", e);
        }
    }

    void judge() {
        judge("no answer is wrong", wrongAnswers);
        judge("every request succeeds", abandoned);
    }

    private void judge(String name, Queue<String> breaches) {
        var evidence =
                breaches.isEmpty()
                        ? "%,d requests".formatted(timeline.requests().size())
                        : "%d do not, such as %s".formatted(breaches.size(), breaches.peek());
        timeline.judge(name, breaches.isEmpty(), evidence);
    }

    @Override
    public void close() {
        pools.forEach(HikariDataSource::close);
    }
}
