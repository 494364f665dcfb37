package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.ReplacedDefinitions;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.support.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logical decoding where PostgreSQL cannot be the judge: when change logs are kept, long ones, and
/// lost slots. `scripts/replication` has the rest.
class DecodingTest {
    private static final String CHANGES =
            "pg_logical_slot_get_changes('s', null, null, 'include-xids', '0', 'skip-empty-xacts',"
                    + " '1')";
    private static final String CREATE_SLOT =
            "select from pg_create_logical_replication_slot('s', 'test_decoding')";

    /// Its change log has several pieces.
    private static final String LOAD =
            "insert into t select i, repeat('x', 1000) from generate_series(%d, 1, -1) i";

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager(64 << 10);
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeEach
    void createSlot() {
        run("create table t (id int primary key, v text)");
        run(CREATE_SLOT);
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private List<String> run(String sql) {
        var answer = client.ask(session, sql);
        assertThat(answer).as(sql).doesNotContain("! ");
        return answer.lines().filter(line -> !line.startsWith("SELECT ")).toList();
    }

    /// Returns each change as its kind and its key.
    private List<String> changes() {
        return run(
                "select regexp_replace(data, '.*?: (\\w+): \\S*:(\\d+).*$', '\\1 \\2') from "
                        + CHANGES
                        + " where data like 'table%'");
    }

    private void dropSlot() {
        run("select pg_drop_replication_slot('s')");
        new ChangeLogSwitch(transactions).runUpkeep();
    }

    private boolean hasLog() {
        return replica.record(ChangeLogKeys.head(DatabaseKeys.FIRST).bytes()) != null;
    }

    @Test
    void aDatabase_keepsChangeLogs_onlyWhileItHasALogicalSlot() {
        run("insert into t values (1)");
        assertThat(hasLog()).isTrue();
        dropSlot();
        run("create publication p for all tables; insert into t values (2)");
        run("select pg_create_physical_replication_slot('p', true)");
        run("create table u as select 1; truncate t");
        assertThat(hasLog()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert into t values (1)", "create table u as select 1", "truncate t"})
    void theFirstSlot_waitsForAWriterWithoutALog(String write) {
        dropSlot();
        var otherClient = new TextClient();
        try (var other = server.open(otherClient)) {
            run("begin; " + write);
            var created = CompletableFuture.supplyAsync(() -> otherClient.ask(other, CREATE_SLOT));
            Await.until(
                    "the slot waits",
                    Duration.ofSeconds(30),
                    () ->
                            created.isDone()
                                    || !run("select from pg_locks where not granted").isEmpty());
            assertThat(created).isNotDone();
            run("insert into t values (2); commit");
            assertThat(created.join()).doesNotContain("! ");
        }
        run("insert into t values (3); delete from t where id = 3");
        assertThat(changes()).containsExactly("INSERT 3", "DELETE 3");
    }

    @Test
    void aWriter_whoseChangesAreRolledBackWhenTheFirstSlotIsCreated_arrivesWhole() {
        dropSlot();
        run("begin; savepoint a; create table u (); insert into t values (1); rollback to a");
        try (var other = server.open(client)) {
            assertThat(client.ask(other, CREATE_SLOT)).doesNotContain("! ");
        }
        run("create table u (id int); insert into u values (9), (8); commit");
        assertThat(changes()).containsExactly("INSERT 9", "INSERT 8");
    }

    @Test
    void aLongLog_keepsItsOrder_withoutWhatWasRolledBack() {
        run("begin; " + LOAD.formatted(600) + "; savepoint a");
        run("update t set v = v || 'y'; rollback to a; delete from t where id = 7; commit");
        var changes = changes();
        assertThat(changes).hasSize(601).startsWith("INSERT 600").endsWith("INSERT 1", "DELETE 7");
    }

    @Test
    void aLargeTransaction_countsAtItsSize_andGivesEachChangeAnLsn() {
        var before = run("select ha.snapshot_lsn()").getFirst();
        run("truncate t; " + LOAD.formatted(6000));
        assertThat(
                        run(
                                """
                                select bool_and(lsn > coalesce(previous, '%s')), max(lsn) - '%1$s' > 6e6
                                from (select *, lag(lsn) over () as previous from %s) m
                                """
                                        .formatted(before, CHANGES)))
                .containsExactly("t|t");
    }

    @Test
    void changes_outlastTheRowsOfTheirTable() {
        run("insert into t values (1, 'x')");
        run("drop table t");
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}
        assertThat(changes()).containsExactly("INSERT 1");
    }

    @Test
    void aSlotWhoseLogWasDeletedEarly_isLost() {
        run(LOAD.formatted(600));
        new RetainedRanges(transactions).release(0, Long.MAX_VALUE, Long.MAX_VALUE);
        while (transactions.deleteGarbage()) {}
        assertThat(client.ask(session, "select * from " + CHANGES))
                .startsWith("! 55000 can no longer");
        assertThat(run("select wal_status from pg_replication_slots")).containsExactly("lost");
    }

    /// PostgreSQL sends such an INSERT without the large value.
    @Test
    void aRowThatEntersAFilter_hasItsLargeValues_evenIfTheyAreGoneSince() {
        run("create publication p for table t where (id > 5)");
        run("insert into t values (1, repeat('old', 9000))");
        run("select pg_create_logical_replication_slot('o', 'pgoutput')");
        run(
                "insert into t values (2, repeat('new', 9000)); update t set id = id + 9; delete"
                        + " from t");
        assertThat(
                        run(
                                "select right(encode(data, 'escape'), 3), length(data) / 9000 from"
                                        + " pg_logical_slot_get_binary_changes('o', null, null,"
                                        + " 'proto_version', '1', 'publication_names', 'p')"
                                        + " where get_byte(data, 0) = ascii('I')"))
                .containsExactly("old|3", "new|3");
    }

    @Test
    void aChange_keepsThePublicationOfItsMoment_whenTheHistoryOfThatMomentIsGone() {
        var read =
                "select string_agg(chr(get_byte(data, 0)), '') from"
                    + " pg_logical_slot_get_binary_changes('o', null, null, 'proto_version', '1',"
                    + " 'publication_names', 'p')";
        run("create publication p for table t");
        run("select pg_create_logical_replication_slot('o', 'pgoutput')");
        run("begin; insert into t values (1)");
        try (var other = server.connect()) {
            other.ask("alter publication p set table t where (id > 5)");
            other.ask("alter publication p drop table t");
            var cleanup =
                    CompletableFuture.runAsync(
                            () -> ReplacedDefinitions.deleteUnneeded(transactions));
            other.ask(read);
            replica.forgetHistoryBefore(slotRevision("o"));
            assertThat(cleanup).isNotDone();
            run("insert into t values (9); commit");
            cleanup.join();
        }
        assertThat(run(read)).containsExactly("BRIC");
        ReplacedDefinitions.deleteUnneeded(transactions);
        try (var view = replica.open()) {
            long now = view.position().revision();
            assertThat(ReplacedDefinitions.undo(view, DatabaseKeys.FIRST, now, 0)).isEmpty();
        }
    }

    private long slotRevision(String name) {
        try (var view = replica.open()) {
            return StoredSlot.find(view, name).revision();
        }
    }

    @Test
    void aMessageOutsideATransaction_hasTheLsnThatItsFunctionReturns() {
        var lsn = run("select pg_logical_emit_message(false, 'beat', 'x')").getFirst();
        assertThat(run("select lsn, xid from " + CHANGES)).containsExactly(lsn + "|0");
    }

    @Test
    void aSlot_seesOnlyItsDatabase_andIsDroppedWithIt() {
        run("create database other");
        try (var other = server.sessions().open(new Login("postgres", true, "other"), client)) {
            client.ask(other, "select pg_create_logical_replication_slot('o', 'test_decoding')");
            client.ask(other, "create table t (id int); insert into t values (1); truncate t");

            assertThat(client.ask(other, "select * from " + CHANGES))
                    .isEqualTo("! 55000 replication slot \"s\" was not created in this database\n");
            assertThat(changes()).isEmpty();
        }
        run("drop database other");

        assertThat(run("select slot_name from pg_replication_slots")).containsExactly("s");
    }

    @Test
    void aSlotThatCannotBeDecoded_isAProblem_untilItAdvances() {
        run("select pg_create_logical_replication_slot('o', 'pgoutput')");
        run("insert into t values (1)");
        run("create publication p for table t");
        var read =
                "select from pg_logical_slot_get_binary_changes('o', null, null, 'proto_version',"
                        + " '1', 'publication_names', 'p')";
        assertThat(client.ask(session, read)).startsWith("! 42704");
        assertThat(problems())
                .containsExactly(
                        "replication slot \"o\" cannot be decoded: publication \"p\" does not"
                                + " exist");
        run("select pg_replication_slot_advance('o', ha.snapshot_lsn())");
        assertThat(problems()).isEmpty();
    }

    private List<String> problems() {
        try (var view = replica.open()) {
            return StoredSlot.all(view).stream()
                    .map(slot -> slot.problem(view))
                    .filter(Objects::nonNull)
                    .toList();
        }
    }

    @Test
    void aLostSlot_isAnError() {
        run("insert into t values (1)");
        assertThat(new SlotStore(transactions).limit(0, Set.of())).containsExactly("s");

        assertThat(client.ask(session, "select * from " + CHANGES))
                .isEqualTo("! 55000 can no longer get changes from replication slot \"s\"\n");
        assertThat(problems()).containsExactly("replication slot \"s\" is lost");
    }

    @Test
    void theLeader_dropsOnlyThoseTemporarySlotsThatNoSessionHas() {
        var slots = new SlotStore(transactions);
        run("select pg_create_logical_replication_slot('held', 'pgoutput', true)");
        slots.create(new ReplicationSlots.Definition("abandoned", null, 0, true, false), null, 10);

        slots.dropAbandoned();

        assertThat(run("select slot_name from pg_replication_slots")).containsExactly("held", "s");
    }
}
