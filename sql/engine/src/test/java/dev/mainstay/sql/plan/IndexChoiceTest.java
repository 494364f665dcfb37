package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Everyday statements must find their index in an analyzed table. The scripts `index-bounds` and
/// `inlining` check the rows that such plans return.
class IndexChoiceTest {
    private static final MemoryServer SERVER = new MemoryServer();
    private static final Server.Connection SESSION = SERVER.connect();

    @BeforeAll
    static void fill() {
        ask(
"""
create type state as enum ('new', 'open', 'done');
create table t (id int primary key, a smallint, b int, at timestamp, day date, f real,
    s varchar(20), state state, gone int, ip inet, kind text);
insert into t select i, i % 40, i, localtimestamp - i * interval '1 hour', current_date - i, i,
    's' || i, case when i < 4 then 'new' else 'done' end::state, nullif(i / 1995, 0),
    '10.0.0.0'::inet + i, case when i > 5 then 'usual' else 'rare' end
    from generate_series(1, 2000) i;
create function loud(text) returns text immutable return upper($1);
create function is_one(a int, b bigint) returns bool language sql as 'select a = b';
create function later(n int) returns table (id bigint, s text) stable language sql
    as 'select id, s from t where id > n';
create index on t (a, b desc); create index on t (at); create index on t (day);
create index on t (f); create index on t (s); create index t_loud_idx on t (loud(s));
create index on t (gone); create index on t (ip); create index on t (kind);
create index unfinished on t (b) where state <> 'done';
create index on t ((b / 40)); create index on t (int4send(b));
analyze t

""");
    }

    @AfterAll
    static void close() {
        SESSION.close();
        SERVER.close();
    }

    private static String ask(String sql) {
        var answer = SESSION.ask(sql);
        assertThat(answer).as(sql).doesNotContainPattern("(?m)^! ");
        return answer;
    }

    private static String plan(String sql) {
        return ask("explain (costs off) " + sql);
    }

    private static void assertBounded(String... conditions) {
        for (var condition : conditions) {
            assertThat(plan("select * from t where " + condition))
                    .as(condition)
                    .contains("Index Cond")
                    .doesNotContain("Seq Scan");
        }
    }

    private static String executed(String types, String sql, String arguments) {
        ask("deallocate all; prepare q(%s) as %s".formatted(types, sql));
        return plan("execute q(" + arguments + ")");
    }

    @Test
    void valuesOfOtherTypes_boundAnIndex() {
        assertBounded(
                "id between 5::int8 and 9::int8",
                "id > 9999999999",
                "id::int8 = 5",
                "id = any ('{1,2}'::int8[])",
                "f < 2.5::float8",
                "s = 's5'::name",
                "day > localtimestamp - interval '2 days'",
                "at > current_date");
    }

    @Test
    void stableExpressionsAndSubqueries_boundAnIndex() {
        assertBounded(
                "at > now() - interval '1 day'",
                "day > now() - interval '2 days'",
                "at > (select max(at) - interval '1 day' from t)",
                "id = any (array(select 1))");
        assertThat(plan("select * from t where at < now()")).contains("Seq Scan");
    }

    @Test
    void nullTestsPatternsAndNetworks_boundAnIndex() {
        assertBounded(
                "gone is not null",
                "(s, b) is null",
                "s ~ '^s77'",
                "s ^@ 's77'",
                "starts_with(s, 's77')",
                "s similar to 's77%'",
                "int4send(b) like '\\x000007'::bytea || '%'",
                "s like current_user || '%'",
                "ip << '10.0.1.0/30'",
                "kind in ('rare', 'other')",
                "not (id <> all ('{1,2}'))");
    }

    @Test
    void severalColumns_boundOneScan() {
        assertThat(plan("select * from t where a in (1, 2) and b in (41, 42) order by a, b desc"))
                .containsPattern("Index Cond: .*a = ANY.*b = ANY")
                .doesNotContain("Sort");
        assertBounded(
                "(at, id) > (localtimestamp - interval '5 hours', 3)",
                "(kind = 'usual' and (id = 5 or f = 7)) or s = 's9'");
    }

