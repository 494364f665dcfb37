package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A PostgreSQL subscriber, Debezium and `pg_recvlogical` follow a cluster under pgbench while its
/// leaders are killed. Needs `-Ddebezium`; `-Dkills=20` sets the number of kills.
@Tag("blackbox")
@Tag("long")
@Tag("replication")
class LogicalConsumersTest {

    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final int ACCOUNTS = Integer.getInteger("accounts", 100_000);
    private static final int MARKER_ROWS = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /// Each transaction numbers three events, stores them under random keys, and deletes them.
    private static final String OUTBOX =
            """
            create table counter as select 0::bigint as n;
            create table outbox (
              id uuid primary key default gen_random_uuid(), aggregatetype text default 'order',
              aggregateid text default '1', type text default 'changed', payload text);
            create publication everything for table outbox;
            create function emit() returns void language plpgsql as '
              declare number bigint;
              begin
                for i in 1..3 loop
                  update counter set n = n + 1 returning n into number;
                  insert into outbox (payload) values (number);
                end loop;
                delete from outbox;
              end'
            """;

    private static final String OUTBOX_ROUTER =
            """
            snapshot.mode=no_data
            transforms=outbox
            transforms.outbox.type=io.debezium.transforms.outbox.EventRouter
            """;

    /// The lowest id of the history rows that mark points in the stream. pgbench's are positive.
    private long marker;

    private final List<Process> processes = new ArrayList<>();
    private final RebuiltTables ofDebezium = new RebuiltTables();
    private final RebuiltTables ofRecvlogical = new RebuiltTables();
    private List<Integer> ports = List.of();

    /// Debezium fails once when it delivers the history row with this id.
    private final AtomicLong failingId = new AtomicLong();

    /// How much of the output of `pg_recvlogical` has been applied.
    private long replayedBytes;

    @AfterEach
    void stopPrograms() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void everyConsumer_endsWithEqualTables_afterLeaderKills(@TempDir Path folder) throws Exception {
        var received = Files.createFile(folder.resolve("received"));
        try (var cluster = MainstayCluster.startCalm(3);
                var postgres =
                        PostgresServers.start(
                                0, "wal_retrieve_retry_interval=200ms", "fsync=off")) {
            ports = IntStream.range(0, cluster.size()).mapToObj(cluster::sqlPort).toList();
            var subscriber = List.of(postgres.port(0));
            publish(subscriber);
            start(
                    "pg_recvlogical",
                    "-d",
                    conninfo(ports, "any"),
                    "-S",
                    "plain",
                    "--start",
                    "-F",
                    "1",
                    "-s",
                    "1",
                    "-f",
                    received.toString());
            try (var debezium =
                    new DebeziumConsumer(this::apply, "", ports, folder.resolve("offsets"))) {
                debezium.start();
                runLoad(cluster, subscriber, debezium, received);
            }
            var expected = rows(ports, RebuiltTables.query());
            assertSame("PostgreSQL", rows(subscriber, RebuiltTables.query()), expected);
            assertSame("Debezium", ofDebezium.lines(), expected);
            assertSame("pg_recvlogical", ofRecvlogical.lines(), expected);
            System.out.printf("%d kills, %d rows%n", KILLS, expected.size());
        }
    }

    private void apply(JsonElement value) {
        var change = value.getAsJsonObject();
        var table = change.getAsJsonObject("source").get("table").getAsString();
        boolean isDelete = change.get("op").getAsString().equals("d");
        var row = change.getAsJsonObject(isDelete ? "before" : "after");
        if (row.has("id") && failingId.compareAndSet(row.get("id").getAsLong(), 0)) {
            throw new IllegalStateException("the consumer fails on purpose");
        }
        ofDebezium.apply(table, isDelete, column -> row.get(column).getAsLong());
    }

