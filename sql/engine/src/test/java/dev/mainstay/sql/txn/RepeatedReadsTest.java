package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What DDL does to a fixed snapshot on a standby, which takes no table locks.
class RepeatedReadsTest {
    private static final String BEGIN = "begin isolation level repeatable read; ";
    private static final String REPLACE = "drop table t cascade; create table t (a int)";

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryServer leader = new MemoryServer(first.newTransactionManager());
    private final MemoryServer follower =
            MemoryServer.over(new MemoryReplica(first).standby().newTransactionManager())
                    .node(2)
                    .start();
    private final Connection writer = leader.connect();
    private final Connection reader = follower.connect();

    @BeforeEach
    void createTables() {
        change(
                """
                create table t (a int, b int); insert into t values (1, 10), (2, 20);
                create table spare (a int);
                create view v as select a from t;
                create table p (a int) partition by list (a);
                create table p1 partition of p for values in (1);
                create table p2 partition of p for values in (2);
                insert into p values (1), (2)
                """);
    }

    @AfterEach
    void close() {
        reader.close();
        writer.close();
        follower.close();
        leader.close();
    }

    private void change(String sql) {
        assertThat(writer.ask(sql)).doesNotContain("!");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    table t | drop table t cascade; create table t (a int)             | t
                    table t | alter table t rename to u; alter table spare rename to t | t
                    table t | alter table t drop a cascade, add a int                  | t
                    table t | alter table t rename b to c; truncate t                  | t
                    table t | alter table t drop b                                     | t
                    table t | alter table t add c int default 7                        | t
                    table t | alter table t rename b to c                              | t
                    table p | alter table p add c int                                  | p1
                    table t | alter table t enable row level security                  | t
                    table v | create or replace view v as select b a from t            | v
                    table p | drop table p1                                            | p
                    table p | alter table p detach partition p1                        | p
                    table p | drop table p1; create table p1 (a int)                   | p1
                    lock t in access share mode; select | drop table t cascade; create table t (a int) | t
                    """)
    void aReadThatWouldGetOtherRows_fails(String read, String change, String table) {
        assertThat(reader.ask(BEGIN + read)).doesNotContain("!");
        change(change);

        assertThat(reader.ask("select sum(a) from " + table)).startsWith("! 40001");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    t | truncate t
                    t | alter table t alter b set default 1
                    t | alter table t alter b type bigint
                    t | create index on t (a)
                    v | truncate t
                    p | truncate p1
                    p | create table p3 partition of p for values in (3); insert into p values (3)
                    p | drop table t cascade; create table t (a int)
                    """)
    void aReadThatGetsTheSameRows_goesOn(String table, String change) {
        reader.ask(BEGIN + "table t; table v; table p");
        change(change);

        assertThat(reader.ask("select sum(a) from " + table)).startsWith("3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    p | create table d partition of p default | select | create table p3 partition of p for values in (3)
                    p | select | drop table p1 | drop table p2
                    p | select | create table p3 partition of p for values in (3) | drop table p3
                    p | select | select | alter table p detach partition p1; truncate p1; alter table p attach partition p1 for values in (3)
                    v | select | create or replace view v as select b a from t | create or replace view v as select 1 a
                    v | select | select | alter view v set (security_invoker)
                    t | select | alter table t rename to u; alter table spare rename to t | drop table t; create table t (a int)
                    t | create role app; alter table t enable row level security | select | alter table t owner to app
                    t | alter table t add c int generated always as (a) virtual | select | alter table t alter c set expression as (b)
                    t | create table child () inherits (t) | select | drop table child
                    t | create schema s | select | drop table t cascade; create table s.t (a int)
                    s.u | create schema s create table u () | select | drop schema s cascade; create schema s create table u ()
                    """)
    void aRead_isComparedWithTheLastOne(
            String table, String beforeSnapshot, String beforeRead, String afterRead) {
        change(beforeSnapshot);
        reader.ask("set search_path = public, s");
        reader.ask(BEGIN + "select");
        change(beforeRead);
        assertThat(reader.ask("table " + table + "; table " + table)).doesNotContain("!");
        change(afterRead);

        assertThat(reader.ask("table " + table)).startsWith("! 40001");
    }

    @Test
    void ownDdl_isNoConflict_evenIfItIsRolledBack() {
        try (var exporter = leader.connect()) {
            exporter.ask(BEGIN);
            var name =
                    exporter.ask("select pg_export_snapshot()").lines().findFirst().orElseThrow();
            change(BEGIN + "set transaction snapshot '" + name + "'");
            change("table p; savepoint s; truncate p1; table p; rollback to s");

            assertThat(writer.ask("select sum(a) from p")).startsWith("3");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    t | truncate t                                    | ! 40001
                    t | drop table t cascade; create table t (a int)  | ! 40001
                    v | truncate t                                    | ! 40001
                    p | truncate p1                                   | ! 40001
                    p | drop table p1                                 | ! 40001
                    t | delete from t where a = 1                     | 2
                    t | alter table t add c int                       | ! 40001
                    t | create index on t (a)                         | 3
                    t | truncate p                                    | 3
                    """)
    void readCommitted_doesNotSeeWhatItsLockShouldHaveKeptOut(
            String table, String change, String answer) {
        reader.ask("begin; lock " + table + " in access share mode");
        change(change);

        assertThat(reader.ask("select sum(a) from " + table)).startsWith(answer);
    }

    @Test
    void readCommitted_seesTheTruncateOfATableThatItHasNotLocked() {
        reader.ask("begin; lock p in access share mode; table t");
        change("truncate t");

        assertThat(reader.ask("select count(*) from t")).startsWith("0");
    }

    @Test
    void aChildThatWasNotRead_mayBeDropped() {
        change("create table child () inherits (t)");
        reader.ask(BEGIN + "table only t");
        change("drop table child");

        assertThat(reader.ask("select sum(a) from only t")).startsWith("3");
    }

    @Test
    void theBoundOfAPartition_isShownAfterItsDetach() {
        reader.ask(BEGIN + "select");
        change("alter table p detach partition p1");

        assertThat(
                        reader.ask(
                                "select pg_get_expr(relpartbound, oid) from pg_class where relname"
                                        + " = 'p1'"))
                .startsWith("FOR VALUES IN (1)");
    }

    @Test
    void aTableThatWasReplacedBeforeItsFirstRead_isEmpty_asInPostgres() {
        reader.ask(BEGIN + "table p");
        change(REPLACE + "; insert into t values (5)");

        assertThat(reader.ask("select count(*) from t")).startsWith("0");
        assertThat(reader.ask("select count(*) from t")).startsWith("0");
    }

    @Test
    void theWorkerOfAParallelDump_copiesNoReplacedTable() {
        reader.ask(BEGIN + "lock t in access share mode");
        var name = reader.ask("select pg_export_snapshot()").lines().findFirst().orElseThrow();
        change(REPLACE);
        try (var worker = follower.connect()) {
            assertThat(worker.ask(BEGIN + "set transaction snapshot '" + name + "'"))
                    .doesNotContain("!");

            assertThat(worker.ask("table t")).startsWith("! 40001");
        }
    }
}
