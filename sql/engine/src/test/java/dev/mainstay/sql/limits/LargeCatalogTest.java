package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.script.Server;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// DDL, and the questions that a migration asks after it, do the same work beside few and many
/// tables. Work is counted as the bytes that the session allocates. `-Dtables=40000` tries a larger
/// catalog.
class LargeCatalogTest {

    private static final int TABLES = Integer.getInteger("tables", 500);

    private static final List<String> WORK =
            List.of(
                    "create temp table scratch (id serial primary key, v text check (v > ''))",
                    "create table t (id int generated always as identity primary key, p int"
                            + " references small)",
                    "create view v as select id from t; comment on table t is 'c'",
                    "alter table t add w int default 1; alter table t rename p to q",
                    "create index on t (w); alter table t alter w type bigint; analyze t",
                    "insert into t (w) values (2); truncate t restart identity",
                    "create schema s; create type s.e as enum ('a'); alter table t set schema s",
                    "alter type s.e rename to f; alter schema s rename to z; grant select on all"
                            + " tables in schema z to public",
                    "drop table scratch; drop schema z cascade");

    private static final List<String> QUESTIONS =
            List.of(
                    "select column_name, udt_name, column_default, identity_start from"
                        + " information_schema.columns where table_name = 'asked' and table_schema"
                        + " = 'public'",
                    "select constraint_name from information_schema.table_constraints where"
                            + " table_name = 'asked' and table_schema = 'public'",
                    "select column_name from information_schema.key_column_usage where table_name ="
                            + " 'asked'",
                    "select 1 from information_schema.sequences where sequence_name ="
                            + " 'asked_b_seq'",
                    "select indexdef from pg_indexes where tablename = 'asked'",
                    "select objid from pg_depend where refobjid = 'asked'::regclass",
                    "select col_description(attrelid, attnum) from pg_attribute where attrelid ="
                            + " 'asked'::regclass",
                    "select table_name from information_schema.tables where table_schema ="
                            + " 'tenant'",
                    "select column_name from information_schema.columns where table_schema ="
                            + " 'tenant'",
                    "select oid from pg_type where typname = 'asked'",
                    "select attname from pg_stats where tablename = 'own' and schemaname ="
                            + " 'tenant'");

    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void ddl_andTheNextStatementOfAnotherSession_doNotGrowWithTheCatalog() {
        try (var admin = server.connect();
                var other = server.connect()) {
            admin.ask("create table small (id int primary key)");
            admin.ask(
                    "create table asked (id int generated always as identity primary key, b serial,"
                        + " c int references small, d text, e date, f bool, g int, h int, i int, j"
                        + " int)");
            admin.ask(
                    "create schema tenant; create table tenant.own as select 1 id; analyze"
                            + " tenant.own");
            long few = leastAllocated(admin, other);
            var besideFew = QUESTIONS.stream().map(each -> afterDdl(admin, each)).toList();
            for (int i = 0; i < TABLES; i += 100) {
                assertThat(
                                admin.ask(
                                        "do $$ begin for i in %d..%d loop execute 'create table x' || i || ' (id serial primary key)'; end loop; end $$"
                                                .formatted(i, i + 99)))
                        .isEqualTo("DO\n");
            }
            long many = leastAllocated(admin, other);
            assertThat(many).isLessThan(2 * few);
            for (int i = 0; i < QUESTIONS.size(); i++) {
                assertThat(afterDdl(admin, QUESTIONS.get(i)))
                        .as(QUESTIONS.get(i))
                        .isLessThan(besideFew.get(i) * 3 / 2);
            }
        }
    }

    @Test
    void aFullScan_computesOnlyTheRowsThatDdlHasChanged() {
        var scan =
                "select count(*), sum(relnatts), count(relacl), sum(reltuples) from pg_class where"
                        + " relname like 'x%'";
        try (var admin = server.connect()) {
            admin.ask(
                    "do $$ begin for i in 1..300 loop execute 'create table x' || i || ' (id int)';"
                            + " end loop; end $$");
            long before = HeapUser.allocatedByThread();
            assertThat(admin.ask(scan)).startsWith("300|300|0|-300\n");
            long all = HeapUser.allocatedByThread() - before;
            var steps =
                    List.of(
                            List.of("alter table x7 add v int", "300|301|0|-300"),
                            List.of("grant select on x100 to public", "300|301|1|-300"),
                            List.of("analyze x200", "300|301|1|-299"),
                            List.of("begin; drop table x1", "299|300|1|-298"),
                            List.of("rollback", "300|301|1|-299"),
                            List.of("create temp table scratch ()", "300|301|1|-299"));
            for (var step : steps) {
                admin.ask(step.getFirst());
                before = HeapUser.allocatedByThread();
                assertThat(admin.ask(scan)).startsWith(step.getLast() + "\n");
                assertThat(HeapUser.allocatedByThread() - before)
                        .as(step.getFirst())
                        .isLessThan(all / 4);
            }
        }
    }

    @Test
    void aMemberOfManyRoles_isCheckedLikeAnyOtherRole() {
        var checks =
                "select count(*) from pg_class where has_table_privilege(oid, 'insert') or"
                        + " pg_has_role(relowner, 'member')";
        try (var admin = server.connect()) {
            admin.ask("create role many; create role few");
            admin.ask(
                    "do $$ begin for i in 1..300 loop execute 'create role r' || i || ' role many';"
                            + " end loop; end $$");
            var allocated = new ArrayList<Long>();
            for (var role : List.of("few", "many")) {
                admin.ask("set role " + role + "; " + checks);
                admin.ask("create temp table " + role + " ()");
                long before = HeapUser.allocatedByThread();
                assertThat(admin.ask(checks)).doesNotContain("!");
                allocated.add(HeapUser.allocatedByThread() - before);
            }
            assertThat(allocated.getLast()).isLessThan(allocated.getFirst() * 3 / 2);
        }
    }

    /// Returns what a question allocates in a new state of the catalog, once its classes are
    /// loaded.
    private static long afterDdl(Server.Connection admin, String question) {
        admin.ask(question);
        admin.ask("comment on column asked.b is 'changed'");
        long before = HeapUser.allocatedByThread();
        assertThat(admin.ask(question)).doesNotContain("!", "SELECT 0");
        return HeapUser.allocatedByThread() - before;
    }

    /// The first run also loads classes and fills caches.
    private static long leastAllocated(Server.Connection admin, Server.Connection other) {
        long first = allocated(admin, other);
        return Math.min(first, allocated(admin, other));
    }

    private static long allocated(Server.Connection admin, Server.Connection other) {
        long before = HeapUser.allocatedByThread();
        for (var statement : WORK) {
            other.ask("begin isolation level repeatable read; select 1 from pg_am");
            assertThat(admin.ask(statement)).doesNotContain("!");
            assertThat(other.ask("table small; commit; table small")).doesNotContain("!");
        }
        return HeapUser.allocatedByThread() - before;
    }
}