    @Test
    void partialIndex_servesWhatImpliesItsPredicate() {
        for (var condition :
                new String[] {
                    "state = 'new'", "state in ('new', 'open')", "state < 'done' or id = 7"
                }) {
            assertThat(plan("select * from t where " + condition))
                    .as(condition)
                    .contains("using unfinished");
        }
        assertThat(plan("select * from t where state > 'new'")).doesNotContain("unfinished");
    }

    @Test
    void condition_reachesTheOperandsOfIntersect() {
        assertThat(
                        plan(
                                "select * from (select id from t intersect select a from t) x where"
                                        + " id = 5"))
                .doesNotContain("Seq Scan");
    }

    @Test
    void orInAJoin_usesIndexes() {
        assertThat(
                        plan(
                                "select * from t x join t y on y.id = x.b or y.gone = x.b where x.s"
                                        + " = 's5'"))
                .doesNotContain("Seq Scan");
        assertThat(
                        plan(
                                "select * from t x join t y on y.id = x.b where (x.id = 1 and y.a ="
                                        + " 1) or (x.id = 2 and y.a = 2)"))
                .doesNotContain("Seq Scan");
    }

    @Test
    void subqueriesWithoutAnIndex_areHashed() {
        assertThat(plan("select * from t where b::numeric not in (select id from t)"))
                .contains("hashed SubPlan");
        assertThat(plan("select * from t where s not in (select s from t)"))
                .contains("hashed SubPlan");
        assertThat(
                        plan(
                                "select * from t x where id = 1 or exists (select from t where b +"
                                        + " 1 = x.b)"))
                .contains("hashed SubPlan");
        assertThat(plan("select * from t x where a = 1 or exists (select from t where id = x.b)"))
                .contains("alternatives: SubPlan 1 or hashed SubPlan 2");
    }

    @Test
    void sqlFunctions_areInlined() {
        assertBounded("is_one(id, 5)", "loud(s) = 'S5'", "upper(s) = 'S5'");
        assertThat(plan("select * from later(3) where s = 's5'")).contains("using t_s_idx");
    }

    @Test
    void parameterValues_getAPlanOfTheirOwn_whereTheyMatter() {
        assertThat(executed("int", "select * from t where $1 is null or id = $1", "5"))
                .contains("Index Cond: (id = 5)");
        assertThat(executed("text", "select * from t where kind = $1", "'rare'"))
                .contains("using t_kind_idx");
        assertThat(plan("execute q('usual')")).contains("Seq Scan");
        assertThat(executed("state", "select * from t where state = $1", "'new'"))
                .contains("using unfinished");
        assertThat(ask("select generic_plans, custom_plans from pg_prepared_statements"))
                .startsWith("0|1\n");
    }

    @Test
    void simpleStatements_keepTheGenericPlan() {
        assertThat(executed("int8", "update t set b = 1 where id = $1", "5")).contains("(id = $1)");
        assertThat(
                        executed(
                                "int8, int8",
                                "select sum(b) from t where id between $1 and $2",
                                "5, 9"))
                .contains("(id >= $1)");
        assertThat(
                        executed(
                                "int, int",
                                "select * from t where id > $1 order by id limit $2",
                                "5, 9"))
                .contains("(id > $1)");
    }

    @Test
    void planCacheMode_overridesTheChoice() {
        ask("set plan_cache_mode = force_generic_plan");
        var generic = executed("int", "select * from t where $1 is null or id = $1", "5");
        ask("set plan_cache_mode = force_custom_plan");
        var custom = executed("int", "select * from t where id < $1", "5");
        ask("reset plan_cache_mode");
        assertThat(generic).contains("Seq Scan");
        assertThat(custom).contains("(id < 5)");
    }

    @Test
    void rows_areNotFetched_ifTheEntriesHoldAllNeededColumns() {
        assertThat(plan("select id, b from t where a = 3")).contains("Index Only Scan");
        assertThat(plan("select count(*) from t where f < 9")).contains("Index Only Scan");
        assertThat(plan("select f from t where f < 9")).doesNotContain("Only");
        assertThat(plan("select id from t where a = 3 for update")).doesNotContain("Only");
    }

