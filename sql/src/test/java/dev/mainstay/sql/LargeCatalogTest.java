package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.script.Server;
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
                            + " 'asked'::regclass");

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
