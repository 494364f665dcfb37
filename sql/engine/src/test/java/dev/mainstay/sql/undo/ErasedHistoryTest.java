package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `ha.erase_history`, and history that has expired but is still stored.
class ErasedHistoryTest {

    private static final String ERASE = "select ha.erase_history(wait_seconds => 0)";
    private static final String DECODE =
            "select data from pg_logical_slot_get_changes('s', null, null)";

    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    /// The time and the LSN at which the table had the real values.
    private String time = "";

    private String lsn = "";

    @BeforeEach
    void createTable() {
        run("create table people as select 'real' as name, 'card' as card");
        time = "'" + ask("select clock_timestamp()") + "'";
        lsn = "'" + ask("select ha.snapshot_lsn()") + "'";
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("(?m)^(SELECT \\d+|SET|RESET)\n", "").strip();
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    private void mask() {
        run("update people set name = 'masked'");
        run("alter table people drop card");
    }

    private List<String> readsOfThePast() {
        return List.of(
                "select * from people for system_time as of " + time,
                "select * from people for system_time as of " + lsn,
                "set ha.as_of = " + time + "; table people; reset ha.as_of",
                "select * from ha.changes(" + lsn + ")");
    }

    private void assertUnreadable() {
        readsOfThePast().forEach(sql -> assertThat(ask(sql)).as(sql).startsWith("! 72000"));
    }

    @Test
    void erasedValues_cannotBeRead_butLaterHistoryCan() {
        mask();
        readsOfThePast().forEach(sql -> assertThat(ask(sql)).as(sql).contains("real"));

        var begin = "'" + ask(ERASE) + "'";
        run("update people set name = 'later'");

        assertUnreadable();
        assertThat(ask("select * from people for system_time as of " + begin)).isEqualTo("masked");
        assertThat(ask("select operation from ha.changes(" + begin + ")")).contains("UPDATE");
    }

    @Test
    void expiredHistory_cannotBeRead_althoughItIsStored() {
        mask();
        replica.expireHistory();

        assertUnreadable();
        assertThat(ask("select * from people for system_time as of now()")).isEqualTo("masked");
    }

    @Test
    void aTime_limitsWhatIsErased_andNeverBringsHistoryBack() {
        mask();
        var masked = "'" + ask("select clock_timestamp()") + "'";
        run("delete from people");
        run("select ha.erase_history(" + masked + ")");
        run("select ha.erase_history('2001-01-01')");

        assertUnreadable();
        assertThat(ask("select * from people for system_time as of " + masked)).isEqualTo("masked");
        assertThat(ask("select ha.erase_history('2200-01-01')")).startsWith("! 22023");
    }

    @Test
    void sessionsThatAreInThePastAlready_loseItToo() {
        var other = new TextClient();
        try (var fixed = server.open(other);
                var past = server.open(other)) {
            mask();
            other.ask(fixed, "begin isolation level repeatable read; select 1");
            assertThat(other.ask(past, "set ha.as_of = " + time + "; table people"))
                    .contains("real");
            run(ERASE);

            assertThat(other.ask(fixed, readsOfThePast().getFirst())).startsWith("! 72000");
            assertThat(other.ask(past, "table people")).startsWith("! 72000");
            assertThat(other.ask(past, "table pg_stats")).startsWith("! 72000");
            assertThat(other.ask(past, "reset ha.as_of")).startsWith("RESET");
            assertThat(other.ask(past, "table people")).startsWith("masked");
        }
    }

    @Test
    void otherDatabases_keepTheirHistory() {
        mask();
        run("create database other");
        var other = new TextClient();
        try (var there = server.sessions().open(new Login("postgres", true, "other"), other)) {
            assertThat(other.ask(there, ERASE)).doesNotContain("! ");
        }
        assertThat(ask(readsOfThePast().getFirst())).isEqualTo("real|card");
    }

    @Test
    void theCall_waitsUntilASlotHasReadTheChanges() {
        run("select pg_create_logical_replication_slot('s', 'test_decoding')");
        mask();
        assertThat(ask(ERASE)).startsWith("! 55006");
        assertThat(ask(readsOfThePast().getFirst())).isEqualTo("real|card");

        var other = new TextClient();
        try (var eraser = server.open(other)) {
            var erased =
                    CompletableFuture.supplyAsync(
                            () -> other.ask(eraser, "select ha.erase_history()"));
            assertThat(ask(DECODE)).contains("masked");
            assertThat(erased.join()).doesNotContain("! ");
        }
        assertUnreadable();
        run("insert into people values ('next')");
        assertThat(ask(DECODE)).contains("next");
    }

    @Test
    void force_losesTheSlotsThatAreBehind() {
        run("select pg_create_logical_replication_slot('s', 'test_decoding')");
        run("select pg_create_physical_replication_slot('p', true)");
        mask();
        run("select pg_create_logical_replication_slot('late', 'test_decoding')");
        run("select ha.erase_history(wait_seconds => 0, force => true)");

        assertUnreadable();
        assertThat(ask(DECODE)).startsWith("! 55000");
        assertThat(ask("select slot_name from pg_replication_slots where wal_status = 'lost'"))
                .isEqualTo("s");
    }

    @Test
    void theCall_needsASuperuser_andACommittedChange() {
        run("create role app");
        assertThat(ask("set role app; " + ERASE)).startsWith("! 42501");
        assertThat(ask("update people set name = ''; " + ERASE)).contains("! 25001");
        assertThat(ask("set transaction read only; " + ERASE)).startsWith("! 25006");
    }
}
