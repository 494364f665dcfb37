package dev.mainstay.jepsen.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Three nodes subscribe to a PostgreSQL under pgbench, while their leader is killed and PostgreSQL
/// restarts. It prints the lag and the apply rate.
///
/// `-Dkills` sets the number of kills, `-Dscale` pgbench's scale, `-Drate` its transactions a
/// second, and `-Dbacklog` the number of transactions by which the apply rate is measured.
@Tag("blackbox")
@Tag("long")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("replication")
class SubscriptionFailoverTest {
    private static final int KILLS = Integer.getInteger("kills", 5);
    private static final int SCALE = Integer.getInteger("scale", 2);
    private static final int RATE = Integer.getInteger("rate", 200);
    private static final int BACKLOG = Integer.getInteger("backlog", 20_000);
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final int LAG_SAMPLES = 50;

    private PostgresServers postgres;
    private MainstayCluster cluster;
    private SqlEndpoint source;

    @BeforeEach
    void start() throws IOException {
        postgres = PostgresServers.start(0, "wal_level=logical");
        cluster = MainstayCluster.startCalm(3);
        source = new SqlEndpoint(postgres.port(0), "postgres");
        assertThat(pgbench("-i", "-q", "-s", Integer.toString(SCALE)).succeeded()).isTrue();
        source.run(
                "create table marker (n int primary key); insert into marker values (0); create"
                        + " publication everything for all tables");
        var schema =
                ExternalCommand.run(
                                List.of("pg_dump", "-s", "--no-publications", source.connInfo()),
                                PATIENCE)
                        .out();
        var load =
                ExternalCommand.run(
                        List.of("psql", "-v", "ON_ERROR_STOP=1", leader().connInfo()),
                        Map.of(),
                        schema,
                        PATIENCE);
        assertThat(load.succeeded()).as(load.err()).isTrue();
    }

    @AfterEach
    void stop() throws IOException {
        try (var _ = postgres) {
            cluster.close();
        }
    }

    @Test
    void tablesAreEqual_afterLeaderKillsAndRestartsOfThePublisher() throws Exception {
        var isOver = new AtomicBoolean();
        try (var threads = Executors.newSingleThreadExecutor()) {
            var load =
                    threads.submit(() -> {
                        while (!isOver.get()) {
                            // A restart of PostgreSQL ends a run.
                            pgbench("-n", "-c", "4", "-T", "3", "-R", Integer.toString(RATE));
                        }
                        return null;
                    });
            try {
                killDuringTheCopy();
                for (int kill = 2; kill <= KILLS; kill++) {
                    killLeader();
                    if (kill % 2 == 0) {
                        postgres.restart(0, kill % 4 == 0 ? "fast" : "immediate");
                    }
                    catchUp(leader());
                }
                printLag();
            } finally {
                isOver.set(true);
            }
            load.get();
        }
        printApplyRate();
        assertEqualTables();
        assertThat(source.run("select slot_name from pg_replication_slots")).containsExactly("s");
        assertThat(
                        leader().run(
                                        "select apply_error_count, sync_error_count from"
                                                + " pg_stat_subscription_stats"))
                .containsExactly("0|0");
    }

    private void killDuringTheCopy() throws IOException {
        var first = leader();
        try (var holder = first.connect()) {
            // The lock keeps the copy from finishing before the kill, however slow this test is.
            holder.run("begin; lock pgbench_tellers");
            first.run(
                    "create subscription s connection '"
                            + source.connInfo()
                            + "' publication everything");
            first.await(
                    """
                    select exists (select from pg_stat_progress_copy
                                   where tuples_processed > 120000)
                        or exists (select from pg_stat_subscription
                                   where relid = 'pgbench_tellers'::regclass)\
                    """,
                    "t");
            System.out.println(
                    "killed while copying "
                            + first.value("select relid::regclass from pg_stat_subscription"));
            killLeader();
        }
        leader().await("select tables_to_copy from ha.subscriptions", "0");
        catchUp(leader());
    }

    private void killLeader() throws IOException {
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.awaitLeader();
        cluster.restart(leader);
        cluster.awaitAllReady(PATIENCE);
    }

    private SqlEndpoint leader() {
        return new SqlEndpoint(cluster.sqlPort(cluster.awaitLeader()), "postgres");
    }

    private void catchUp(SqlEndpoint target) {
        target.await("table marker", source.value("update marker set n = n + 1 returning n"));
    }

    /// Measures the time from a commit on the publisher until a query on the leader sees it.
    private void printLag() throws IOException {
        var millis = new double[LAG_SAMPLES];
        try (var writer = source.connect();
                var reader = leader().connect()) {
            for (int i = 0; i < millis.length; i++) {
                var written = writer.run("update marker set n = n + 1 returning n").rows();
                long begun = System.nanoTime();
                while (!reader.run("table marker").rows().equals(written)) {
                    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(PATIENCE);
                }
                millis[i] = (System.nanoTime() - begun) / 1e6;
            }
        }
        Arrays.sort(millis);
        System.out.printf(
                "lag at %d transactions/s: median %.0f ms, at most %.0f ms%n",
                RATE, millis[millis.length / 2], millis[millis.length - 1]);
    }

    /// Measures how fast a backlog is applied. The time includes the start of the worker.
    private void printApplyRate() throws IOException {
        var target = leader();
        catchUp(target);
        target.run("alter subscription s disable");
        source.run("alter database postgres set synchronous_commit = off");
        assertThat(
                        pgbench(
                                        "-n",
                                        "-c",
                                        "2",
                                        "-M",
                                        "prepared",
                                        "-t",
                                        Integer.toString(BACKLOG / 2))
                                .succeeded())
                .isTrue();
        target.run("alter subscription s enable");
        target.await("select pid is not null from pg_stat_subscription", "t");
        long begun = System.nanoTime();
        catchUp(target);
        System.out.printf(
                "applied %d transactions at %.0f/s%n",
                BACKLOG, BACKLOG / ((System.nanoTime() - begun) / 1e9));
    }

    private void assertEqualTables() {
        for (var table : List.of("accounts", "branches", "tellers", "history")) {
            var digest =
                    "select count(*), sum(('x' || left(md5(t::text), 15))::bit(60)::bigint)"
                            + " from pgbench_"
                            + table
                            + " t";
            assertThat(leader().run(digest)).as(table).isEqualTo(source.run(digest));
        }
    }

    private ExternalCommand.Ran pgbench(String... options) throws IOException {
        var line = new ArrayList<>(List.of("pgbench"));
        line.addAll(List.of(options));
        line.add(source.connInfo());
        return ExternalCommand.run(line, PATIENCE);
    }
}
