package dev.mainstay.jepsen.rehearsal;

import com.zaxxer.hikari.HikariDataSource;
import dev.mainstay.client.jdbc.MainstayDriver;
import dev.mainstay.jepsen.workload.FailedCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.postgresql.core.BaseConnection;

/// Sends the shop's requests at a steady rate, however slowly they are answered, and retries what
/// the manual says to retry. With pgjdbc, the first attempt has a time limit, and a request that
/// has failed or queued uses the fallback pool. Our own driver gets neither help, because it must
/// leave a bad node by itself.
///
/// Each pool has as many workers as connections, and a request keeps its worker over all attempts.
/// If retries queued anew or had a time limit, an overload would starve the oldest requests.
final class Traffic {

    private static final int ATTEMPT_SECONDS = 5;
    private static final double QUEUE_SECONDS = 1;
    private static final Duration GIVE_UP = Duration.ofMinutes(3);

    private final Timeline timeline;
    private final ConnectionPools pools;
    private final Map<Integer, String> nodesByPort;
    private final Map<HikariDataSource, Semaphore> workers = new ConcurrentHashMap<>();
    private final Map<String, Integer> commitsByPool = new ConcurrentSkipListMap<>();
    private final Queue<String> wrongAnswers = new ConcurrentLinkedQueue<>();
    private final Queue<String> abandoned = new ConcurrentLinkedQueue<>();

    Traffic(Sites sites, ConnectionPools pools, Timeline timeline) {
        this.timeline = timeline;
        this.pools = pools;
        nodesByPort = sites.all().stream().collect(Collectors.toMap(Host::sqlPort, Host::name));
    }

