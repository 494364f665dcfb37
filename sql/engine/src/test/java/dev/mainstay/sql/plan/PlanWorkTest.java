package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Plans over partitions, policies and all index methods read and compare few rows, as EXPLAIN
/// ANALYZE counts them. `RandomQueriesTest` in `jepsen` searches for further cases.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanWorkTest {
    private static final int ROWS = 3000;
    private static final Pattern COUNT =
            Pattern.compile(
                    "(Scan)?[^\\n(]*\\(actual rows=(\\d+) loops=(\\d+)|Removed by [\\w ]+: (\\d+)");

    private final MemoryServer server = new MemoryServer();
    private final Server.Connection session = server.connect();

    @BeforeAll
    void fill() {
        ask(
                """
                create table t (tenant int, id int, ref int, body text, tags int[], doc jsonb,
                    span int4range, primary key (tenant, id));
                insert into t select i % 10, i, i, 'the w' || i % 1000, array[0, i],
                    jsonb_build_object('kind', 'a', 'key', i), int4range(i, i + 2)
                    from generate_series(1, 3000) i;
                create index on t (ref) include (body);
                create index on t using gin (to_tsvector('simple', body));
                create index on t using gin (tags);
                create index on t using gin (doc);
                create index on t using gist (span);
                create table p (k int, tenant int) partition by range (k);
                create table rest partition of p default;
                do $$ begin for i in 0..19 loop execute format(
                    'create table p%s partition of p for values from (%s) to (%s)',
                    i, i * 300, i * 300 + 300); end loop; end $$;
                insert into p select id * 2, tenant from t;
                create role tenant;
                grant select on t, p to tenant
                """);
        ask("analyze t, p");
    }

    @AfterAll
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        var answer = session.ask(sql);
        assertThat(answer).as(sql).doesNotContainPattern("(?m)^! ");
        return answer;
    }

    private String assertWork(long most, String sql) {
        var plan = ask("explain (analyze, costs off, timing off) " + sql);
        assertThat(work(plan)).as(plan).isBetween(1L, most);
        return plan;
    }

    /// Counts the rows that the scans return and the filters remove, and one for each scan that
    /// starts.
    static long work(String plan) {
        long work = 0;
        long loops = 0;
        for (var line : plan.lines().toList()) {
            var count = COUNT.matcher(line);
            if (count.find()) {
                boolean isRemoved = count.group(3) == null;
                loops = isRemoved ? loops : Long.parseLong(count.group(3));
                work +=
                        isRemoved
                                ? loops * Long.parseLong(count.group(4))
                                : line.contains("Scan")
                                        ? loops * (1 + Long.parseLong(count.group(2)))
                                        : 0;
            }
        }
        return work;
    }

    private void underPolicy(String table, String condition, Runnable check) {
        ask(
                "begin; alter table %1$s enable row level security; create policy own on %1$s using (%2$s)"
                        .formatted(table, condition));
        try {
            ask("set local role tenant; set local app.tenant = 7");
            check.run();
        } finally {
            ask("rollback");
        }
    }

    @Test
    void explain_showsTheRemovedRowsBelowTheirFilter() {
        assertThat(assertWork(ROWS + 1, "select from t where ref + 0 = 1"))
                .containsPattern("Filter: .*\\n +Rows Removed by Filter: 2999");
        assertThat(ask("explain (analyze, format yaml) select from t where ref + 0 > 0"))
                .contains("Rows Removed by Filter: 0");
        assertThat(
                        assertWork(
                                30,
                                "select from generate_series(1, 3) a full join generate_series(1,"
                                        + " 3) b on a < b"))
                .contains("Rows Removed by Join Filter: 6");
    }

    @Test
    void antiJoinsAndSemiJoins_readEachSideOnce() {
        assertWork(
                3 * ROWS, "select count(*) from t where not exists (select from p where k = id)");
        assertWork(
                3 * ROWS,
                "select count(*) from t where id + 0 = ref and id in (select k from p where k % 2 ="
                        + " 0)");
    }

    @Test
    void hashJoin_withoutALeftRow_buildsNoTable() {
        assertWork(ROWS + 1, "select p.k from t left join p on p.k + 0 = t.id where t.id + 0 < 0");
    }

    @Test
    void limit_overPartitions_opensAndLocksOnlyWhatItReads() {
        ask("create index on p (k)");
        try {
            ask("begin");
            assertWork(15, "select * from p order by k desc limit 10");
            assertThat(
                            ask(
                                    "select count(*) from pg_locks where relation::regclass::text ~"
                                            + " '^p[0-9]+$'"))
                    .startsWith("1\n");
            assertThat(ask("select k from p where k > 5995 order by k"))
                    .startsWith("5996\n5998\n6000\n");
            assertThat(ask("select k from p order by k desc limit 2")).startsWith("6000\n5998\n");
        } finally {
            ask("rollback");
            ask("drop index p_k_idx");
        }
    }

    @Test
    void searchUnderLimit_takesItsIndexOnlyForARareValue() {
        for (var condition :
                new String[] {
                    "to_tsvector('simple', body) @@ to_tsquery('w77')",
                    "to_tsvector('simple', body) @@ to_tsquery('the & w77')",
                    "to_tsvector('simple', body) @@ to_tsquery('the')",
                    "tags @> '{77}'",
                    "tags @> '{0}'",
                    "doc @> jsonb_build_object('key', 77)",
                    "doc ? 'kind'",
                    "span @> 77",
                    "span && '[1,9000)'",
                    "body like '%the%'"
                }) {
            assertWork(15, "select * from t where " + condition + " order by ref desc limit 10");
        }
    }

    @Test
    void preparedSearch_isPlannedForItsWord() {
        ask(
                "prepare search (text) as select * from t where to_tsvector('simple', body) @@"
                        + " to_tsquery($1) order by ref desc limit 10");
        assertWork(15, "execute search('the')");
        assertWork(15, "execute search('w77')");
    }

    @Test
    void policyWithExists_isHashedOnlyForManyRows() {
        underPolicy(
                "p",
                "exists (select from t where ref = k and tenant = (select"
                        + " current_setting('app.tenant')::int))",
                () -> {
                    assertWork(2 * ROWS, "select count(*) from p");
                    assertThat(assertWork(200, "select * from p where k = 14"))
                            .containsPattern(
                                    "t_pkey.*never executed|Seq Scan on t.*never executed");
                });
    }

    @Test
    void valueOfAPolicy_filtersTheJoinedTable() {
        underPolicy(
                "p",
                "tenant = current_setting('app.tenant')::int",
                () ->
                        assertWork(
                                ROWS + 400,
                                "select count(*) from p join t on t.tenant = p.tenant and t.id * 2"
                                        + " = p.k"));
    }

    @Test
    void leadingColumnWithFewValues_isSkipped() {
        assertThat(assertWork(2, "select * from t where id = 77")).contains("skip scan");
        assertWork(10, "select * from unnest(array[5, 6]) k join t on id = k");
    }

    @Test
    void includedColumns_areReadWithoutTheRows() {
        assertThat(assertWork(10, "select body from t where ref < 5")).contains("Index Only Scan");
    }
}
