package dev.mainstay.server.node.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.node.InProcessNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Prints how far a standby lags behind a primary under load, with a delay between the sites. Each
/// site is one node in this process.
///
/// `-Dlag.delay` is the delay in each direction in milliseconds (50), `-Dlag.seconds` the time of
/// each load (20), and `-Dlag.writers` the number of writers (4).
@Tag("long")
@Tag("sites")
class SecondSiteLagTest {

    private static final int DELAY_MILLIS = Integer.getInteger("lag.delay", 50);
    private static final int SECONDS = Integer.getInteger("lag.seconds", 20);
    private static final int WRITERS = Integer.getInteger("lag.writers", 4);

    @TempDir Path folder;

    @Test
    void aStandby_keepsUp_behindADelay() throws Exception {
        var a = InProcessNode.configure(folder, "a");
        var b = InProcessNode.configure(folder, "b");
        try (var _ = InProcessNode.found(a).getFirst();
                var proxy =
                        new DelayProxy(
                                a.config().listen().grpcPort(), Duration.ofMillis(DELAY_MILLIS))) {
            a.sql("CREATE TABLE load (v text); CREATE TABLE mark AS SELECT 0::bigint AS n");
            new Bootstrap(b.id(), 1, List.of()).write(b.config().directory());
            FollowFile.write(
                    b.config().directory(),
                    Following.standby(
                            List.of(proxy.address()),
                            new Membership(List.of(b.member()), List.of())));
            try (var _ = b.run()) {
                b.awaitSql("SELECT n FROM mark", "0");
                measure(a, b, "small commits", "INSERT INTO load VALUES ('x')");
                measure(
                        a,
                        b,
                        "commits of 100 kB",
                        "INSERT INTO load SELECT repeat('x', 1000) FROM generate_series(1, 100)");
                var count = "SELECT count(*) FROM load";
                assertThat(b.sql("SELECT status FROM ha.health")).isEqualTo("standby");
                b.awaitSql(count, a.sql(count));
            }
        }
    }

    private static Connection connect(InProcessNode node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&sslmode=disable"
                        .formatted(node.config().listen().sqlPort()));
    }

    private static void measure(InProcessNode a, InProcessNode b, String name, String write)
            throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        long firstLsn = a.probe().position().lsn();
        var commits = new LongAdder();
        Callable<Void> writer =
                () -> {
                    try (var connection = connect(a);
                            var statement = connection.prepareStatement(write)) {
                        while (System.nanoTime() - end < 0) {
                            statement.execute();
                            commits.increment();
                        }
                    }
                    return null;
                };
        try (var threads = Executors.newFixedThreadPool(WRITERS)) {
            var writers = Stream.generate(() -> threads.submit(writer)).limit(WRITERS).toList();
            var lags = sampleLags(a, b, end);
            for (var running : writers) {
                running.get();
            }
            System.out.printf(
                    "delay %d ms, %s: %d commits/s, %.1f MB/s; lag median %.0f ms, p99 %.0f ms, max"
                            + " %.0f ms%n",
                    DELAY_MILLIS,
                    name,
                    commits.sum() / SECONDS,
                    (a.probe().position().lsn() - firstLsn) / 1e6 / SECONDS,
                    lags.get(lags.size() / 2),
                    lags.get(lags.size() * 99 / 100),
                    lags.getLast());
        }
    }

    /// Returns the milliseconds from a commit's return until the standby shows it, sorted.
    private static List<Double> sampleLags(InProcessNode a, InProcessNode b, long end)
            throws Exception {
        var lags = new ArrayList<Double>();
        try (var primary = connect(a);
                var standby = connect(b);
                var mark = primary.prepareStatement("UPDATE mark SET n = ?");
                var find = standby.prepareStatement("SELECT FROM mark WHERE n = ?")) {
            do {
                long number = System.nanoTime();
                mark.setLong(1, number);
                find.setLong(1, number);
                mark.execute();
                long committed = System.nanoTime();
                while (!find.executeQuery().next()) {
                    Thread.sleep(2);
                }
                lags.add((System.nanoTime() - committed) / 1e6);
            } while (System.nanoTime() - end < 0);
        }
        return lags.stream().sorted().toList();
    }
}
