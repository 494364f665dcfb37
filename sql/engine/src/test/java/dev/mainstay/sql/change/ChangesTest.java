package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `ha.changes` as a client sees it.
class ChangesTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = open(client, "postgres");

    private Session open(TextClient to, String user) {
        return server.sessions().open(new Login(user, user.equals("postgres"), "postgres"), to);
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    private String position() {
        return ask("select ha.snapshot_lsn()").lines().findFirst().orElseThrow();
    }

    /// Everything after a position but for the last row, which says up to where.
    private String changes(String after, String more) {
        return ask("""
        select operation, table_name, old_values, new_values
        from ha.changes('%s'%s) where operation is not null
        """
                        .formatted(after, more))
                .replaceAll("SELECT \\d+\n", "");
    }

    @Test
    void rows_comeWithTheirTransactions_inTheOrderOfTheCommits() {
        ask("create table stock (item text primary key, pieces int); create table other (a int)");
        var begin = position();
        ask("insert into stock values ('pears', 1), ('apples', 2)");
        ask(
                "begin; update stock set pieces = 3 where item = 'pears'; insert into other values"
                        + " (9)");
        ask("delete from stock where item = 'apples'; commit");
        ask("begin; insert into stock values ('plums', 4); rollback");

        assertThat(changes(begin, ""))
                .isEqualTo(
                        """
                        INSERT|stock||{apples,2}
                        INSERT|stock||{pears,1}
                        DELETE|stock|{apples,2}|
                        UPDATE|stock|{pears,1}|{pears,3}
                        INSERT|other||{9}
                        """);
        assertThat(changes(begin, ", '{other}'")).isEqualTo("INSERT|other||{9}\n");
        assertThat(changes(begin, ", max_rows => 1").lines()).hasSize(2);
        assertThat(changes(position(), "")).isEmpty();
    }

    @Test
    void rows_haveTheFormOfTheirTime() {
        ask("create type mood as enum ('sad', 'glad'); create table t (a int, m mood)");
        var begin = position();
        ask("insert into t values (1, 'glad')");
        ask("alter type mood rename value 'glad' to 'happy'; alter table t add b int default 7");
        ask("insert into t values (2, 'happy')");
        ask("alter table t alter a type text using 'n' || a");
        ask("truncate t");
        ask("insert into t values ('x', null, null)");
        ask("drop table t; create table t (z int); insert into t values (0)");

        assertThat(changes(begin, ", '{public.t}'"))
                .isEqualTo(
                        """
                        INSERT|t||{1,glad}
                        INSERT|t||{2,happy,7}
                        TRUNCATE|t||
                        INSERT|t||{n1,happy,7}
                        INSERT|t||{n2,happy,7}
                        TRUNCATE|t||
                        INSERT|t||{x,NULL,NULL}
                        DROP|t||
                        INSERT|t||{0}
                        """);
    }

    /// Gives a table one value of so many bytes, and drops it. Returns the revision after that.
    private long fillAndDrop(String table, int bytes) {

        ask("insert into %s values (repeat('x', %d))".formatted(table, bytes));
        ask("drop table " + table);
        try (var view = replica.open()) {
            return view.position().revision();
        }
    }

    private void deleteDropped(long floor, long bytesMax) {
        new RetainedRanges(transactions).release(floor, 0, bytesMax);
        while (transactions.deleteGarbage()) {}
    }

    private String insertedLength(String after, String table) {
        return ask(
                "select length(new_values[1]) from ha.changes('%s', '{public.%s}') where operation = 'INSERT'"
                        .formatted(after, table));
    }

    @Test
    void droppedRows_stayUntilTheFloorPassesTheirDrop_andThenTheirReaderFails() {
        ask("create table a (a text); create table b (a text)");
        var begin = position();
        long first = fillAndDrop("a", 20_000);
        fillAndDrop("b", 20_000);

        deleteDropped(first - 1, Long.MAX_VALUE);
        assertThat(insertedLength(begin, "a")).startsWith("20000");

        deleteDropped(first, Long.MAX_VALUE);
        assertThat(insertedLength(begin, "a")).contains("72000");
        assertThat(insertedLength(begin, "b")).startsWith("20000");
    }

    @Test
    void droppedRows_beyondTheSizeLimit_goOversizedFirstAndThenOldestFirst() {
        replica.setSized();
        ask("create table a (a text); create table b (a text); create table huge (a text)");
        var begin = position();
        fillAndDrop("a", 3_000);
        fillAndDrop("b", 3_000);
        fillAndDrop("huge", 100_000);

        deleteDropped(0, 10_000);
        assertThat(insertedLength(begin, "huge")).contains("72000");
        assertThat(insertedLength(begin, "a")).startsWith("3000");

        deleteDropped(0, 5_000);
        assertThat(insertedLength(begin, "a")).contains("72000");
        assertThat(insertedLength(begin, "b")).startsWith("3000");
    }

    @Test
    void aLargeLoad_comesWhole_whereItWasCommitted() {
        var begin = position();
        ask(
                "begin; create table big as select i, repeat('x', 9999) from generate_series(1,"
                        + " 1000) i");
        ask("insert into big values (0, 'last'); commit");

        assertThat(
                        ask(
                                """
                                select operation, count(*), count(distinct new_values[1]),
                                       count(distinct lsn)
                                from ha.changes('%s') group by 1 order by 1
                                """
                                        .formatted(begin)))
                .isEqualTo("INSERT|1001|1001|1\n|1|0|1\nSELECT 2\n");
    }

    @Test
    void whoeverHasNothing_beginsWithTheRows() {
        ask("create table t (a int); insert into t values (1), (2); create table none (a int)");

        assertThat(
                        ask(
                                """
                                begin isolation level repeatable read;
                                select operation, table_name, new_values, lsn = ha.snapshot_lsn()
                                from ha.changes(null)
                                """))
                .isEqualTo(
                        """
                        BEGIN
                        TRUNCATE|t||t
                        INSERT|t|{1}|t
                        INSERT|t|{2}|t
                        TRUNCATE|none||t
                        |||t
                        SELECT 5
                        """);
    }

    @Test
    void aTable_isFollowedByThoseWhoMayReadIt() {
        ask("create role bob login; create table open (a int); create table shut (a int)");
        ask("grant select, history on open to bob");
        var begin = position();
        ask("insert into open values (1); insert into shut values (2)");

        var reader = new TextClient();
        try (var bob = open(reader, "bob")) {
            var all = "select new_values from ha.changes('" + begin + "')";
            assertThat(reader.ask(bob, all)).isEqualTo("{1}\n\nSELECT 2\n");
            assertThat(reader.ask(bob, "select * from ha.changes('" + begin + "', '{shut}')"))
                    .isEqualTo("! 42501 permission denied for table shut\n");
        }
    }

    @Test
    void aWait_countsTheMonthsOfItsInterval() {
        var begin = position();
        ask("set statement_timeout = 200");
        for (var wait : new String[] {"1 month", "178000000 years"}) {
            assertThat(ask("select * from ha.changes('%s', null, '%s')".formatted(begin, wait)))
                    .contains("57014");
        }
    }

    @Test
    void aReader_waitsForWhatComes() throws Exception {
        ask("create table t (a int); create table other (a int)");
        var begin = position();
        var reader = new TextClient();
        try (var second = open(reader, "postgres");
                var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            var found =
                    thread.submit(() ->
                            reader.ask(
                                    second,
                                    "select new_values from ha.changes('%s', '{t}', '1 min')"
                                            .formatted(begin)));
            ask("insert into other values (1)");
            ask("insert into t values (2)");

            assertThat(found.get()).isEqualTo("{2}\n\nSELECT 2\n");
        }
    }
}
