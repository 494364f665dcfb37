package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.DigestRequest;
import dev.mainstay.client.proto.DigestResponse;
import dev.mainstay.jepsen.compat.Queries;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster archives under SQL and etcd load, through leader kills and switchovers. Restores to
/// random positions must give what the running members reported there.
///
/// `-Darchive.restores=N` and `-Darchive.faults=N` set the size, and `-Darchive.seed` the choice.
@Tag("blackbox")
@Tag("long")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("recovery")
@Tag("release")
class PointInTimeRecoveryTest {
    private static final int RESTORES = Integer.getInteger("archive.restores", 50);
    private static final int FAULTS = Integer.getInteger("archive.faults", 10);
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /// The commits between two faults.
    private static final int COMMITS = Integer.getInteger("archive.commits", 2_000);

    /// The snapshot's LSN, and a checksum of its rows and keys.
    private static final String CONTENT =
            """
            select ha.snapshot_lsn(),
              (select count(*) || '/' || coalesce(sum(hashtext(id || ':' || n)), 0) from counters)
              || (select ' ' || count(*) || '/' || coalesce(sum(hashtext(id || v)), 0) from bulk)
              || (select ' ' || count(*) || '/' || coalesce(sum(hashtext(k::text)), 0) from ha.kv k)
            """;

    @TempDir private Path folder;

    private final long seed = Long.getLong("archive.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final AtomicLong commits = new AtomicLong();
    private final AtomicBoolean isOver = new AtomicBoolean();

    /// What the running cluster has reported: digests by log index, and checksums by LSN.
    private final Map<Long, Long> digests = new ConcurrentSkipListMap<>();

    private final Map<String, String> checksums = new ConcurrentSkipListMap<>();

    /// An index after the first base backup. Written before the clients start.
    private long firstIndex;

    private interface Work {
        void on(int node, Random random) throws SQLException;
    }

    @Test
    void restoresToRandomPositions_giveWhatTheClusterHadThere() throws Exception {
        System.out.println("seed " + seed);
        try (var cluster =
                MainstayCluster.start(
                        3,
                        "ha.disk_stall_timeout=20s",
                        "ha.election_timeout=3s",
                        "log.segment_bytes=1MiB",
                        "log.checkpoint_bytes=2MiB",
                        "log.kept_bytes=0")) {
            prepare(cluster);
            runUnderFaults(cluster);
            Queries.eventually(
                    PATIENCE,
                    () -> {
                        var end = sql(cluster, 0, "select pg_switch_wal()").getFirst();
                        Queries.eventually(() ->
                                assertThat(
                                                sql(
                                                        cluster,
                                                        0,
                                                        "select newest_lsn >= '%s' from ha.recovery_window"
                                                                .formatted(end)))
                                        .as("one window")
                                        .containsExactly("t"));
                    });
        }
        assertThat(mainstay("archive", "verify", "--scratch", folder.toString()))
                .doesNotContain("a gap");
        for (long index : pick(digests, RESTORES)) {
            assertThat(restoreToIndex(index))
                    .contains(
                            "log index " + index + ")",
                            "digest "
                                    + HexFormat.of().toHexDigits(digests.getOrDefault(index, 0L)));
        }
        for (var lsn : pick(checksums, Math.ceilDiv(RESTORES, 10))) {
            checkContentAt(lsn);
        }
        System.out.printf(
                "%d restores match, of %d recorded positions, %d commits and %d faults%n",
                RESTORES, digests.size(), commits.get(), FAULTS);
    }

    private <K> List<K> pick(Map<K, ?> recorded, int count) {
        var keys = new ArrayList<>(recorded.keySet());
        assertThat(keys).hasSizeGreaterThanOrEqualTo(count);
        Collections.shuffle(keys, random);
        return keys.subList(0, count);
    }

    private String url() {
        return "file://" + folder.resolve("archive");
    }

    private void prepare(MainstayCluster cluster) {
        for (var statement :
                List.of(
                        "create table if not exists counters (id int primary key, n bigint)",
                        "create table if not exists bulk (id int, v text)",
                        "alter system set ha.archive = '" + url() + "'",
                        "alter system set archive_timeout = 2",
                        "alter system set ha.archive_backup_interval = 45")) {
            Queries.eventually(() -> sql(cluster, 0, statement));
        }
        Queries.eventually(
                PATIENCE, () -> assertThat(sql(cluster, 0, "table ha.recovery_window")).hasSize(1));
        firstIndex = MemberDigests.atOneIndex(cluster, PATIENCE).getFirst().getIndex();
    }

    private void runUnderFaults(MainstayCluster cluster) throws Exception {
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < 3; i++) {
            threads.add(repeat(0, (node, own) -> writeRows(cluster, node, own)));
        }
        threads.add(repeat(0, (node, own) -> writeKeys(cluster, node, own)));
        threads.add(repeat(8_000, (node, own) -> load(cluster, node, own)));
        threads.add(repeat(100, (node, _) -> recordDigest(cluster, node)));
        threads.add(
                repeat(
                        1_000,
                        (node, _) -> {
                            var row = sql(cluster, node, CONTENT).getFirst().split("\\|", -1);
                            checksums.put(row[0], row[1]);
                        }));
        try {
            for (int fault = 0; fault <= FAULTS; fault++) {
                long goal = commits.get() + COMMITS;
                Await.until("the clients commit", PATIENCE, () -> commits.get() >= goal);
                System.out.printf("%d commits after %d faults%n", commits.get(), fault);
                if (fault < FAULTS) {
                    changeLeader(cluster, fault % 2 == 0);
                }
            }
        } finally {
            isOver.set(true);
            for (var thread : threads) {
                thread.join();
            }
        }
    }