    @Test
    void theOutboxRouter_getsEveryEventInOrder_throughTenLeaderKills(@TempDir Path folder)
            throws Exception {
        var script = Files.writeString(folder.resolve("emit.sql"), "select emit();");
        // The first arrival of each event: Debezium may repeat some after a restart.
        var events = Collections.synchronizedSet(new LinkedHashSet<Long>());
        try (var cluster = MainstayCluster.startCalm(3)) {
            ports = IntStream.range(0, cluster.size()).mapToObj(cluster::sqlPort).toList();
            rows(ports, OUTBOX);
            rows(ports, "select pg_create_logical_replication_slot('debezium', 'pgoutput')");
            try (var debezium =
                    new DebeziumConsumer(
                            value -> events.add(value.getAsLong()),
                            OUTBOX_ROUTER,
                            ports,
                            folder.resolve("offsets"))) {
                debezium.start();
                for (int kill = 0; kill < 10; kill++) {
                    var conninfo = conninfo(ports, "read-write");
                    var load = start("pgbench", "-nc2", "-R100", "-T3600", "-f" + script, conninfo);
                    long wanted = lastEvent() + 100;
                    Await.until(
                            "new events arrive",
                            PATIENCE,
                            () -> events.size() >= wanted,
                            debezium::lastEnd);
                    killLeader(cluster);
                    load.destroyForcibly().waitFor();
                }
                rows(ports, "select emit()");
                long last = lastEvent();
                Await.until(
                        "the last event arrives",
                        PATIENCE,
                        () -> events.contains(last),
                        debezium::lastEnd);
                assertThat(List.copyOf(events))
                        .isEqualTo(LongStream.rangeClosed(1, last).boxed().toList());
            }
        }
    }

    private long lastEvent() {
        return Long.parseLong(rows(ports, "table counter").getFirst());
    }

    /// Runs pgbench through all kills, and returns when the consumers have caught up.
    private void runLoad(
            MainstayCluster cluster,
            List<Integer> subscriber,
            DebeziumConsumer debezium,
            Path received)
            throws IOException, InterruptedException {
        for (int kill = 0; kill <= KILLS; kill++) {
            var load =
                    start("pgbench", "-n", "-c", "2", "-T", "3600", conninfo(ports, "read-write"));
            if (kill == 0) {
                // The tables are copied under load, from a follower.
                rows(
                        subscriber,
                        "create subscription copy connection '%s' publication everything"
                                .formatted(conninfo(ports, "standby")));
            }
            awaitLoad();
            awaitConsumers(subscriber, debezium, received);
            if (kill == 0) {
                rows(
                        subscriber,
                        "alter subscription copy connection '%s'"
                                .formatted(conninfo(ports, "read-write")));
                awaitConsumers(subscriber, debezium, received);
            }
            if (kill < KILLS) {
                killLeader(cluster);
            }
            load.destroyForcibly().waitFor();
        }
        Await.until(
                "pgbench's sessions have ended",
                PATIENCE,
                () ->
                        rows(
                                        ports,
                                        "select from pg_stat_activity where"
                                                + " application_name = 'pgbench'")
                                .isEmpty());
        awaitConsumers(subscriber, debezium, received);
    }

    private void publish(List<Integer> subscriber) throws IOException {
        for (var server : List.of(ports, subscriber)) {
            var made =
                    ExternalCommand.run(
                            List.of("pgbench", "-i", "-I", "tp", conninfo(server, "read-write")),
                            PATIENCE);
            assertThat(made.exit()).as(made.err()).isZero();
            rows(server, "alter table pgbench_history add id bigserial primary key");
        }
        rows(ports, "create publication everything for all tables");
        rows(ports, "select pg_create_logical_replication_slot('plain', 'test_decoding')");
        rows(ports, "insert into pgbench_branches values (1, 0)");
        rows(ports, "insert into pgbench_tellers select i, 1, 0 from generate_series(1, 10) i");
        rows(
                ports,
                "insert into pgbench_accounts select i, 1, 0 from generate_series(1, %d) i"
                        .formatted(ACCOUNTS));
    }

