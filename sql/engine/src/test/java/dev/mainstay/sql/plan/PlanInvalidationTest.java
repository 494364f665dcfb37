package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.script.Server;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A cached plan outlives the DDL that does not concern it, and no other.
class PlanInvalidationTest {

    private static final String SCHEMA =
            """
            create schema early; create role reader; create role team;
            create type mood as enum ('ok', 'sad'); create domain small as int;
            create type inside as (a int); create type outside as (i inside);
            create table t (id int primary key, v int, m mood, s small, o outside, w text);
            insert into t values (1, 10, 'ok', 1, '("(1)")', 'a'), (2, 20, 'sad', 2, null, 'B');
            create view shown as select id, v from t;
            create table p (k int) partition by list (k);
            create table p1 partition of p for values in (1); insert into p values (1);
            create function f(numeric) returns text language sql as $$ select 'numeric' $$;
            create function inner_value() returns int immutable language plpgsql as 'begin return 1; end';
            create function outer_value() returns int immutable language plpgsql as 'begin return inner_value(); end';
            create function of_t() returns bigint language plpgsql as 'begin return (select sum(v) from t); end';
            create text search configuration words (copy = simple);
            create collation sorted from "C";
            grant usage on schema early to reader;
            alter default privileges grant all on tables to reader;
            grant all on all tables in schema public to reader
            """;

    private static final List<String> STATEMENTS =
            List.of(
                    "select * from t where id = 1",
                    "select * from t order by id",
                    "select sum(v) from t where v > 5",
                    "table shown order by 1",
                    "select f(1), f(v) from t order by id",
                    "select outer_value(), of_t()",
                    "select count(*) from p",
                    "select count(*) from p where k = 2",
                    "select 'ok'::mood < 'sad', '{ok}'::mood[], (o).i from t order by id",
                    "select '(\"(1)\")'::outside",
                    "select 0::small",
                    "select v::text, w || 1 from t order by id",
                    "select to_tsvector('words', 'cats')",
                    "select min(w collate sorted) from t",
                    "select 't'::regclass::oid = 'public.t'::regclass::oid",
                    "select later.one()",
                    "insert into t (id) values (3) returning *",
                    "insert into t (id, v) values (4, 10) on conflict do nothing",
                    "update t set v = 0 where id = 1 returning *",
                    "delete from t where id = 2");

    private static final List<String> CHANGES =
            List.of(
                    "alter table t alter v set default 7",
                    "create unique index on t (v)",
                    "alter table t add check (v > 0)",
                    "create table child () inherits (t); insert into child values (1, 30)",
                    "create table refers (id int references public.t); insert into refers values"
                            + " (2)",
                    "create table p2 partition of p for values in (2); insert into p values (2)",
                    "alter table p detach partition p1",
                    "create or replace view shown as select id, -v v from t",
                    "create function f(int) returns text language sql as $$ select 'int' $$",
                    "create or replace function f(int) returns text language sql as $$ select 'new'"
                            + " $$",
                    "create or replace function inner_value() returns int immutable language"
                            + " plpgsql as 'begin return 2; end'",
                    "create function glue(text, int) returns text language sql as $$ select 'glued'"
                            + " $$; create operator || (leftarg = text, rightarg = int, function ="
                            + " glue)",
                    "create function spell(int) returns text language sql as $$ select 'spelt' $$;"
                            + " create cast (int as text) with function spell",
                    "alter type mood rename value 'ok' to 'fine'",
                    "alter type inside add attribute b int",
                    "alter domain small add check (value > 0)",
                    "alter text search configuration words alter mapping for asciiword with"
                            + " english_stem",
                    "create collation early.sorted from \"und-x-icu\"",
                    "create schema later; grant usage on schema later to reader; create function"
                            + " later.one() returns int language sql as 'select 1'",
                    "revoke usage on schema later from reader",
                    "alter table t enable row level security; create policy own on t to team using"
                            + " (id = 1)",
                    "grant team to reader",
                    "alter role reader noinherit",
                    "alter role reader bypassrls",
                    "create table early.t as select 9 id, 90 v",
                    "drop table early.t",
                    "revoke select on t from reader");

    private final MemoryServer server = new MemoryServer();
    private int fresh;

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void afterEachChange_aCachedPlanAnswersAsANewOneDoes() {
        try (var admin = server.connect();
                var user = server.connect()) {
            assertThat(admin.ask(SCHEMA)).doesNotContain("!");
            user.ask("set role reader; set search_path = early, public");
            var before = answers(user, false);
            for (var change : CHANGES) {
                assertThat(admin.ask(change)).as(change).doesNotContain("!");
                var cached = answers(user, false);
                assertThat(cached).as(change).isNotEqualTo(before).isEqualTo(answers(user, true));
                before = cached;
            }
        }
    }

    /// @param isNew whether to give the statements a text that no cache has seen
    private List<String> answers(Server.Connection user, boolean isNew) {
        return STATEMENTS.stream()
                .map(statement -> {
                    user.ask("begin");
                    var text = isNew ? "/* " + ++fresh + " */ " + statement : statement;
                    var answer = user.ask(text);
                    user.ask("rollback");
                    return answer;
                })
                .toList();
    }

    @Test
    void unrelatedDdl_leavesAPlanAlone() {
        var query =
                "select f(a.v), to_tsvector('words', a.w) from public.t a join shown b using (id)"
                    + " join p on k = a.id, t c, t d, t e where a.m = 'ok' and c.id = b.v and d.id"
                    + " = c.v and e.id = d.v and a.id < 0";
        try (var admin = server.connect();
                var user = server.connect()) {
            assertThat(admin.ask(SCHEMA)).doesNotContain("!");
            user.ask("set role reader; set search_path = early, public");
            allocated(user, query);
            admin.ask("analyze t");
            long planned = allocated(user, query);
            Stream.of(
                            "create temp table t (id int); drop table t",
                            "create database other",
                            "create schema tenant; create table tenant.t (id serial primary key)",
                            "create table other (id int); analyze other",
                            "create role tenant; grant tenant to reader; grant all on other to"
                                    + " tenant",
                            "create type tenant.mood as enum ('a'); comment on table t is 'c'",
                            "create function g() returns int language sql as 'select 1'")
                    .forEach(change -> {
                        assertThat(admin.ask(change)).doesNotContain("!");
                        assertThat(allocated(user, query)).as(change).isLessThan(planned / 4);
                    });
        }
    }

    private static long allocated(Server.Connection user, String query) {
        long before = HeapUser.allocatedByThread();
        assertThat(user.ask(query)).doesNotContain("!");
        return HeapUser.allocatedByThread() - before;
    }
}
