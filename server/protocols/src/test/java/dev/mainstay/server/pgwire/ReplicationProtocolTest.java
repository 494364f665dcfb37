package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// The replication protocol as pgjdbc uses it.
class ReplicationProtocolTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final PgPort port = DevServer.open(0, replica);
    private final Connection sql = Clients.connect(port);
    private final Connection sender = connect("postgres", "database");

    ReplicationProtocolTest() throws Exception {}

    @BeforeEach
    void createTable() throws SQLException {
        ask(sql, "create table t (id int primary key, v text)");
    }

    @AfterEach
    void close() throws SQLException {
        // The server may have closed the connection already.
        sender.abort(Runnable::run);
        sql.close();
        port.close();
    }

    private Connection connect(String user, String replication) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=%s&replication=%s&preferQueryMode=simple&assumeMinServerVersion=15"
                        .formatted(port.port(), user, replication));
    }

    /// Returns the values of the first row.
    private static List<String> ask(Connection session, String text) throws SQLException {
        var values = new ArrayList<String>();
        try (var statement = session.createStatement()) {
            if (statement.execute(text) && statement.getResultSet().next()) {
                var row = statement.getResultSet();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    values.add(String.valueOf(row.getString(i)));
                }
            }
        }
        return values;
    }

    private static void assertFails(Connection session, String text, String state, String message) {
        assertThatThrownBy(() -> ask(session, text))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(state));
    }

    private static PGReplicationStream stream(Connection session, LogSequenceNumber start)
            throws SQLException {
        return session.unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName("s")
                .withStartPosition(start)
                .withSlotOption("include-xids", false)
                .start();
    }

    private PGReplicationStream createAndStream() throws SQLException {
        ask(sender, "CREATE_REPLICATION_SLOT s LOGICAL test_decoding NOEXPORT_SNAPSHOT");
        return stream(sender, LogSequenceNumber.INVALID_LSN);
    }

    /// Reads one transaction, and returns its first change.
    private static String next(PGReplicationStream stream) throws SQLException {
        var lines = new ArrayList<String>();
        while (!lines.contains("COMMIT")) {
            lines.add(StandardCharsets.UTF_8.decode(stream.read()).toString());
        }
        return lines.get(1);
    }

    private boolean isActive() throws SQLException {
        return ask(sql, "select active from pg_replication_slots").equals(List.of("t"));
    }

    @Test
    void anExportedSnapshot_endsWhereTheStreamBegins() throws Exception {
        ask(sql, "insert into t values (1)");
        var slot =
                ask(
                        sender,
                        "CREATE_REPLICATION_SLOT \"s\" LOGICAL test_decoding (SNAPSHOT 'export');");
        ask(sql, "insert into t values (2)");

        ask(
                sql,
                "begin isolation level repeatable read; set transaction snapshot '%s'"
                        .formatted(slot.get(2)));
        assertThat(ask(sql, "select max(id), ha.snapshot_lsn() from t"))
                .containsExactly("1", slot.get(1));
        ask(sql, "commit");
        assertThat(next(stream(sender, LogSequenceNumber.INVALID_LSN))).contains("id[integer]:2");
        assertFails(
                sql,
                "begin isolation level repeatable read; set transaction snapshot '%s'"
                        .formatted(slot.get(2)),
                "22023",
                "invalid snapshot identifier");
    }

    @Test
    void aUsedSnapshot_becomesThatOfTheTransaction() throws Exception {
        var create = "CREATE_REPLICATION_SLOT s TEMPORARY LOGICAL pgoutput USE_SNAPSHOT";
        assertFails(sender, create, "XX000", "must be called inside a transaction");
        ask(sender, "begin read only isolation level repeatable read");
        ask(sql, "insert into t values (1)");
        var slot = ask(sender, create);
        ask(sql, "insert into t values (2)");

        assertThat(ask(sender, "select max(id), ha.snapshot_lsn() from t"))
                .containsExactly("1", slot.get(1));
        assertThat(isActive()).isTrue();
        sender.close();
        Await.until(
                "the temporary slot is gone",
                () -> ask(sql, "table pg_replication_slots").isEmpty());
    }

    @Test
    void aStream_resumesAfterTheConfirmedOrTheRequestedPosition() throws Exception {
        var stream = createAndStream();
        var ends = new ArrayList<LogSequenceNumber>();
        for (int id = 1; id <= 3; id++) {
            ask(sql, "insert into t values (%d)".formatted(id));
            assertThat(next(stream)).contains("id[integer]:" + id);
            ends.add(stream.getLastReceiveLSN());
        }
        stream.setFlushedLSN(ends.getFirst());
        stream.forceUpdateStatus();
        stream.close();
        assertThat(ask(sender, "select confirmed_flush_lsn, active from pg_replication_slots"))
                .containsExactly(ends.getFirst().asString(), "f");

        for (var start :
                Map.of(0L, 2, ends.get(1).asLong() - 1, 2, ends.get(1).asLong(), 3).entrySet()) {
            try (var again = stream(sender, LogSequenceNumber.valueOf(start.getKey()))) {
                assertThat(next(again)).contains("id[integer]:" + start.getValue());
            }
        }
    }

    @Test
    void aConsumerThatKeepsLeavingWithoutConfirming_makesItsSlotAProblem() throws Exception {
        ask(sender, "CREATE_REPLICATION_SLOT s LOGICAL test_decoding NOEXPORT_SNAPSHOT");
        ask(sql, "insert into t values (1)");
        var problems = new ArrayList<Boolean>();
        for (int run = 1; run <= 4; run++) {
            try (var stream = stream(sender, LogSequenceNumber.INVALID_LSN)) {
                var _ = next(stream);
                if (run == 4) {
                    stream.setFlushedLSN(stream.getLastReceiveLSN());
                    stream.forceUpdateStatus();
                }
            }
            problems.add(ask(sender, "select detail from ha.health").getFirst().contains("slot"));
        }
        assertThat(problems).containsExactly(false, false, true, false);
    }

    @Test
    void keepalives_bringAnIdleSlotToTheEndOfTheLog() throws Exception {
        var stream = createAndStream();
        ask(sql, "create unlogged table other as select 1");

        Await.until(
                "the slot has no lag",
                () -> {
                    var _ = stream.readPending();
                    stream.setFlushedLSN(stream.getLastReceiveLSN());
                    stream.forceUpdateStatus();
                    return ask(
                                    sql,
                                    "select confirmed_flush_lsn = ha.snapshot_lsn() and flush_lsn ="
                                        + " ha.snapshot_lsn() from pg_replication_slots,"
                                        + " pg_stat_replication where pid = active_pid and state ="
                                        + " 'streaming'")
                            .equals(List.of("t"));
                });
        assertThat(
                        ask(
                                sql,
                                "select count(*) from pg_stat_activity where backend_type ="
                                        + " 'walsender'"))
                .containsExactly("1");
    }

    @Test
    void anActiveSlot_isRefusedToOthers_untilItsStreamEnds() throws Exception {
        var stream = createAndStream();
        assertFails(
                sql,
                "select pg_drop_replication_slot('s')",
                "55006",
                "is active for PID " + sender.unwrap(PGConnection.class).getBackendPID());
        assertThat(ask(sql, "select pid from pg_locks where locktype = 'advisory'")).isEmpty();

        try (var other = connect("postgres", "database")) {
            var drop = new FutureTask<>(() -> ask(other, "DROP_REPLICATION_SLOT s WAIT"));
            Thread.ofVirtual().start(drop);
            stream.close();
            drop.get();
        }
        assertThat(ask(sql, "table pg_replication_slots")).isEmpty();
    }

    @Test
    void aSilentClient_losesTheSlot() throws Exception {
        ask(sender, "set wal_sender_timeout = '100ms'");
        var _ = createAndStream();

        Await.until("the sender has given up", () -> !isActive());
    }

    @Test
    void aClientThatDoesNotRead_losesTheSlot() throws Exception {
        ask(sender, "set wal_sender_timeout = '100ms'");
        ask(sender, "CREATE_REPLICATION_SLOT s LOGICAL test_decoding");
        ask(sql, "insert into t values (1, repeat('x', 16000000))");
        var _ = stream(sender, LogSequenceNumber.INVALID_LSN);

        Await.until(
                "the sender has given up",
                () -> {
                    port.checkClients(System.nanoTime());
                    return !isActive();
                });
    }

    @Test
    void aTerminatedSender_endsItsStream() throws Exception {
        var stream = createAndStream();
        ask(sql, "select pg_terminate_backend(active_pid) from pg_replication_slots");

        assertThatThrownBy(stream::read).isInstanceOf(SQLException.class);
        Await.until("the slot is free", () -> !isActive());
    }

    @Test
    void wrongCommands_areRefusedInPostgresWords() throws Exception {
        assertThat(ask(sender, "IDENTIFY_SYSTEM")).hasSize(4).endsWith("postgres");
        assertFails(sql, "IDENTIFY_SYSTEM", "42601", "syntax error");
        assertFails(sender, "IDENTIFY_SYSTEM now", "42601", "syntax error");
        assertFails(
                sender,
                "CREATE_REPLICATION_SLOT s LOGICAL pgoutput (SNAPSHOT 'use', snapshot nothing)",
                "42601",
                "conflicting or redundant");
        assertFails(
                sender,
                "CREATE_REPLICATION_SLOT s LOGICAL pgoutput (snapshot 'x')",
                "22023",
                "unrecognized value");
        assertFails(sender, "START_REPLICATION SLOT s LOGICAL 0/0", "42704", "does not exist");
        assertFails(sender, "START_REPLICATION 0/0", "0A000", "physical replication");
        assertFails(sender, "BASE_BACKUP", "0A000", "physical replication");
        ask(sender, "CREATE_REPLICATION_SLOT p PHYSICAL RESERVE_WAL");
        assertThat(ask(sender, "READ_REPLICATION_SLOT p")).startsWith("physical");
        assertFails(sender, "START_REPLICATION SLOT p LOGICAL 0/0", "55000", "cannot use physical");
        assertThatThrownBy(() -> connect("postgres", "true"))
                .hasMessageContaining("physical replication");
    }

    @Test
    void onlyReplicationRoles_mayConnect() throws Exception {
        ask(sql, "create role plain login; create role feeder login replication");

        assertThatThrownBy(() -> connect("plain", "database"))
                .hasMessageContaining("must be superuser or replication role to start walsender");
        try (var feeder = connect("feeder", "database")) {
            assertThat(ask(feeder, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")).startsWith("s");
        }
    }
}
