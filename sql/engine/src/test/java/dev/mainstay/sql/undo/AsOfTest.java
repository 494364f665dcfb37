package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// FOR SYSTEM_TIME AS OF and `ha.as_of`, which PostgreSQL does not have.
class AsOfTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    /// Returns the answer without the tags of SELECT and SET.
    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("(?m)^(SELECT \\d+|SET|RESET)\n", "").strip();
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    private String now() {
        return "'" + ask("select clock_timestamp()") + "'";
    }

    /// Creates the table `t` with three rows, and returns the clause that reads them.
    private String createRows() {
        run("create table t (k int primary key, v text); create index on t (v)");
        run("insert into t values (1, 'a'), (2, 'b'), (3, 'c')");
        return " for system_time as of " + now() + " ";
    }

    @Test
    void afterTheClockWasAhead_aTimeIsRefused_untilTheClockHasCaughtUp() {
        var early = createRows();
        run("delete from t where k = 1");
        replica.setClocks(Duration.ofHours(2), Duration.ZERO);
        run("delete from t where k = 2");
        replica.setClocks(Duration.ZERO, Duration.ZERO);
        var spoilt = now();
        var lsn = ask("select ha.snapshot_lsn()");
        var read = "select count(*) from t for system_time as of ";
        assertThat(ask(read + spoilt)).as("before any entry").contains("55000", "has jumped");
        run("delete from t");
        for (var ahead : List.of(Duration.ZERO, Duration.ofHours(3))) {
            replica.setClocks(ahead, Duration.ZERO);
            run("insert into t values (" + ahead.toHours() + ")");
            for (var sql :
                    List.of(
                            read + spoilt,
                            "set ha.as_of = " + spoilt,
                            "call ha.rewind_table('t', timestamptz " + spoilt + ")",
                            "select ha.erase_history(timestamptz " + spoilt + ")")) {
                assertThat(ask(sql)).as(sql).contains("55000", "has jumped");
            }
            assertThat(ask("select count(*) from t" + early)).isEqualTo("3");
            assertThat(ask(read + "pg_lsn '" + lsn + "'")).isEqualTo("1");
        }
        assertThat(ask(read + "clock_timestamp() + interval '3 h'")).isEqualTo("2");
    }

    @Test
    void afterTheClockWasAYearAhead_theTimesSinceItsCorrectionNameStates() {
        var early = createRows();
        run("insert into t values (4)");
        replica.setClocks(Duration.ofDays(365), Duration.ZERO);
        run("delete from t where k = 4");
        var during = now();
        replica.setClocks(Duration.ZERO, Duration.ZERO);
        var lsn = ask("select ha.snapshot_lsn()");
        run("delete from t where k = 1");
        var corrected = now();
        run("delete from t");
        var read = "select count(*) from t for system_time as of ";
        assertThat(ask("select count(*) from t" + early)).isEqualTo("3");
        assertThat(ask(read + during)).contains("has jumped");
        assertThat(ask(read + corrected)).isEqualTo("2");
        assertThat(ask(read + now())).isEqualTo("0");
        assertThat(ask(read + "now() + interval '1 h'")).startsWith("! ");
        assertThat(ask("select max(committed_at) < now() from ha.changes('" + lsn + "')"))
                .isEqualTo("t");
        run("call ha.rewind_table('t', timestamptz " + corrected + ")");
        assertThat(ask("select count(*) from t")).isEqualTo("2");
        replica.setClocks(Duration.ofHours(-1), Duration.ZERO);
        run("delete from t");
        replica.setClocks(Duration.ZERO, Duration.ZERO);
        run("insert into t values (1)");
        assertThat(ask(read + corrected)).as("after a further jump").contains("has jumped");
    }

    @Test
    void onANodeWithAWrongClock_aTimeIsRefused_ifItMayBeFromThatClock() {
        createRows();
        replica.setClocks(Duration.ofSeconds(10), Duration.ofSeconds(-10));
        var read = "select count(*) from t for system_time as of clock_timestamp()";
        run("delete from t where k = 1");
        assertThat(ask(read)).contains("55000", "this node's clock is wrong");
        assertThat(ask(read + " + interval '10 s'")).isEqualTo("2");
    }

    @Test
    void theClause_repairsThePresent() {
        var then = createRows();
        run("delete from t where k = 1; update t set v = 'wrong'");

        run("insert into t select * from t" + then + "old where k not in (select k from t)");
        run("update t set v = old.v from t as old" + then + "where old.k = t.k");
        assertThat(ask("table t")).isEqualTo("1|a\n2|b\n3|c");

        run("truncate t");
        run(
                "merge into t using t"
                        + then
                        + "o on o.k = t.k when not matched then insert values (o.k, o.v)");
        run("drop table t; create table t (other date)");
        run("create table back as select * from t" + then);
        assertThat(ask("table back")).isEqualTo("1|a\n2|b\n3|c");
    }

    @Test
    void thePast_lacksOwnWrites_andMayStandBesideLockedRows() {
        var then = createRows();
        run("begin; delete from t where k = 1; alter table t add w int");
        assertThat(ask("select count(*) from t" + then)).isEqualTo("3");
        assertThat(
                        ask(
                                "select o.v from t join t"
                                        + then
                                        + "o using (k) order by k for update of t"))
                .isEqualTo("b\nc");
        assertThat(ask("select o, row_to_json(o) from t" + then + "o where k = 1"))
                .isEqualTo("(1,a)|{\"k\":1,\"v\":\"a\"}");
        assertThat(ask("select * from t" + then + "group by k having k = 2")).isEqualTo("2|b");
    }

    @Test
    void only_leavesOutTheChildrenOfThatTime() {
        run("create table t (k int); create table c () inherits (t); insert into c values (2)");
        run("create table p (k int) partition by list (k); create table q partition of p default");
        run("insert into t values (1); insert into p values (3)");
        var then = " for system_time as of " + now();

        assertThat(ask("select * from only t" + then)).isEqualTo("1");
        assertThat(ask("select count(*) from only p" + then)).isEqualTo("0");
        assertThat(ask("select * from t" + then)).isEqualTo("1\n2");
    }

    @Test
    void aLookUp_usesTheIndexesOfThatTime() {
        var then = createRows();
        run("drop index t_v_idx; create index late on t ((k + 1)); delete from t; analyze t");

        assertThat(ask("explain select * from t" + then + "where k in (1, 2)"))
                .contains("t_pkey", "As Of");
        assertThat(ask("explain select * from t" + then + "where v = 'b'")).contains("t_v_idx");
        assertThat(ask("select k from t" + then + "where k + 1 = 3")).isEqualTo("2");
    }

    @Test
    void thePoint_isEvaluatedForEachRun() {
        createRows();
        var first = now();
        var lsn = ask("select ha.snapshot_lsn()");
        run("delete from t where k = 1");
        var second = now();
        run(
                "create function n(p timestamptz) returns bigint language sql as 'select count(*)"
                        + " from t for system_time as of p'");
        run(
                "create function m(p pg_lsn) returns bigint language plpgsql as $$ declare r"
                    + " record; n int := 0; begin for r in select * from t for system_time as of p"
                    + " loop n := n + 1; end loop; return n; end $$");
        run("drop table t");
        run("prepare p as select count(*) from t for system_time as of $1");

        assertThat(ask("execute p(%s); execute p(%s)".formatted(first, second))).isEqualTo("3\n2");
        assertThat(ask("select n(%s), n(%s), m('%s')".formatted(first, second, lsn)))
                .isEqualTo("3|2|3");
        assertThat(ask("select count(*) from t for system_time as of '" + lsn + "'"))
                .isEqualTo("3");

        run("create table t (k int)");
        var latest = "select count(*) from t for system_time as of now() - interval '0 s'";
        assertThat(ask(latest)).isEqualTo("0");
        run("insert into t values (1); prepare q as select * from t for system_time as of $1");
        assertThat(ask(latest)).isEqualTo("1");
        assertThat(ask("execute q(" + first + ")")).startsWith("! 0A000 cached plan");
    }

    @Test
    void valuesOfTypesThatAreGone_comeAsTextOrAsTheBaseType() {
        run("create type mood as enum ('sad', 'glad'); create domain id as int check (value > 0)");
        run("create type kept as enum ('x'); create type pair as (a int, b mood)");
        run(
                "create table t (k id primary key, m mood, ms mood[], p pair, e kept); create index"
                        + " on t (m)");
        run("insert into t values (1, 'glad', '{sad}', (1, 'sad'), 'x')");
        var then = " for system_time as of " + now() + " ";
        run(
                "drop table t; drop type pair; drop type mood; drop domain id; alter type kept"
                        + " rename value 'x' to 'y'");

        assertThat(
                        ask(
                                "select *, pg_typeof(k), pg_typeof(m), t from t"
                                        + then
                                        + "where k = 1 and m = 'glad' and e = 'y'"))
                .isEqualTo("1|glad|{sad}|(1,sad)|y|integer|text|(1,glad,{sad},\"(1,sad)\",y)");
    }

    @Test
    void collationThatIsGone_givesWayToTheDefault() {
        run(
                "create collation ci (provider = icu, locale = 'und-u-ks-level2', deterministic ="
                        + " false)");
        run("create domain word as text collate \"en-x-icu\"");
        run("create table t (k text collate ci primary key, w word)");
        run("insert into t values ('a', 'a'), ('B', 'B')");
        run("alter table t add m varchar(3) collate ci default 'm'");
        var then = " for system_time as of " + now() + " ";
        run("drop table t; drop collation ci; drop domain word");
        run("create table saved as select * from t" + then);

        for (var from : List.of("t" + then, "saved ")) {
            assertThat(ask("select k, m from " + from + "where k in ('B', 'A')")).isEqualTo("B|m");
            assertThat(ask("select min(k), min(w) from " + from)).isEqualTo("B|a");
        }
    }

    @Test
    void whatCannotBeAnswered_isRefused() {
        createRows();
        run("create view v as table t; create temp table tmp (a int)");
        var then = " for system_time as of " + now() + " ";
        run("create table later (a int)");

        for (var sql :
                List.of(
                        "select * from v" + then,
                        "select * from tmp" + then,
                        "select * from pg_class" + then,
                        "with t as (select 1) select * from t" + then,
                        "select * from t" + then + "for update",
                        "select * from (select * from t" + then + ") s for share",
                        "create view w as select * from t" + then,
                        "create materialized view w as select * from t" + then,
                        "create function f() returns bigint return (select count(*) from t"
                                + then
                                + ")",
                        "select * from t for system_time as of (select now())",
                        "alter role postgres set ha.as_of = 'now'")) {
            assertThat(ask(sql)).as(sql).startsWith("! 0A000");
        }
        assertThat(ask("delete from t" + then)).startsWith("! 42601");
        assertThat(ask("select * from later" + then)).startsWith("! 42P01");
        assertThat(ask("select * from t for system_time as of null")).startsWith("! 22004");
        for (var point : List.of("'2200-01-01'", "'infinity'", "'FF/0'")) {
            assertThat(ask("select * from t for system_time as of " + point)).startsWith("! 22023");
        }
        assertThat(ask("set ha.as_of = '2001-01-01'"))
                .startsWith("! 72000")
                .contains("the history begins at 20");
    }

    @Test
    void purgedRows_areAnError() {
        var then = createRows();
        var point = now();
        run("truncate t");
        new RetainedRanges(transactions).release(Long.MAX_VALUE, 0, 0);
        assertThat(ask("select count(*) from t" + then)).isEqualTo("3");

        while (transactions.deleteGarbage()) {}
        assertThat(ask("select count(*) from t" + then)).startsWith("! 72000");
        assertThat(ask("set ha.as_of = " + point + "; select * from t where v = 'a'"))
                .startsWith("! 72000");
    }

    @Test
    void todaysRightsApply() {
        createRows();
        run(
                "create role gone; create role late; create role owner; create role heir; grant"
                        + " select, history on t to gone");
        run(
                "create table d (a int); alter table d owner to owner; grant select, history on d"
                        + " to late");
        run("create view wide as select k from t");
        run("create function f() returns int security definer language sql as 'select 1'");
        var point = now();
        run("revoke select on t from gone; grant select (k), history on t to late");
        run("alter table d owner to heir");
        run("drop table d; drop function f");
        run("create or replace view wide as select k from t where k = 1");
        run("grant select, history on wide to late");

        for (var isSession : List.of(false, true)) {
            var then = isSession ? "" : " for system_time as of " + point;
            run(isSession ? "set ha.as_of = " + point : "reset ha.as_of");
            assertThat(as("gone", "select k from t" + then)).startsWith("! 42501");
            assertThat(as("late", "select max(k) from t" + then)).isEqualTo("3");
            assertThat(as("late", "select v from t" + then)).startsWith("! 42501");
            assertThat(as("late", "select * from d" + then)).startsWith("! 42501");
            assertThat(as("owner", "select * from d" + then)).startsWith("! 42501");
            assertThat(as("heir", "select count(*) from d" + then)).isEqualTo("0");
        }
        assertThat(as("late", "select f()")).startsWith("! 42501");
        assertThat(as("late", "table wide")).startsWith("! 42501");
        assertThat(ask("select relacl from pg_class where relname = 'd'"))
                .isEqualTo("{heir=arwdDxt/heir,late=r/heir}");
    }

    @Test
    void withoutHistory_everyWayToThePastIsClosed() {
        createRows();
        run(
                """
                create view whole as table t; create materialized view kept as table t; analyze t;
                create function key() returns text return 'old key'; select lo_from_bytea(7, 'old')\
                """);
        var point = "'" + ask("select ha.snapshot_lsn()") + "'";
        run(
                """
                update t set v = 'masked'; refresh materialized view kept; select lo_put(7, 0, 'new');
                create or replace function key() returns text return '';
                create role app; grant all on t, whole, kept, ha.kv to app;
                grant all on schema public to app; grant all on large object 7 to app;
                grant pg_read_all_data to app\
                """);

        for (var sql :
                List.of(
                        "select from t for system_time as of %s",
                        "explain select from kept for system_time as of %s",
                        "select from ha.kv for system_time as of %s",
                        "select from ha.changes(%s)",
                        "select from ha.changes(%s, '{t}')",
                        "call ha.rewind_table('t', %s::pg_lsn)")) {
            assertThat(as("app", sql.formatted(point))).as(sql).startsWith("! 42501");
        }
        run("set role app; set ha.as_of = " + point);
        assertThat(ask("select prosrc, key() from pg_proc where proname = 'key'"))
                .startsWith("! 42501 permission denied to read the past of database");

        // One table's past lets a role use the past catalog, but opens no other table.
        run("reset ha.as_of; reset role; grant history on kept to app");
        run("set role app; set ha.as_of = " + point);
        assertThat(ask("select max(v) from kept")).isEqualTo("c");
        assertThat(ask("select count(*) from pg_stats where tablename = 't'")).isEqualTo("0");
        for (var sql :
                List.of(
                        "table t",
                        "table whole",
                        "copy t to stdout",
                        "table ha.kv",
                        "table pg_statistic",
                        "table pg_largeobject",
                        "select lo_get(7)")) {
            assertThat(ask(sql)).as(sql).startsWith("! 42501");
        }
    }

    @Test
    void history_isGrantedAndRevokedLikeOtherPrivileges() {
        var then = createRows();
        run("create role owner; create role lead; create role app; alter table t owner to owner");
        run("delete from t; grant select on t to lead");
        var count = "select count(*) from t" + then;
        assertThat(as("owner", count)).isEqualTo("3");

        as("owner", "grant history on t to lead with grant option");
        as("lead", "grant history on t to app");
        assertThat(as("lead", count)).isEqualTo("3");
        assertThat(as("app", count)).startsWith("! 42501");
        run("grant select on t to app");
        assertThat(as("app", count)).isEqualTo("3");
        assertThat(ask("select relacl from pg_class where relname = 't'"))
                .isEqualTo("{owner=arwdDxt/owner,lead=r/owner,app=r/owner}");

        run("revoke all on t from lead cascade");
        assertThat(as("app", count)).startsWith("! 42501");
        run("alter default privileges grant history on tables to app; create table later ()");
        assertThat(ask("select has_table_privilege('app', 'later', 'history')")).isEqualTo("t");
    }

    @Test
    void theChangesOfADroppedTable_needItsLastGrants() {
        run(
                "create role app; create role gone; create table d (a int); grant select, history"
                        + " on d to gone");
        var changes =
                "select new_values from ha.changes('%s') where operation = 'INSERT'"
                        .formatted(ask("select ha.snapshot_lsn()"));
        run("insert into d values (1)");
        run("revoke all on d from gone; grant select, history on d to app");
        run("drop table d");

        assertThat(as("gone", changes)).isEmpty();
        assertThat(as("app", changes)).isEqualTo("{1}");
    }

    @Test
    void aView_lendsOnlyTheHistoryOfItsOwner() {
        createRows();
        run("create role app; create role lead; grant select on t to app");
        run("create view own as table t; alter view own owner to app");
        run("grant select, history on own to lead");
        var asOf = "set ha.as_of = " + now();

        run(asOf);
        assertThat(as("app", "table own")).isEqualTo("! 42501 permission denied for table t");
        run("reset ha.as_of; grant history on t to app");
        run(asOf);
        assertThat(as("lead", "select count(*) from own")).isEqualTo("3");
    }

    @Test
    void accessThatWasTakenAwayWithoutRevoke_doesNotReturn() {
        createRows();
        run("create role app; create schema hidden; create table moved (a int)");
        run("create view inside as select k from t; create view outside as table inside");
        run("create function shows(int) returns bool return true");
        run("create view filtered as select k from t where shows(k); create view same as table t");
        run("grant select, history on moved, outside, filtered, same to app");
        run(
                "create function n() returns bigint security definer as 'select count(*) from"
                        + " inside' language sql");
        var point = now();
        run("alter table moved set schema hidden");
        run("create or replace view inside as select k from t where k = 1");
        run("create or replace function shows(int) returns bool return $1 = 1");

        assertThat(as("app", "select from moved for system_time as of " + point))
                .startsWith("! 42501");
        assertThat(as("app", "select set_config('ha.as_of', " + point + ", true), n()"))
                .startsWith("! 42501");
        run("set ha.as_of = " + point);
        for (var sql : List.of("table moved", "table outside", "table filtered", "select n()")) {
            assertThat(as("app", sql)).as(sql).startsWith("! 42501");
        }
        assertThat(as("app", "select count(*) from same")).isEqualTo("3");
        run("reset ha.as_of; grant usage on schema hidden to app");
        assertThat(as("app", "select count(*) from moved for system_time as of " + point))
                .isEqualTo("0");
    }

    @Test
    void noObjectOfThePast_belongsToADroppedRole() {
        run("create role gone superuser; set role gone");
        run("create publication p; create extension pgcrypto; reset role");
        var point = now();
        run("drop owned by gone; drop role gone");
        run("set ha.as_of = " + point);

        assertThat(ask("select pubowner::regrole from pg_publication")).isEqualTo("postgres");
        assertThat(ask("select extowner::regrole from pg_extension where extname = 'pgcrypto'"))
                .isEqualTo("postgres");
    }

    @Test
    void aDroppedSchema_keepsItsGrantsAndDefaultPrivileges() {
        var then = createRows();
        run("create role app; create role gone; alter table t owner to app");
        run("alter default privileges in schema public grant select on tables to app, gone");
        var point = now();
        run("drop schema public cascade; create schema public; drop role gone");

        assertThat(as("app", "select count(*) from t" + then)).isEqualTo("3");
        run("set ha.as_of = " + point);
        assertThat(ask("select has_schema_privilege('app', 'public', 'usage')")).isEqualTo("t");
        assertThat(ask("select defaclacl from pg_default_acl")).isEqualTo("{app=r/postgres}");
    }

    private String as(String role, String sql) {
        run("set role " + role);
        var answer = ask(sql);
        run("reset role");
        return answer;
    }

    @Test
    void theSetting_showsThePastCatalog_andRefusesWrites() {
        createRows();
        run("create view v as select max(k) from t; create sequence s; select setval('s', 7)");
        run("create temp table tmp (a int) on commit delete rows");
        var point = now();
        run("drop table t cascade; select setval('s', 99)");

        run("set ha.as_of = " + point);
        run("begin isolation level repeatable read; lock table t in access share mode");
        assertThat(ask("select *, (select last_value from s), to_regclass('t') from v"))
                .isEqualTo("3|7|t");
        run("commit");
        for (var sql :
                List.of(
                        "delete from t",
                        "insert into tmp values (1)",
                        "select * from t for update",
                        "select nextval('s')",
                        "create table u ()",
                        "analyze t",
                        "begin; lock table t")) {
            assertThat(ask(sql)).as(sql).contains("! 25006");
        }
        run("rollback; discard temp; reset ha.as_of");
        assertThat(ask("select to_regclass('t'), to_regclass('tmp')")).isEqualTo("|");
        assertThat(ask("create table u (); set ha.as_of = " + point)).contains("! 25001");
    }
}
