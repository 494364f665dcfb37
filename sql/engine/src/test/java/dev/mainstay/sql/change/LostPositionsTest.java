package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.TxnId;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of clients' positions when a restore or a promotion drops the newest commits.
class LostPositionsTest {

    /// A time in 2027, so that the gap also moves the lower 32 bits of the revisions.
    private static final long FORK_MICROS = 1_800_000_000_000_000L;

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    private String kept = "";
    private String lost = "";

    @BeforeEach
    void fork() {
        ask("create table t (a int primary key)");
        ask("select pg_create_physical_replication_slot('physical', true)");
        ask("select pg_create_logical_replication_slot('logical', 'test_decoding')");
        kept = ask("select ha.snapshot_lsn()");
        ask("set local ha.idempotency_key = 'kept'; insert into t values (1)");
        lost = ask("select ha.snapshot_lsn() + 200");
        var pipeline = replica.openPipeline();
        try (var view = replica.open()) {
            var id = new TxnId(0, replica.newId());
            pipeline.send(new Fork(id, view.position().revision(), FORK_MICROS, null), 0, _ -> {});
        }
        pipeline.finish();
        for (int i = 2; i <= 9; i++) {
            ask("insert into t values (%d)".formatted(i));
        }
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) from ha.changes('$lost')",
                "select count(*) from ha.changes('FFFFF/0')",
                "select ha.revision_of_lsn('$lost')",
                "select ha.lsn_of_revision(ha.revision_of_lsn('$kept') + 5)",
                "wait for lsn '$lost'",
                "set ha.as_of = '$lost'; table t"
            })
    void aLostPosition_isRefused(String query) {
        assertThat(client.ask(session, query.replace("$lost", lost).replace("$kept", kept)))
                .contains("! 72000 ", "is not in the history of this cluster");
    }

    @Test
    void anEarlierPosition_leadsAcrossTheFork() {
        var rows = "select string_agg(new_values[1], '') from ha.changes('" + kept + "')";

        assertThat(ask(rows)).isEqualTo("123456789");
        ask("select pg_replication_slot_advance('logical', '%s')".formatted(kept));
        assertThat(ask("select count(*) from pg_logical_slot_get_changes('logical', null, null)"))
                .isEqualTo("27");
    }

    @ParameterizedTest
    @ValueSource(strings = {"physical", "logical"})
    void aSlot_advancesOnlyFromAPositionBeforeTheFork(String slot) {
        var advance = "select end_lsn from pg_replication_slot_advance('" + slot + "', '%s')";
        var newest = ask("select ha.snapshot_lsn()");

        assertThat(ask(advance.formatted(newest))).startsWith("! 55000 ");
        assertThat(ask(advance.formatted(kept))).doesNotStartWith("! ");
        assertThat(ask(advance.formatted(lost))).startsWith("! 55000 ");
        assertThat(ask(advance.formatted(newest))).isEqualTo(newest);
    }

    @Test
    void theAgeOfARow_leavesTheGapOut() {
        assertThat(ask("select string_agg(age(xmin)::text, ' ' order by a) from t"))
                .isEqualTo("10 8 7 6 5 4 3 2 1");
    }

    @Test
    void theGap_doesNotCountAsLag() {
        var slots = new SlotStore(transactions);

        assertThat(slots.limit(1 << 20, Set.of())).isEmpty();
    }

    @Test
    void aKeyFromBeforeTheFork_isCommittedOrUnknown() {
        assertThat(ask("select ha.outcome('kept', '%s')".formatted(kept))).isEqualTo("committed");
        assertThat(ask("select ha.outcome('k', '%s')".formatted(kept))).isEqualTo("unknown");
        assertThat(ask("select ha.outcome('k', '%s')".formatted(lost))).isEqualTo("unknown");
        assertThat(ask("select ha.outcome('k') is null")).isEqualTo("t");
        assertThat(ask("select ha.outcome('k', ha.snapshot_lsn())")).isEqualTo("aborted");
    }
}
