package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `ha.rewind_table`, which PostgreSQL does not have.
class RewindTableTest {

    private final UndoSession db = new UndoSession();

    @AfterEach
    void close() {
        db.close();
    }

    private String rewind(String tables, String point) {
        return db.ask("call ha.rewind_table('" + tables + "', " + point + ")");
    }

    /// Checks that each mistake in turn is undone in the table `t`.
    private void assertUndoes(String... mistakes) {
        var rows = db.rows("t");
        var point = db.now();
        for (var mistake : mistakes) {
            db.run(mistake);
            assertThat(db.rows("t")).as(mistake).isNotEqualTo(rows);
            assertThat(rewind("t", point)).as(mistake).isEqualTo("CALL");
            assertThat(db.rows("t")).as(mistake).isEqualTo(rows);
        }
    }

    @Test
    void aTableWithoutAKey_getsEachRowAsOftenAsItHadIt() {
        db.run(
                """
                create table t (j json, n numeric, i interval, f float8, big text);
                insert into t select '{"a": 1}', 1.0, '1 day', 0 from generate_series(1, 3);
                insert into t values (null), (null), ('[]');
                insert into t (big) values (repeat('xy', 20000))\
                """);
        assertUndoes(
                "delete from t where ctid = (select min(ctid) from t)",
                "insert into t table t",
                "update t set n = 1.00, i = '24 h', f = '-0' where n = 1",
                "update t set big = big || '.'",
                "truncate t");
    }

    @Test
    void generatedColumns_identitiesAndSwappedKeys_comeBack() {
        db.run(
                """
                create table t (k int generated always as identity primary key, s serial, v int,
                  twice int generated always as (2 * v) stored unique, mail text, big text,
                  during int4range, exclude using gist (during with &&));
                create unique index on t (lower(mail));
                insert into t (v, mail, big, during) select i, 'm' || i, repeat('x', 9000 * i),
                  int4range(i, i + 1) from generate_series(1, 3) i\
                """);
        assertUndoes(
                "update t set big = 'small' where k = 2",
                "update t set v = -v; update t set v = 4 + v",
                "update t set mail = k; update t set mail = 'M' || 4 - k",
                "update t set during = null; update t set during = int4range(4 - k, 5 - k)",
                "truncate t restart identity");
        assertThat(db.run("insert into t (v) values (9) returning k > 3, s > 3")).startsWith("t|t");
    }

    @Test
    void aGeneratedColumn_thatGetsOtherValues_isNamedInAWarning() {
        db.run(
                """
                create function f(int) returns int immutable return $1 * 2;
                create table t (a int, b int generated always as (f(a)) stored); insert into t values (1)\
                """);
        var undo = "delete from t; call ha.rewind_table('t', " + db.now() + ")";
        assertThat(db.notices(undo)).doesNotContain("generated");
        db.run("create or replace function f(int) returns int immutable return $1 * 3");
        assertThat(db.notices(undo)).contains("generated column \"b\"");
    }

    @Test
    void noTriggerFires() {
        db.run(
                """
                create table t (k int primary key, v int); insert into t values (1, 1), (2, 2);
                create function no() returns trigger language plpgsql as $$ begin raise 'no'; end $$\
                """);
        var point = db.now();
        db.run(
                """
                update t set k = k * k, v = 0;
                create trigger a before insert or update or delete on t for each row execute function no();
                create trigger b after insert or update or delete on t execute function no();
                alter table t enable always trigger a\
                """);

        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1|1\n2|2");
        assertThat(db.ask("delete from t")).isEqualTo("! P0001 no");
    }

