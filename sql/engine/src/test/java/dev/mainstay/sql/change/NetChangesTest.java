package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.formats.OldData;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The decoding of transactions from before format 4, which have no change log.
class NetChangesTest {

    private static final Pattern NUMBER = Pattern.compile("\\[\\w+]:(-?\\d+|null)");
    private static final String CHANGES =
            "pg_logical_slot_get_changes('s', null, null, 'include-xids', '0', 'skip-empty-xacts',"
                    + " '1')";

    @TempDir private Path directory;

    private final TextClient client = new TextClient();
    private TransactionManager transactions;
    private MemoryServer server;
    private Session session;

    /// A subscriber's copy of the table t, by id.
    private final Map<String, List<String>> copy = new HashMap<>();

    /// The values in the subscriber's unique indexes.
    private final Set<String> taken = new HashSet<>();

    @BeforeEach
    void createSlot() {
        open(new MemoryByteStore());
        run(
                "create table t (id int primary key, u int unique, w int); create unique index on t"
                        + " (abs(w))");
        new OldData(server).createSlot("s", "test_decoding");
    }

    /// A transaction of a few hundred rows spills, and commits by intents.
    private void open(MemoryByteStore bytes) {
        transactions = new MemoryReplica(bytes).newTransactionManager(64 << 10);
        server = new MemoryServer(transactions);
        session = server.open(client);
        run("set logical_decoding_work_mem = '64kB'");
    }

