package dev.mainstay.sql.execute.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.StatementMemory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries whose rows do not fit into `work_mem`.
class LargeQueriesTest {

    private static final StatementMemory ROOMY = new StatementMemory(1 << 28, 1 << 29);
    private static final StatementMemory TIGHT = new StatementMemory(1 << 16, 1 << 26);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select sum(r * x % 7) from (select x, row_number() over (order by x % 100, x desc)"
                        + " as r from generate_series(1, 9000) x) s",
                "select count(*), count(a.x), sum(b.x) from generate_series(1, 9000) a(x)"
                        + " full join generate_series(5000, 14000) b(x) on a.x = b.x",
                "select count(*) from generate_series(1, 9000) x where not exists (select from"
                        + " generate_series(5, 20000, 5) y where x = y)",
                "select count(*), sum(c), max(k) from (select x % 6000 as k, count(*) as c,"
                        + " max(x::text) from generate_series(1, 20000) x group by 1) s",
                "select count(*), sum(a[1]) from (select x % 600 as k, array_agg(x order by x desc)"
                        + " as a from generate_series(1, 9000) x group by 1) s",
                "select count(*), sum(x) from (select x % 7000 from generate_series(1, 20000) x"
                        + " except select x from generate_series(6000, 10000) x) s(x)",
                "select count(*), sum(x) from (select x % 7000 from generate_series(1, 20000) x"
                        + " intersect all select x % 5000 from generate_series(1, 9999) x) s(x)",
                "with c as materialized (select x, x::numeric n from generate_series(1, 9000) x)"
                        + " select count(*), sum(a.n) from c a join c b on a.x = b.x + 1",
                "select sum(s) from (select sum(x) over (order by x rows between 500 preceding and"
                        + " 500 following) as s from generate_series(1, 9000) x) q"
            })
    void rows_areTheSame_whenFilesAreNeeded(String sql) {
        var expected = Statement.of(sql, new SampleEnv()).run(ROOMY);

        assertThat(Statement.of(sql, new SampleEnv()).run(TIGHT)).isEqualTo(expected);
    }

    @Test
    void statement_fails_whenItNeedsMoreThanItMayTake() {
        var statement =
                Statement.of(
                        "select array_agg(x) from generate_series(1, 100000) x group by x % 2",
                        new SampleEnv());

        assertThatThrownBy(() -> statement.run(new StatementMemory(1 << 16, 1 << 17)))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.OUT_OF_MEMORY));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) from generate_series(1, 1000000000000) x",
                "select x from generate_series(1, 1000000000000) x order by x desc limit 1",
                "select x from generate_series(1, 1000000000000) x where x < 0",
                "select 1 from generate_series(1, 1000000) x, generate_series(1, 1000000) y"
                        + " where x + y < 0",
                "select generate_series(1, 1000000000000)",
                "with recursive t(n) as (select 1 union all select 1 from t) select n from t"
                        + " where n > 1"
            })
    void statement_ends_soonAfterItIsCancelled(String sql) {
        var env = new SampleEnv();
        var statement = Statement.of(sql, env);
        env.cancelAfter(20);

        assertThatThrownBy(() -> statement.run(TIGHT))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.QUERY_CANCELED));
    }
}
