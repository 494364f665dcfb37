package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Forks;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Where replication slots are, and when they are given up. `scripts/replication/slots.txt` has
/// their errors.
class SlotsTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final SlotStore slots = new SlotStore(transactions);
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void aSlot_goesForward_butNoFurtherThanTheLog() {
        ask("create table t (a int)");
        var begin = ask("select lsn from pg_create_physical_replication_slot('s', true)");
        ask("insert into t values (1)");
        var middle = ask("select ha.snapshot_lsn()");
        ask("insert into t values (2)");
        var advance = "select end_lsn from pg_replication_slot_advance('s', '%s')";

        assertThat(ask(advance.formatted(middle))).isEqualTo(middle);
        assertThat(ask(advance.formatted(begin)))
                .isEqualTo(
                        "! 55000 cannot advance replication slot to %s, minimum is %s"
                                .formatted(begin, middle));
        assertThat(ask("select new_values from pg_replication_slots, ha.changes(restart_lsn)"))
                .contains("2");
        var end = ask("select ha.snapshot_lsn()");
        assertThat(ask(advance.formatted("FFFFFFFF/0"))).isEqualTo(end);
    }

    @Test
    void afterAFork_aConsumerGoesOn_onlyFromAPositionBeforeIt() {
        ask("create table t (a int)");
        var begin = ask("select lsn from pg_create_logical_replication_slot('s', 'test_decoding')");
        ask("insert into t values (1)");
        try (var view = transactions.store().open()) {
            var fork = view.position();
            var id = new TxnId(0, transactions.store().newId());
            var pipeline = transactions.store().openPipeline();
            pipeline.send(
                    new PutSetting(
                            id,
                            fork.revision(),
                            Forks.gaplessSetting(fork),
                            Forks.gaplessValue(fork),
                            null),
                    0,
                    _ -> {});
            pipeline.finish();
        }
        ask("select pg_create_logical_replication_slot('later', 'test_decoding')");
        ask("insert into t values (2)");
        var read = "select count(*) from pg_logical_slot_get_changes('%s', null, null)";

        for (var refused :
                List.of(
                        read.formatted("s"),
                        "select pg_copy_logical_replication_slot('s', 'copy')",
                        "select pg_replication_slot_advance('s', ha.snapshot_lsn())")) {
            assertThat(ask(refused)).startsWith("! 55000").contains("commits that were lost");
        }
        assertThat(ask(read.formatted("later"))).isEqualTo("3");
        ask("select pg_replication_slot_advance('s', '%s')".formatted(begin));
        assertThat(ask(read.formatted("s"))).isEqualTo("6");
    }

    @Test
    void oneThatIsTooFarBehind_isLost() {
        ask("create table t (a text)");
        ask("select pg_create_physical_replication_slot('old', true)");
        ask("select pg_create_physical_replication_slot('empty')");
        ask("insert into t values (repeat('a', 2000))");
        ask("select pg_create_physical_replication_slot('young', true)");

        assertThat(slots.limit(-1, Set.of())).isEmpty();
        assertThat(slots.limit(1_000, Set.of())).containsExactly("old");
        assertThat(slots.limit(1_000, Set.of())).isEmpty();

        assertThat(ask("select array_agg(wal_status order by slot_name) from pg_replication_slots"))
                .isEqualTo("{NULL,lost,reserved}");
        assertThat(ask("select pg_replication_slot_advance('old', 'FF/0')")).startsWith("! 55000");
    }

    @Test
    void bytesThatAreNoText_areSpelledOut_withAWarning() {
        ask("select pg_create_logical_replication_slot('s', 'test_decoding')");
        ask("select pg_logical_emit_message(false, 'p', bytea '\\x61ff00c3a9c3')");
        assertThat(ask("select data from pg_logical_slot_get_changes('s', null, null)"))
                .endsWith("content:a\\xff\\x00é\\xc3");
        assertThat(client.notices).singleElement().asString().contains("not valid UTF8");
    }
}