    @Test
    void foreignKeys_areCheckedAtTheEnd_andCascadeNowhere() {
        db.run(
                """
                create table p (k int primary key, code text unique, best int);
                create table c (k int primary key, p int references p on delete cascade);
                alter table p add foreign key (best) references c on delete set null;
                insert into p values (1, 'a'), (2, 'b'); insert into c values (1, 1), (2, 2);
                update p set best = k\
                """);
        var rows = db.rows("p") + db.rows("c");
        var point = db.now();
        db.run("update p set code = 'z' where k = 2");
        assertThat(rewind("p", point)).isEqualTo("CALL");
        assertThat(db.rows("p") + db.rows("c")).isEqualTo(rows);

        db.run("insert into p values (3); insert into c values (3, 3)");
        assertThat(rewind("p", point)).startsWith("! 23503");
        db.run("delete from p where k = 1");
        assertThat(rewind("c", point)).startsWith("! 23503");
        assertThat(rewind("c, public.p", point)).isEqualTo("CALL");
        assertThat(db.rows("p") + db.rows("c")).isEqualTo(rows);
    }

    @Test
    void partitions_getTheirRows_alsoIfTheyWereReplaced() {
        db.run(
                """
                create table t (k int, v text, primary key (k)) partition by range (k);
                create table low partition of t for values from (0) to (10);
                create table high (x int, v text, k int not null); alter table high drop x;
                alter table t attach partition high for values from (10) to (20);
                insert into t values (1, 'a'), (2, 'b'), (11, 'c'), (12, 'd')\
                """);
        assertUndoes(
                "update t set v = 'wrong'",
                "update t set k = 13 where k = 1",
                "create table more partition of t default; insert into t values (30, 'e')",
                "drop table low; create table low partition of t for values from (0) to (10)");

        var point = db.now();
        db.run("delete from t");
        assertThat(rewind("high, t, low", point)).isEqualTo("CALL");
        assertThat(db.run("select count(*) from t")).isEqualTo("4");
        db.run("drop table more; alter table t detach partition low");
        assertThat(rewind("t", point)).startsWith("! 55000");
        var detached = db.now();
        db.run("alter table t attach partition low for values from (0) to (10)");
        assertThat(rewind("t", detached)).startsWith("! 55000");
        db.run("drop table low");
        assertThat(rewind("t", point)).startsWith("! 23514 no partition");
    }

    @Test
    void inheritanceChildren_keepTheirOwnRowsAndColumns() {
        db.run(
                """
                create table t (k int); create table child (own text) inherits (t);
                insert into t values (1); insert into child values (1, 'a')\
                """);
        var point = db.now();
        assertUndoes("delete from t");
        assertThat(db.run("table child")).isEqualTo("1|a");

        db.run("create table later () inherits (t); update t set k = 2");
        assertThat(rewind("t", point)).startsWith("! 55000");
        assertThat(rewind("only t", point)).isEqualTo("CALL");
        assertThat(db.run("select k from t")).isEqualTo("1\n2");
    }