    /// Sends requests until `isOver`, and returns when all have ended.
    void send(Shop shop, long seed, double perSecond, BooleanSupplier isOver)
            throws InterruptedException {
        var random = new Random(seed);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var next = timeline.now(); !isOver.getAsBoolean(); next += 1.0 / perSecond) {
                timeline.sleepUntil(next);
                var due = next;
                var request = shop.next(random);
                var pool = pools.choose(random);
                timeline.sent(due);
                threads.execute(() -> timeline.ended(due, serve(request, pool, due)));
            }
        }
    }

    /// Returns true once an attempt has succeeded, and false if the application gives up.
    boolean serve(Shop.Request request) {
        return serve(request, pools.fallback(), timeline.now());
    }

    private boolean serve(Shop.Request request, HikariDataSource pool, double due) {
        var trace = new RequestTrace(timeline, due);
        var free =
                workers.computeIfAbsent(
                        pool, _ -> new Semaphore(ConnectionPools.CONNECTIONS, true));
        trace.enter("queue");
        free.acquireUninterruptibly();
        try {
            return retry(request, pool, due, trace);
        } finally {
            free.release();
            timeline.waited(
                    new Timeline.LongWait(
                            request.name(),
                            pool.getPoolName(),
                            due,
                            timeline.now(),
                            trace.finish()));
        }
    }

    private boolean retry(
            Shop.Request request, HikariDataSource own, double due, RequestTrace trace) {
        var limit = due + timeline.capacity().patience(GIVE_UP).toSeconds();
        var later = pools.isOfDriver(own) ? own : pools.fallback();
        var first = timeline.now() - due < QUEUE_SECONDS ? own : later;
        for (var pool = first; ; pool = later) {
            var began = timeline.now();
            try {
                attempt(request, pool, trace);
                request.committed().run();
                commitsByPool.merge(pool.getPoolName(), 1, Integer::sum);
                return true;
            } catch (SQLException e) {
                if (e instanceof SQLTransientConnectionException && !pool.equals(later)) {
                    // The first pool has found no working connection within a second.
                    continue;
                }
                var message = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                trace.enter("pause after %s (%s)".formatted(e.getSQLState(), message));
                timeline.failed(
                        request.name(),
                        e,
                        began,
                        ordinaryCause(request, e),
                        pool.equals(pools.fallback()));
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

    /// Returns why an error needs no step as its cause, or an empty text.
    private static String ordinaryCause(Shop.Request request, SQLException error) {
        if (error instanceof SQLTimeoutException) {
            return "the application's time limit";
        }
        var isConflict = request.isSerializable() && "40001".equals(error.getSQLState());
        return isConflict ? "a conflict at SERIALIZABLE" : "";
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

    private void attempt(Shop.Request request, HikariDataSource pool, RequestTrace trace)
            throws SQLException {
        trace.enter("pool " + pool.getPoolName());
        try (var connection = borrow(pool)) {
            var physical = connection.unwrap(BaseConnection.class);
            var ended = new CompletableFuture<Boolean>();
            var node = "the driver's node";
            if (!pools.isOfDriver(pool)) {
                node = nodesByPort.get(physical.getQueryExecutor().getHostSpec().getPort());
                if (!pool.equals(pools.fallback())) {
                    abortUnless(ended, physical);
                }
            }
            var isNodeBad = false;
            try {
                transact(request, connection, trace, " on " + node);
            } catch (SQLException e) {
                if (ended.isDone()) {
                    throw new SQLTimeoutException("the attempt took too long", "08006", e);
                }
                isNodeBad = !isRollback(e);
                throw e;
            } finally {
                if (!ended.complete(true) || isNodeBad) {
                    discard(physical);
                    pool.evictConnection(connection);
                }
            }
        }
    }

    private static void transact(
            Shop.Request request, Connection connection, RequestTrace trace, String where)
            throws SQLException {
        try {
            trace.enter("statements" + where);
            request.transaction().run(connection);
            trace.enter("commit" + where);
            connection.commit();
        } catch (SQLException e) {
            var isRepeat = FailedCalls.isRepeat(e);
            if (isRepeat || isRollback(e)) {
                // The pool's own rollback would have no time limit.
                trace.enter("rollback" + where);
                connection.rollback();
            }
            if (!isRepeat) {
                throw e;
            }
        }
    }

    private static boolean isRollback(SQLException error) {
        return String.valueOf(error.getSQLState()).startsWith("40");
    }

    /// Aborts the connection unless the attempt ends in time. `socketTimeout` would not do: it
    /// limits each statement alone, and with TLS a silent host takes twice that time.
    private static void abortUnless(CompletableFuture<Boolean> ended, Connection connection) {
        var _ =
                ended.completeOnTimeout(false, ATTEMPT_SECONDS, TimeUnit.SECONDS)
                        .thenAccept(isInTime -> {
                            if (!isInTime) {
                                Thread.startVirtualThread(() -> abort(connection));
                            }
                        });
    }

    /// Closes a connection at once. Closing an idle TLS socket waits for the peer, up to the
    /// timeout.
    private static void discard(Connection connection) {
        try {
            connection.setNetworkTimeout(Runnable::run, 1);
        } catch (SQLException _) {
            // The connection is closed already.
        }
        abort(connection);
    }

    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private Connection borrow(HikariDataSource pool) throws SQLException {
        try {
            return pools.borrow(pool);
        } catch (SQLTransientConnectionException e) {
            throw e.getSQLState() != null
                    ? e
                    : new SQLTransientConnectionException(
                            "the pool has no free connection", "08001", e);
        }
    }

    void judge() {
        judge("no answer is wrong", wrongAnswers);
        judge("every request succeeds", abandoned);
        timeline.judgeWaits();
        timeline.judge(
                "our own driver has served requests",
                commitsByPool.containsKey(ConnectionPools.DRIVER),
                "commits by pool: %s; %s".formatted(commitsByPool, MainstayDriver.statistics()));
    }

    private void judge(String name, Queue<String> breaches) {
        var evidence =
                breaches.isEmpty()
                        ? "%,d requests".formatted(timeline.requests().size())
                        : "%d do not, such as %s".formatted(breaches.size(), breaches.peek());
        timeline.judge(name, breaches.isEmpty(), evidence);
    }
}