    @Test
    void entries_areFiltered_beforeTheirRowsAreFetched() {
        assertThat(plan("select * from t where a < 3 and b <> 5 and 1 / b = 0"))
                .contains("Index Filter: (b <> 5)", " Filter: ((1 / b) = 0)");
    }

    @Test
    void secondIndex_savesMostFetches() {
        var sql = "select * from t where a in (3, 4) and b / 40 in (7, 8)";
        assertThat(ask("explain (analyze) " + sql)).contains("Bitmap Cond", "rows=4 loops=1");
    }

    @Test
    void indexedExpressionsAndPatterns_haveStatistics() {
        assertThat(plan("select * from t where loud(s) > 'S998' order by id limit 1"))
                .contains("t_loud_idx");
        assertThat(plan("select * from t where loud(s) like 'S1999%' order by id limit 1"))
                .contains("t_loud_idx");
        assertThat(plan("select * from t where s like 's%'")).contains("Seq Scan");
        assertThat(ask("select n_distinct from pg_stats where tablename = 't_expr_idx'"))
                .startsWith("51\n");
    }

    @Test
    void valuesInTexts_areEstimated() {
        assertThat(
                        plan(
                                "select * from t where at > '2999-01-01'::text::timestamp order by"
                                        + " id limit 1"))
                .contains("t_at_idx");
        assertThat(
                        ask(
                                "explain select * from t where state in ('new'::text::state,"
                                        + " 'open'::text::state)"))
                .contains("rows=3 ");
    }

    @Test
    void nextPage_boundsAnIndex_howeverItIsWritten() {
        assertThat(plan("select * from t where (a, b) = (select 1, 41)"))
                .contains("Index Cond: ((a = ");
        assertThat(
                        plan(
                                "select * from t where day > '2000-01-01' or (day = '2000-01-01'"
                                        + " and id > 5) order by day, id limit 1"))
                .contains("Index Cond: (day >= ");
    }

    @Test
    void repeatedLookups_areMemoized_unlessTheyAreVolatile() {
        var sql = "select x.* from t, lateral (select sum(%s) from t u where u.a = t.a) x";
        assertThat(ask("explain (analyze, timing off) " + sql.formatted("b")))
                .contains("Memoize", "rows=50 loops=40");
        assertThat(plan(sql.formatted("random()"))).doesNotContain("Memoize");
    }

    @Test
    void userDefinedFunction_isTheLastCondition() {
        ask("create function slow(int) returns bool language plpgsql as 'begin return true; end'");
        assertThat(plan("select * from t where slow(b) and b + 1 = 2"))
                .contains("= 2) AND slow(b)");
    }

    @Test
    void varcharColumnsAndDomains_areTreatedLikeTheirBaseTypes() {
        assertThat(ask("select n_distinct from pg_stats where tablename = 't' and attname = 's'"))
                .startsWith("-1\n");
        ask("create domain amount as int; create table d (v amount primary key)");
        assertThat(plan("select max(v) from d")).contains("Index Scan Backward");
    }

    @Test
    void existsComparedWithABoolean_becomesAJoin() {
        var exists = "exists (select from t u where u.b = t.id and u.id = 5)";
        for (var form : List.of("(%s) = true", "(%s) is true", "not (not %s)", "(%s) = false")) {
            assertThat(plan("select * from t where " + form.formatted(exists)))
                    .as(form)
                    .doesNotContain("SubPlan");
        }
    }

    @Test
    void batchesByCtid_readOnlyTheirRows() {
        var batch = "select ctid from t where a = 5 limit 10";
        for (var form : List.of("in (%s)", "= any (array(%s))")) {
            assertThat(plan("delete from t where ctid " + form.formatted(batch)))
                    .as(form)
                    .contains("Tid Scan on t")
                    .doesNotContain("Seq Scan on t\n");
        }
    }
}