    private void killLeader(MainstayCluster cluster) throws IOException {
        int leader =
                ports.indexOf(Integer.valueOf(rows(ports, "select inet_server_port()").getFirst()));
        cluster.kill(leader);
        cluster.restart(leader);
        // The next pgbench would end at once if no node took writes yet.
        Queries.eventually(() -> rows(ports, "select 1"));
    }

    private void awaitLoad() {
        var count = "select count(*) from pgbench_history";
        long before = Long.parseLong(rows(ports, count).getFirst());
        Await.until(
                "pgbench commits",
                PATIENCE,
                () -> Long.parseLong(rows(ports, count).getFirst()) > before + 100);
    }

    /// Waits until every consumer has all that is committed now, so that the next kill meets three
    /// running streams.
    private void awaitConsumers(
            List<Integer> subscriber, DebeziumConsumer debezium, Path received) {
        if (marker != 0) {
            // Debezium has left its snapshot behind, and must resume within the next transaction.
            failingId.set(marker - MARKER_ROWS / 2);
        }
        marker -= MARKER_ROWS;
        long id = marker + MARKER_ROWS - 1;
        rows(
                ports,
                "insert into pgbench_history (id, delta) select generate_series(%d, %d), 0"
                        .formatted(marker, id));
        Await.until(
                "PostgreSQL has copied all tables",
                PATIENCE,
                () ->
                        rows(subscriber, "select from pg_subscription_rel where srsubstate <> 'r'")
                                .isEmpty());
        Await.until(
                "PostgreSQL has the marker",
                PATIENCE,
                () -> !rows(subscriber, "select from pgbench_history where id = " + id).isEmpty());
        Await.until(
                "Debezium has the marker",
                PATIENCE,
                () -> ofDebezium.hasHistory(id),
                debezium::lastEnd);
        Await.until(
                "pg_recvlogical has the marker", PATIENCE, () -> replay(received).hasHistory(id));
        Await.until(
                "all slots are active",
                PATIENCE,
                () ->
                        rows(ports, "select slot_name from pg_replication_slots where active")
                                .equals(List.of("copy", DebeziumConsumer.SLOT, "plain")));
    }

    /// Applies the whole lines that `pg_recvlogical` has added to its file.
    private RebuiltTables replay(Path received) {
        try (var in = Files.newInputStream(received)) {
            in.skipNBytes(replayedBytes);
            var text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            var whole = text.substring(0, text.lastIndexOf('\n') + 1);
            replayedBytes += whole.length();
            whole.lines().forEach(ofRecvlogical::apply);
            return ofRecvlogical;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertSame(String consumer, List<String> found, List<String> expected) {
        var missing = new HashSet<>(expected);
        found.forEach(missing::remove);
        assertThat(missing.stream().limit(10)).as("rows that %s lacks", consumer).isEmpty();
        assertThat(found.size())
                .as("the number of rows that %s has", consumer)
                .isEqualTo(expected.size());
    }

    private Process start(String... line) throws IOException {
        var process =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        processes.add(process);
        return process;
    }

    private static String conninfo(List<Integer> ports, String kind) {
        return "host=%s port=%s user=postgres dbname=postgres target_session_attrs=%s"
                .formatted(
                        ports.stream().map(_ -> "127.0.0.1").collect(Collectors.joining(",")),
                        ports.stream().map(String::valueOf).collect(Collectors.joining(",")),
                        kind);
    }

    /// Runs a statement on whichever server takes writes, and returns its first column.
    private static List<String> rows(List<Integer> ports, String sql) {
        var url =
                ports.stream()
                        .map(port -> "127.0.0.1:" + port)
                        .collect(
                                Collectors.joining(
                                        ",",
                                        "jdbc:postgresql://",
                                        "/postgres?user=postgres&targetServerType=primary&hostRecheckSeconds=0"));
        var rows = new ArrayList<String>();
        try (var session = DriverManager.getConnection(url);
                var statement = session.createStatement()) {
            if (statement.execute(sql)) {
                var result = statement.getResultSet();
                while (result.next()) {
                    rows.add(result.getMetaData().getColumnCount() == 0 ? "" : result.getString(1));
                }
            }
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
        return rows;
    }
}