    private static void changeLeader(MainstayCluster cluster, boolean byKill) throws IOException {
        int leader = cluster.awaitLeader();
        if (byKill) {
            cluster.kill(leader);
            cluster.awaitLeader();
            cluster.restart(leader);
        } else {
            Queries.eventually(() -> sql(cluster, leader, "select ha.switchover()"));
        }
    }

    private Thread repeat(int pauseMillis, Work work) {
        var own = new Random(random.nextLong());
        return Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    while (!isOver.get()) {
                        int pause = pauseMillis;
                        try {
                            work.on(own.nextInt(3), own);
                        } catch (SQLException | StatusRuntimeException _) {
                            // A fault has hit the node. Whatever became of the write, the cluster
                            // knows.
                            pause = 200;
                        }
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
                    }
                });
    }

    private void writeRows(MainstayCluster cluster, int node, Random own) throws SQLException {
        try (var connection = DriverManager.getConnection(jdbc(cluster.sqlPort(node)));
                var upsert =
                        connection.prepareStatement(
                                "insert into counters values (?, 1) on conflict (id) do update set"
                                        + " n = counters.n + 1")) {
            for (int i = 0; i < 200 && !isOver.get(); i++) {
                upsert.setInt(1, own.nextInt(1_000));
                upsert.execute();
                commits.incrementAndGet();
            }
        }
    }

    private void writeKeys(MainstayCluster cluster, int node, Random own) {
        try (var keys = new KeyValues(cluster.endpoint(node))) {
            for (int i = 0; i < 200 && !isOver.get(); i++) {
                keys.put("key" + own.nextInt(300), "value" + own.nextLong());
                commits.incrementAndGet();
            }
        }
    }

    /// Writes megabytes at once: a load into fresh storage, or an update of every row.
    private static void load(MainstayCluster cluster, int node, Random own) throws SQLException {
        sql(
                cluster,
                node,
                own.nextBoolean()
                        ? "truncate bulk; insert into bulk select g, repeat(md5(random()::text),"
                                + " 30) from generate_series(1, 6000) g"
                        : "update bulk set v = reverse(v)");
    }

    private void recordDigest(MainstayCluster cluster, int node) {
        var channel = Channels.to(cluster.endpoint(node));
        try {
            DigestResponse digest =
                    AdminGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(5, TimeUnit.SECONDS)
                            .digest(DigestRequest.getDefaultInstance());
            // A member that has just restarted may be before the first base backup.
            if (digest.getIndex() >= firstIndex) {
                digests.put(digest.getIndex(), digest.getState());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static String jdbc(int port) {
        return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&socketTimeout=90&options=-c%%20ha.route=leader"
                .formatted(port);
    }

    private static List<String> sql(MainstayCluster cluster, int node, String text)
            throws SQLException {
        return sql(cluster.sqlPort(node), text);
    }

    private static List<String> sql(int port, String text) throws SQLException {
        try (var connection = DriverManager.getConnection(jdbc(port))) {
            return Queries.rows(connection, text);
        }
    }

    private String restoreToIndex(long index) throws IOException {
        var config = Files.writeString(folder.resolve("node.conf"), "node.name = restored");
        try {
            return mainstay(
                    "restore",
                    "--copy",
                    "--target-index",
                    Long.toString(index),
                    "--config",
                    config.toString());
        } finally {
            Directories.delete(folder.resolve("data"));
        }
    }

    private void checkContentAt(String lsn) throws IOException {
        int port = Ports.freeBlock(10);
        var directory = folder.resolve("restored").toString();
        try {
            mainstay(
                    "restore",
                    "--copy",
                    "--target-lsn",
                    lsn,
                    "--dir",
                    directory,
                    "--nodes",
                    "1",
                    "--base-port",
                    Integer.toString(port));
            Queries.eventually(() ->
                    assertThat(sql(port, CONTENT).getFirst())
                            .as("at " + lsn)
                            .endsWith("|" + checksums.get(lsn)));
        } finally {
            var _ =
                    ExternalCommand.run(
                            List.of(program(), "cluster", "destroy", "--dir", directory), PATIENCE);
        }
    }

    private static String program() {
        return Path.of(System.getProperty("mainstay.home"), "bin", "mainstay").toString();
    }

    /// Runs a command on the archive, prints its replay speed, and returns its output.
    private String mainstay(String... words) throws IOException {
        var line =
                Stream.of(Stream.of(program()), Stream.of(words), Stream.of("--archive", url()))
                        .flatMap(part -> part)
                        .toList();
        var ran = ExternalCommand.run(line, Duration.ofMinutes(10));
        assertThat(ran.succeeded()).as("%s: %s%s", line, ran.out(), ran.err()).isTrue();
        ran.out()
                .lines()
                .filter(said -> said.startsWith("replayed"))
                .forEach(said -> System.out.println(words[0] + ": " + said));
        return ran.out();
    }
}
