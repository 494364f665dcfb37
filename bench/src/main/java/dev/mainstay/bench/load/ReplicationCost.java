package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.cluster.link.LinkTable;
import dev.mainstay.jepsen.cluster.link.Relays;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// `bench/compare replication`: runs TPC-B on three nodes alone, with an archive, and with a
/// PostgreSQL that subscribes to all tables, by turns. Then it measures the subscriber's lag.
public final class ReplicationCost {
    private static final Map<String, String> OPTIONS =
            Map.of(
                    "rounds",
                    "5",
                    "seconds",
                    "10",
                    "warmup",
                    "120",
                    "scale",
                    "4",
                    "clients",
                    "8",
                    "delay-millis",
                    "50");

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final String MARKS = "CREATE TABLE mark (id int PRIMARY KEY)";

    private final Options options;
    private final SqlLoads primary;
    private final SqlLoads subscriber;
    private int marks;

    private ReplicationCost(Options options, MainstayCluster cluster, PostgresServers postgres) {
        this.options = options;
        int scale = options.number("scale");
        var ports = IntStream.range(0, 3).mapToObj(cluster::sqlPort).toList();
        primary = new SqlLoads(ports, scale, "prepared");
        subscriber = new SqlLoads(List.of(postgres.port(0)), scale, "prepared");
    }

    public static void main(String[] arguments) throws Exception {
        var options = Options.orExit(arguments, OPTIONS);
        var archive = Directories.temporary("archive");
        var links = new LinkTable(2, 0);
        try (var postgres = PostgresServers.start(0, "wal_retrieve_retry_interval=200");
                var cluster = MainstayCluster.start(3, options.settings())) {
            var ports = IntStream.range(0, 3).mapToObj(cluster::sqlPort).toList();
            try (var _ = Relays.open(links, node -> node == 0 ? ports : List.of())) {
                var run = new ReplicationCost(options, cluster, postgres);
                run.prepare();
                run.compare(archive);
                var delay = Duration.ofMillis(options.number("delay-millis"));
                links.delay(0, 1, delay, Duration.ZERO);
                links.delay(1, 0, delay, Duration.ZERO);
                run.measureLag(postgres.port(0));
            }
        } finally {
            Directories.delete(archive);
        }
    }

    private void prepare() throws IOException {
        var _ = primary.initialize();
        var _ = primary.psql(MARKS + "; CREATE PUBLICATION everything FOR ALL TABLES");
        var _ = subscriber.initialize();
        var _ = subscriber.psql(MARKS);
        var _ =
                subscriber.psql(
                        "CREATE SUBSCRIPTION copy CONNECTION 'host=127.0.0.1 port=%s user=postgres' PUBLICATION everything WITH (copy_data = false)"
                                .formatted(primary.psql("SHOW port")));
        var _ = primary.builtin("tpcb-like", options.number("clients"), options.number("warmup"));
        stopSubscriber();
    }

    private void compare(Path archive) throws IOException {
        var archiving = new double[options.number("rounds")];
        var subscribed = new double[archiving.length];
        double alone = rate();
        for (int round = 0; round < archiving.length; round++) {
            double withArchive = rateWithArchive(archive.resolve("round" + round));
            double between = rate();
            double withSubscriber = rateWithSubscriber();
            double after = rate();
            // Nodes keep getting faster, so each rate is compared with those before and after it.
            archiving[round] = 2 * withArchive / (alone + between);
            subscribed[round] = 2 * withSubscriber / (between + after);
            System.out.printf(
                    "round %d  alone %.0f/s  archive %.0f/s  alone %.0f/s  subscriber %.0f/s  alone"
                            + " %.0f/s%n",
                    round + 1, alone, withArchive, between, withSubscriber, after);
            alone = after;
        }
        System.out.printf(
                "median ratios: archive %.2f, subscriber %.2f%n",
                SqlResult.median(archiving), SqlResult.median(subscribed));
    }

    private double rate() throws IOException {
        return primary.builtin("tpcb-like", options.number("clients"), options.number("seconds"))
                .perSecond();
    }

    /// Leaves out the first base backup. The log is archived several times within the round.
    private double rateWithArchive(Path archive) throws IOException {
        var _ = primary.psql("ALTER SYSTEM SET archive_timeout = 2");
        var began = primary.psql("SELECT now()");
        var _ = primary.psql("ALTER SYSTEM SET ha.archive = '%s'".formatted(archive.toUri()));
        await(primary, "SELECT FROM ha.recovery_window WHERE newest > '%s'".formatted(began));
        double rate = rate();
        var _ = primary.psql("ALTER SYSTEM RESET ha.archive");
        return rate;
    }

    private double rateWithSubscriber() throws IOException {
        var _ = subscriber.psql("ALTER SUBSCRIPTION copy ENABLE");
        awaitSubscriber();
        double rate = rate();
        stopSubscriber();
        return rate;
    }

    private void stopSubscriber() throws IOException {
        awaitSubscriber();
        var _ = subscriber.psql("ALTER SUBSCRIPTION copy DISABLE");
    }

    private void awaitSubscriber() throws IOException {
        var _ = primary.psql("INSERT INTO mark VALUES (%d)".formatted(++marks));
        await(subscriber, "SELECT FROM mark WHERE id = " + marks);
    }

    private static void await(SqlLoads side, String query) {
        Await.until(
                query,
                PATIENCE,
                () -> {
                    try {
                        return side.psql("SELECT EXISTS (%s)".formatted(query)).equals("t");
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    /// Times rows from their commit until the subscriber shows them, while TPC-B runs.
    private void measureLag(int subscriberPort)
            throws IOException, SQLException, InterruptedException {
        var port = primary.psql("SHOW port");
        var _ =
                subscriber.psql(
                        "ALTER SUBSCRIPTION copy CONNECTION 'host=%s port=%s user=postgres'; ALTER SUBSCRIPTION copy ENABLE"
                                .formatted(Relays.address(1, 0).getHostAddress(), port));
        awaitSubscriber();
        var load =
                CompletableFuture.supplyAsync(() -> {
                    try {
                        return primary.builtin(
                                "tpcb-like",
                                options.number("clients"),
                                3 * options.number("seconds"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        var millis = new ArrayList<Double>();
        var url = "jdbc:postgresql://127.0.0.1:%s/postgres?user=postgres";
        try (var writer = DriverManager.getConnection(url.formatted(port));
                var reader = DriverManager.getConnection(url.formatted(subscriberPort));
                var insert = writer.prepareStatement("INSERT INTO mark VALUES (?)");
                var select = reader.prepareStatement("SELECT FROM mark WHERE id = ?")) {
            while (!load.isDone()) {
                insert.setInt(1, ++marks);
                select.setInt(1, marks);
                insert.execute();
                long committed = System.nanoTime();
                var deadline = Deadline.in(PATIENCE);
                while (!select.executeQuery().next()) {
                    if (!deadline.sleep(Duration.ofMillis(3))) {
                        throw new IOException("the subscriber has stopped");
                    }
                }
                millis.add((System.nanoTime() - committed) / 1e6);
            }
        }
        millis.sort(null);
        System.out.printf(
                "lag behind %d ms each way, at %.0f transactions/s: median %.0f ms, longest %.0f"
                        + " ms%n",
                options.number("delay-millis"),
                load.join().perSecond(),
                millis.get(millis.size() / 2),
                millis.getLast());
    }
}
