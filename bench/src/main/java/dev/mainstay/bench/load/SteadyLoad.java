package dev.mainstay.bench.load;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/// An application whose requests arrive at a fixed rate, whether or not earlier ones have ended. A
/// request reads an account of pgbench, updates it and inserts a row. Its wait counts from its
/// arrival. Belongs to one thread.
final class SteadyLoad implements AutoCloseable {
    private static final int CLIENTS = 16;

    private final long began = System.nanoTime();
    private final long intervalNanos;
    private final int accounts;
    private final AtomicLong requests = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> clients = new ArrayList<>();

    /// The waits in nanoseconds, by the [#elapsed] time of the arrivals.
    private final NavigableMap<Long, Long> waits = new ConcurrentSkipListMap<>();

    /// No request arrives from this time on. Volatile: written by the owner.
    private volatile long end = Long.MAX_VALUE;

    SteadyLoad(SqlLoads side, int perSecond, int accounts) {
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.accounts = accounts;
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(
                    threads.submit(() -> {
                        serve(side);
                        return true;
                    }));
        }
    }

    long elapsed() {
        return System.nanoTime() - began;
    }

    private void serve(SqlLoads side) throws SQLException, InterruptedException {
        try (var connection = side.connect(Duration.ofMinutes(1));
                var statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            for (long arrival = nextArrival(); arrival < end; arrival = nextArrival()) {
                TimeUnit.NANOSECONDS.sleep(arrival - elapsed());
                int account = 1 + ThreadLocalRandom.current().nextInt(accounts);
                statement.execute("SELECT abalance FROM pgbench_accounts WHERE aid = " + account);
                statement.execute(
                        "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = "
                                + account);
                statement.execute(
                        "INSERT INTO pgbench_history VALUES (1, 1, " + account + ", 1, now())");
                connection.commit();
                waits.put(arrival, elapsed() - arrival);
            }
        }
    }

    private long nextArrival() {
        return requests.getAndIncrement() * intervalNanos;
    }

    /// Returns the waits, in microseconds, of the requests that arrived between two times. Call
    /// this after [#close].
    Histogram waits(long from, long to) {
        var micros = new Histogram(3);
        waits.subMap(from, to)
                .values()
                .forEach(nanos -> micros.recordValue(Math.max(0, nanos / 1_000)));
        return micros;
    }

    /// Waits for the requests that have arrived, and throws if any has failed.
    @Override
    public void close() throws IOException {
        end = elapsed();
        threads.close();
        for (var client : clients) {
            if (client.state() == Future.State.FAILED) {
                throw new IOException("a request has failed", client.exceptionNow());
            }
        }
    }
}