    /// Goes on with a store whose unread changes have the notes that releases up to 0.5 write for
    /// TRUNCATE and rewrites. Each store begins as [#createSlot] leaves it.
    private void openStored(String name) throws IOException {
        close();
        try (var image =
                new GZIPInputStream(
                        NetChangesTest.class.getResourceAsStream("net-changes/" + name + ".gz"))) {
            Files.copy(image, directory.resolve("memory.image"));
        }
        open(MemoryByteStore.openCheckpoint(directory));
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

    /// Applies the slot's changes as a subscriber with the same unique indexes, and compares the
    /// result. Returns the changes.
    private List<String> applyAndCompare() {
        var changes = run("select data from " + CHANGES + " where data like 'table%'");
        for (var change : changes) {
            if (change.startsWith("table public.seen")) {
                assertThat(change).endsWith("'" + String.join(" ", copiedRows()) + "'");
                continue;
            }
            var values =
                    NUMBER.matcher(change)
                            .results()
                            .map(match -> match.group(1).replace("null", ""))
                            .toList();
            if (change.contains("TRUNCATE")) {
                copy.clear();
                taken.clear();
                continue;
            }
            if (!change.contains("INSERT")) {
                var old = copy.remove(values.getFirst());
                assertThat(old).as(change).isNotNull();
                uniqueValues(Objects.requireNonNull(old)).forEach(taken::remove);
            }
            if (!change.contains("DELETE")) {
                var row = values.subList(values.size() - 3, values.size());
                assertThat(copy.put(row.getFirst(), row)).as(change).isNull();
                assertThat(uniqueValues(row)).as(change).allMatch(taken::add);
            }
        }
        assertThat(copiedRows()).isEqualTo(run("table t").stream().sorted().toList());
        return changes;
    }

    private List<String> copiedRows() {
        return copy.values().stream().map(row -> String.join("|", row)).sorted().toList();
    }

    private static List<String> uniqueValues(List<String> row) {
        return Stream.of("u" + row.get(1), "w" + row.get(2).replace("-", ""))
                .filter(value -> value.length() > 1)
                .toList();
    }

    @Test
    void shiftedUniqueValues_arriveAsUpdates_inAnOrderThatNeverCollides() {
        run("insert into t select i, i, i from generate_series(1, 3000) i");
        applyAndCompare();

        run("update t set u = -u; update t set u = 1 - u");
        assertThat(applyAndCompare()).hasSize(3000).allMatch(change -> change.contains("UPDATE"));

        run("update t set id = -id; update t set id = 1 - id");
        assertThat(applyAndCompare()).hasSize(3000).allMatch(change -> change.contains("old-key"));
    }

    @Test
    void swappedValues_arriveAsADeleteAnUpdateAndAnInsert() {
        run("insert into t values (1, 1, 1), (2, 2, 2)");
        applyAndCompare();

        run("update t set w = w + 10; update t set w = w - 13");

        assertThat(applyAndCompare())
                .extracting(change -> change.split(": ", -1)[1])
                .containsExactly("DELETE", "UPDATE", "INSERT");
    }

    /// After an INSERT of three rows, three transactions shift a unique column of all rows: between
    /// a DROP and an ADD of its constraint, around a REINDEX, and between a DROP and an ADD of the
    /// primary key.
    @Test
    void uniqueIndexesThatTheTransactionRebuilds_orderItsUpdatesToo() throws IOException {
        openStored("rebuilt");
        assertThat(applyAndCompare())
                .hasSize(12)
                .filteredOn(change -> change.contains("INSERT"))
                .hasSize(3);
    }

    @Test
    void aTransactionThatChangesTheReplicaIdentity_sendsWholeOldRows() {
        run(
                "create table d (a int not null, b int not null); insert into d values (1, 1), (2,"
                        + " 2), (3, 3)");
        run(
                "alter table d replica identity full; delete from d where a = 1; alter table d"
                        + " replica identity default");
        run("create unique index by_a on d (a); alter table d replica identity using index by_a");
        run(
                "delete from d where a = 2; create unique index by_b on d (b); alter table d"
                        + " replica identity using index by_b");
        run("delete from d; alter table d add c int");

        assertThat(
                        run(
                                "select substring(data from 'DELETE: (.*)') from "
                                        + CHANGES
                                        + " where data like '%DELETE%'"))
                .containsExactly(
                        "a[integer]:1 b[integer]:1", "a[integer]:2 b[integer]:2", "b[integer]:3");
    }

    @Test
    void aTableWithoutColumns_hasAFullIdentity() {
        run("create table e (); alter table e replica identity full; insert into e default values");
        run("delete from e");

        assertThat(run("select data from " + CHANGES)).contains("table public.e: DELETE:");
    }

    @Test
    void whatNetChangesCannotShow_isRefusedUntilTheLogsAreComplete() {
        run("create publication p for table t");
        var statements =
                List.of(
                        "truncate t",
                        "alter table t alter u type bigint",
                        "alter publication p drop table t");
        for (var statement : statements) {
            assertThat(client.ask(session, statement)).contains("! 55000");
        }
        new ChangeLogSwitch(transactions).runUpkeep();
        statements.forEach(this::run);
    }

    @Test
    void randomTransactions_canBeApplied() {
        var random = new Random(39);
        for (int round = 0; round < 150; round++) {
            run("begin");
            for (int i = 0; i < 12; i++) {
                // Many statements violate a unique index.
                if (client.ask(session, "savepoint a; " + randomStatement(random))
                                .contains("! 23505")
                        || random.nextInt(10) == 0) {
                    run("rollback to a");
                }
            }
            run("commit");
            applyAndCompare();
        }
    }

    private static String randomStatement(Random random) {
        var column = List.of("id", "u", "w").get(random.nextInt(3));
        int a = random.nextInt(8);
        int b = random.nextInt(8);
        int choice = random.nextInt(100);
        if (choice < 30) {
            return "insert into t values (%d, %d, %d)".formatted(a, b, random.nextInt(8));
        } else if (choice < 36) {
            return "delete from t where id = " + a;
        } else if (choice < 65) {
            return "update t set %s = %d where id = %d".formatted(column, a, b);
        } else if (choice < 90) {
            return "update t set %1$s = %1$s + 96; update t set %1$s = (%1$s + %2$d) %% 8"
                    .formatted(column, a);
        }
        return "insert into t values (%d, null, null) on conflict (id) do update set u = null"
                .formatted(a);
    }

    /// The store has 150 random transactions, some with TRUNCATE and changes of a column's type.
    /// After each of them, the table `seen` has got the rows of `t` as text.
    @Test
    void randomTransactionsWithTruncatesAndRewrites_canBeApplied() throws IOException {
        openStored("random");
        assertThat(applyAndCompare())
                .anyMatch(change -> change.contains("TRUNCATE"))
                .filteredOn(change -> change.startsWith("table public.seen"))
                .hasSize(150);
    }

    /// With tiny thresholds, one transaction has truncated the table, loaded 300 rows, rewritten
    /// them and updated two. The next has rewritten them again.
    @Test
    void loadedRows_arriveAsInserts_alsoIfTheirStorageIsGoneSince() throws IOException {
        openStored("loaded");
        assertThat(applyAndCompare()).hasSize(1 + 300 + 2);
    }

    @Test
    void aRewriteFromBeforeTheSlot_arrivesAsATruncateAndAllRows() {
        run("select pg_drop_replication_slot('s')");
        run("insert into t values (1, 1, 1)");
        run("begin; alter table t alter u type bigint");
        new OldData(server).createSlot("s", "test_decoding");
        run("commit");

        assertThat(applyAndCompare()).hasSize(2).first().asString().contains("TRUNCATE");
    }

    /// The publication has a partitioned table by its root. Two transactions have added a column
    /// with a volatile default, the second after an INSERT.
    @Test
    void aRewriteThatAddsAPublishedColumn_leavesTheSlotReadable() throws IOException {
        openStored("added-column");
        assertThat(
                        run(
                                "select chr(get_byte(data, 0)) from"
                                        + " pg_logical_slot_get_binary_changes('o', null, null,"
                                        + " 'proto_version', '1', 'publication_names', 'root')"))
                .containsExactly("B", "R", "I", "C");
    }

    @Test
    void aSlot_goesOnWithoutAGap_whenItsDatabaseBeginsToKeepChangeLogs() {
        var changeLogs = new ChangeLogSwitch(transactions);
        var twice = "insert into t values (%d, null, null); update t set w = id where id = %1$d";
        run(twice.formatted(1));
        try (var other = server.open(client)) {
            client.ask(other, "begin; " + twice.formatted(2));
            // This run gives up waiting for the open writer.
            changeLogs.runUpkeep();
            run(twice.formatted(3));
            client.ask(other, "commit");
        }
        changeLogs.runUpkeep();
        run("alter table t alter w type bigint");
        run(twice.formatted(4));
        assertThat(applyAndCompare())
                .extracting(change -> change.split(": ", -1)[1])
                .containsExactly("INSERT", "INSERT", "UPDATE", "INSERT", "INSERT", "UPDATE");
    }

    @Test
    void parentsAreInsertedFirst_andDeletedLast() {
        run(
                "create table child (id int primary key, parent int); create table parent (id int"
                        + " primary key); alter table child add foreign key (parent) references"
                        + " parent");
        run("insert into parent values (1); insert into child values (1, 1)");
        run("delete from child; delete from parent");

        assertThat(
                        run(
                                "select substring(data from '\\.(\\w+: \\w+)') from "
                                        + CHANGES
                                        + " where data like 'table%'"))
                .containsExactly(
                        "parent: INSERT", "child: INSERT", "child: DELETE", "parent: DELETE");
    }

    /// After the LSN in the table `before`, a transaction has truncated the table and loaded it by
    /// intents, whose fold has a later LSN.
    @Test
    void messageLsns_liePastEveryEarlierPosition_andDifferFromTheirNeighbours() throws IOException {
        openStored("truncated");
        var before = run("table before").getFirst();

        assertThat(
                        run(
                                """
                                select bool_and(lsn > '%s' and lsn is distinct from previous),
                                  max(lsn) = max(lsn) filter (where data = 'COMMIT'),
                                  max(lsn) = ha.snapshot_lsn()
                                from (select *, lag(lsn) over () as previous from %s) m
                                """
                                        .formatted(before, CHANGES)))
                .containsExactly("t|t|t");
    }

    @Test
    void aSlotWhoseRowsWereDeletedEarly_isLost() {
        run("insert into t values (1, 1, 1)");
        run("drop table t");
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        while (transactions.deleteGarbage()) {}

        assertThat(client.ask(session, "select * from " + CHANGES))
                .startsWith("! 55000 can no longer");
        assertThat(run("select wal_status from pg_replication_slots")).containsExactly("lost");
    }
}