    @Test
    void columnsThatHaveChanged_getTheirOldValues_orTheCallIsRefused() {
        db.run(
                """
                create table t (k int primary key, price numeric, gone text, u int unique);
                insert into t values (1, 1.5, 'a', 1), (2, 2, 'b', 2), (3, 3, 'c', 3)\
                """);
        var point = db.now();
        db.run(
                """
                alter table t drop gone, add added text default 'default', alter k type bigint;
                alter table t rename price to cost; delete from t where k = 3;
                update t set added = 'kept', cost = 0, u = k * k\
                """);
        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1|1.5|1|kept\n2|2|2|kept\n3|3|3|default");

        db.run("alter table t alter cost type numeric(5, 0), add gone text");
        assertThat(rewind("t", point)).startsWith("! 42804");
        db.run("alter table t alter cost type numeric");
        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.run("select cost, gone from t")).isEqualTo("1.5|a\n2|b\n3|c");
    }

    @Test
    void todaysConstraints_hold() {
        db.run("create table t (k int, v int); insert into t values (1, 1), (1, 2)");
        var point = db.now();
        db.run("delete from t where v = 2; alter table t add primary key (k)");
        assertThat(rewind("t", point)).startsWith("! 23505");
        db.run("alter table t drop constraint t_pkey, add check (v < 2)");
        assertThat(rewind("t", point)).startsWith("! 23514");
        assertThat(db.run("table t")).isEqualTo("1|1");
    }

    @Test
    void subscribers_getOnlyTheDifferences_inAnOrderThatKeepsKeysUnique() {
        db.run(
                """
                create table t (k int primary key, u int unique, v text);
                insert into t values (1, 1, 'a'), (2, 2, 'b'), (3, 3, 'c');
                create table heap (v int); create publication everything for all tables\
                """);
        db.createSlot();
        var point = db.now();
        db.run("update t set u = -2 where k = 2; update t set v = '' where k = 3");
        db.run("insert into heap values (1)");
        db.decode();

        assertThat(rewind("t, heap", point)).startsWith("! 55000").contains("replica identity");
        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.decode().lines())
                .containsExactlyInAnyOrder(
                        "table public.t: UPDATE: k[integer]:3 u[integer]:3 v[text]:'c'",
                        "table public.t: DELETE: k[integer]:2",
                        "table public.t: INSERT: k[integer]:2 u[integer]:2 v[text]:'b'")
                .last()
                .asString()
                .contains("INSERT");
    }

    @Test
    void subscribers_whoKeptTheRowsOfADroppedTable_doNotGetThemTwice() {
        db.run(
                """
                create table t (k int primary key); insert into t values (1), (2);
                create publication everything for all tables\
                """);
        db.createSlot();
        var point = db.now();
        var call = "call ha.rewind_table('t', " + point + ")";
        db.run("delete from t where k = 2");
        db.run("drop table t");
        db.run("begin; call ha.undrop_table('t'); " + call + "; rollback");
        db.run("call ha.undrop_table('t')");
        db.run("insert into t values (3)");
        db.decode();
        db.run(call);
        assertThat(db.decode().lines())
                .containsExactly(
                        "table public.t: DELETE: k[integer]:3",
                        "table public.t: INSERT: k[integer]:2");

        var recreate = "drop table t; create table t (k int primary key)";
        var later = "call ha.rewind_table('t', " + db.now() + ")";
        assertThat(db.ask(recreate + "; " + later)).contains("! 55000 subscribers");
        db.run(recreate);
        assertThat(db.ask(call)).startsWith("! 55000 subscribers");
        assertThat(db.run("truncate t; " + call + "; table t")).endsWith("CALL\n1\n2");
    }

    @Test
    void aTruncate_freesARewind_onlyIfSubscribersGotItUnderTheNameOfTheirRows() {
        db.run(
                "create table t (k int); insert into t values (1); create publication p for table"
                        + " t");
        db.createSlot();
        var point = db.now();
        db.run("drop table t; create table t (k int); truncate t; alter publication p add table t");
        assertThat(rewind("t", point)).startsWith("! 55000 subscribers");
        db.run("alter table t rename to u; truncate u; alter table u rename to t");
        assertThat(rewind("t", point)).startsWith("! 55000 subscribers");
        db.run("truncate t");
        assertThat(rewind("t", point)).isEqualTo("CALL");
    }

    @Test
    void aTableThatCameBack_isNotRewound_ifANamesakeHasChangedTheRowsOfSubscribers() {
        db.run(
                "create table t (k int); insert into t values (1); create publication p for all"
                        + " tables");
        db.createSlot();
        var point = db.now();
        db.run("drop table t");
        db.run("create table t (k int); insert into t values (2); drop table t");
        db.run("call ha.undrop_table('t', " + point + ", skip_errors => true)");
        assertThat(rewind("t", point)).startsWith("! 55000 subscribers");
    }

    @Test
    void subscribers_loseTheRowsOfADroppedPartition_onlyWithTheTableThatIsPublished() {
        db.run(
                """
                create table t (k int primary key) partition by list (k);
                create table p partition of t for values in (1); insert into t values (1);
                create table empty partition of t default;
                create publication root for table t with (publish_via_partition_root)\
                """);
        db.createSlot();
        var point = db.now();
        db.run("drop table empty");
        assertThat(rewind("t", point)).isEqualTo("CALL");
        db.run("drop table p; create table p partition of t for values in (1)");
        db.run("truncate p");
        assertThat(rewind("t", point)).startsWith("! 55000 subscribers");
        assertThat(rewind("p", point)).startsWith("! 55000 subscribers");
        db.run("truncate t");
        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1");
    }

    @Test
    void aCompositeType_mustHaveItsOldAttributes() {
        db.run(
                """
                create type pair as (x int, y int); create table t (k int, p pair[]);
                insert into t values (1, array[(1, 2)::pair])\
                """);
        var point = db.now();
        db.run("delete from t; alter type pair add attribute z int");
        assertThat(rewind("t", point)).startsWith("! 42804").contains("other attributes");
        db.run("drop table t; alter type pair drop attribute y; create table t (k int, p pair[])");
        assertThat(rewind("t", point)).startsWith("! 42804").contains("other attributes");
        db.run("alter type pair rename attribute z to y; alter type pair rename attribute x to w");
        assertThat(rewind("t", point)).isEqualTo("CALL");
        assertThat(db.run("select (p[1]).* from t")).isEqualTo("1|2");
    }

    @Test
    void anOpenWriter_isAwaited_andUndoneToo() {
        db.run("create table t (k int primary key); insert into t values (1)");
        var point = db.now();
        try (var writer = db.server.connect();
                var caller = db.server.connect()) {
            writer.ask("begin; update t set k = 2");
            var answer =
                    CompletableFuture.supplyAsync(
                            () -> caller.ask("call ha.rewind_table('t', " + point + ")"));
            Await.until("the call waits", caller::isBlocked);
            writer.ask("insert into t values (3); commit");
            assertThat(answer.join()).startsWith("CALL");
        }
        assertThat(db.run("table t")).isEqualTo("1");
    }

    @Test
    void theCall_isPartOfItsTransaction_andTakesEachKindOfPoint() {
        db.run("create table t (k int); insert into t values (1)");
        var time = db.now();
        var lsn = "'" + db.run("select ha.snapshot_lsn()") + "'";
        db.run("update t set k = 2; set datestyle = german");
        for (var point : new String[] {time + "::timestamptz", lsn, lsn + "::pg_lsn"}) {
            db.run("begin; insert into t values (3)");
            assertThat(rewind("t", point)).isEqualTo("CALL");
            assertThat(db.run("select k, current_setting('datestyle') from t"))
                    .isEqualTo("1|German, DMY");
            db.run("rollback");
        }
        assertThat(db.run("table t")).isEqualTo("2");
        db.run("do $$ begin call ha.rewind_table(as_of => " + lsn + ", tables => 't'); end $$");
        assertThat(db.run("table t")).isEqualTo("1");
    }

    @Test
    void whatCannotBeDone_isRefused() {
        db.run(
                """
                create role app; create role owner; create table t (k int); create view v as table t;
                insert into t values (1); alter table t owner to owner; grant all on t to app\
                """);
        var point = db.now();
        db.run("create table later (); delete from t");

        assertThat(rewind("later", point)).startsWith("! 42P01");
        assertThat(rewind("v", point)).startsWith("! 42809");
        assertThat(rewind("ha.kv", point)).startsWith("! 42809");
        assertThat(rewind("t; drop table t", point)).startsWith("! 42601");
        assertThat(rewind("t", "null")).startsWith("! 22004");
        assertThat(rewind("t", "'2001-01-01'")).startsWith("! 72000");
        var call = "; call ha.rewind_table('t', " + point + ")";
        assertThat(db.ask("set transaction read only" + call)).startsWith("! 25006");
        assertThat(db.ask("set transaction isolation level serializable" + call))
                .startsWith("! 25000");
        assertThat(db.ask("set role app" + call)).startsWith("! 42501");
        db.run("alter table t enable row level security, force row level security");
        assertThat(db.ask("set role owner" + call)).startsWith("! 42501");
        db.run("alter table t no force row level security");
        assertThat(db.run("set role owner" + call + "; table t")).isEqualTo("CALL\n1");
    }
}
