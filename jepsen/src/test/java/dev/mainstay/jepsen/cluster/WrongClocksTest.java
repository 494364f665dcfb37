package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.compat.Queries;
import dev.mainstay.jepsen.disk.NodeClocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// AS OF, `--target-time` and `ha.health` on nodes whose wall clocks are shifted.
@Tag("blackbox")
@Tag("long")
@Tag("recovery")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class WrongClocksTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /// Longer than the difference that the cluster tolerates between clocks.
    private static final Duration MARGIN = Duration.ofMillis(600);

    @TempDir private Path folder;

    private int rows;

    /// A true time, and the number of rows then.
    private record Moment(Instant time, int rows) {}

    @Test
    void oneOfThreeClocks_doesNotMoveTheTime_andShowsInHealth() throws Exception {
        try (var cluster = MainstayCluster.startCalm(3)) {
            var clocks = NodeClocks.in(folder, 3);
            prepare(cluster);
            clocks.shift(0, Duration.ofDays(400));
            cluster.restartWith(0, clocks.environment(0));
            cluster.awaitAllReady(PATIENCE);
            Queries.eventually(() -> sql(cluster, 1, "select ha.switchover('n0')"));
            var ahead = insert(cluster);
            awaitHealth(cluster, "degraded|1 more may fail; the clock of n0 is 34560000");
            clocks.shift(0, Duration.ofSeconds(-30));
            var behind = insert(cluster);
            awaitHealth(cluster, "s behind the cluster's");
            clocks.shift(0, Duration.ZERO);
            var right = insert(cluster);
            var _ = insert(cluster);
            awaitHealth(cluster, "ok|");
            for (var moment : List.of(ahead, behind, right)) {
                assertThat(countAt(cluster, 2, moment)).isEqualTo(moment.rows);
            }
            awaitArchived(cluster);
            assertThat(restore(behind).succeeded()).isTrue();
        }
    }

    @Test
    void aSoleClockThatJumps_spoilsTimesUntilItIsCorrected_andNoBackup() throws Exception {
        try (var cluster = MainstayCluster.startCalm(1)) {
            var clocks = NodeClocks.in(folder, 1);
            cluster.restartWith(0, clocks.environment(0));
            prepare(cluster);
            var before = insert(cluster);
            clocks.shift(0, Duration.ofDays(400));
            var during = insert(cluster);
            awaitBackups(cluster, 2);
            clocks.shift(0, Duration.ZERO);
            var after = insert(cluster);
            var _ = insert(cluster);
            awaitHealth(cluster, "behind the last commit time");
            awaitArchived(cluster);
            assertThat(countAt(cluster, 0, before)).isEqualTo(before.rows);
            assertThat(restore(before).succeeded()).isTrue();
            assertThatThrownBy(() -> countAt(cluster, 0, during))
                    .hasMessageContaining("clock has jumped");
            assertThat(restore(during).err()).contains("clock has jumped");
            assertThat(countAt(cluster, 0, after)).isEqualTo(after.rows);
            assertThat(restore(after).succeeded()).isTrue();
        }
    }

    private String url() {
        return "file://" + folder.resolve("archive");
    }

    private void prepare(MainstayCluster cluster) {
        Queries.eventually(() -> sql(cluster, 0, "create table if not exists t (id int)"));
        Queries.eventually(() -> sql(cluster, 0, "alter system set ha.archive = '" + url() + "'"));
        awaitBackups(cluster, 1);
    }

    private static void awaitBackups(MainstayCluster cluster, int count) {
        var query = "select base_backups from ha.recovery_window";
        Queries.eventually(
                PATIENCE, () -> assertThat(sql(cluster, 0, query)).containsExactly("" + count));
    }

    private Moment insert(MainstayCluster cluster) throws SQLException, InterruptedException {
        var _ = sql(cluster, 0, "insert into t values (" + ++rows + ")");
        Thread.sleep(MARGIN);
        var moment = new Moment(Instant.now().truncatedTo(ChronoUnit.MICROS), rows);
        Thread.sleep(MARGIN);
        return moment;
    }

    private static int countAt(MainstayCluster cluster, int node, Moment moment)
            throws SQLException {
        var query = "select count(*) from t for system_time as of '" + moment.time + "'";
        return Integer.parseInt(sql(cluster, node, query).getFirst());
    }

    private static void awaitHealth(MainstayCluster cluster, String part) {
        var query = "select status, detail from ha.health";
        Queries.eventually(() ->
                assertThat(sql(cluster, cluster.size() - 1, query).getFirst()).contains(part));
    }

    private static void awaitArchived(MainstayCluster cluster) throws SQLException {
        var end = sql(cluster, 0, "select pg_switch_wal()").getFirst();
        var query = "select newest_lsn >= '" + end + "' from ha.recovery_window";
        Queries.eventually(PATIENCE, () -> assertThat(sql(cluster, 0, query)).containsExactly("t"));
    }

    private ExternalCommand.Ran restore(Moment moment) throws IOException {
        var config = Files.createTempDirectory(folder, "restored").resolve("node.conf");
        Files.writeString(config, "node.name = restored");
        var program = Path.of(System.getProperty("mainstay.home"), "bin", "mainstay");
        return ExternalCommand.run(
                List.of(
                        program.toString(),
                        "restore",
                        "--copy",
                        "--archive",
                        url(),
                        "--target-time",
                        moment.time.toString(),
                        "--config",
                        config.toString()),
                PATIENCE);
    }

    private static List<String> sql(MainstayCluster cluster, int node, String text)
            throws SQLException {
        var url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&options=-c%%20ha.route=leader"
                        .formatted(cluster.sqlPort(node));
        try (var connection = DriverManager.getConnection(url)) {
            return Queries.rows(connection, text);
        }
    }
}
