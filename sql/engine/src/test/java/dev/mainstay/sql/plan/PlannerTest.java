package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.plan.tree.Plan;
import org.junit.jupiter.api.Test;

/// Statements and their plans, as EXPLAIN (COSTS OFF) shows them.
class PlannerTest {

    private static void check(String sql, String plan) {
        assertThat(Planned.SAMPLE.explain(sql)).isEqualTo(plan.strip());
    }

    @Test
    void primaryKey_isLookedUp() {
        check(
                "SELECT name FROM customer WHERE id = $1 AND balance > 0",
                """
                Index Scan using customer_pkey on customer
                  Index Cond: (id = $1)
                  Filter: (balance > (0)::numeric)
                """);
        check(
                "UPDATE customer SET balance = balance + 1 WHERE id = 5",
                """
                Update on customer
                  ->  Index Scan using customer_pkey on customer
                        Index Cond: (id = 5)
                """);
    }

    @Test
    void index_isUsed_whereConditionsBoundItsFirstColumns() {
        check(
                "SELECT * FROM customer WHERE id IN (1, 2)",
                """
                Index Scan using customer_pkey on customer
                  Index Cond: (id = ANY (ARRAY[(1)::bigint, (2)::bigint]))
                """);
        check(
                "SELECT * FROM customer WHERE email LIKE 'ab%'",
                """
                Index Scan using customer_email_key on customer
                  Index Cond: ((email >= 'ab'::text) AND (email < 'ac'::text))
                  Filter: (email ~~ 'ab%'::text)
                """);
        check(
                "SELECT * FROM customer WHERE email LIKE '%ab'",
                """
                Seq Scan on customer
                  Filter: (email ~~ '%ab'::text)
                """);
    }

    @Test
    void integerColumn_isFoundByWiderValues() {
        check(
                "SELECT id FROM orders WHERE id = $1::bigint",
                """
                Index Scan using orders_pkey on orders
                  Index Cond: (id = $1)
                """);
    }

    @Test
    void partialIndex_isUsed_onlyWhereItsPredicateFollows() {
        check(
                "SELECT id FROM orders WHERE at = '2024-01-01' AND total < 3",
                """
                Seq Scan on orders
                  Filter: ((total < (3)::numeric) AND (at = '2024-01-01'::date))
                """);
        var current = new Planned(SampleCatalog.with(SampleCatalog.orders(true)), Statistics.NONE);
        assertThat(
                        current.explain(
                                "SELECT id FROM orders WHERE at = '2024-01-01' AND total >"
                                        + " 0::numeric"))
                .isEqualToIgnoringNewLines(
                        """
                        Index Only Scan using orders_at_idx on orders
                          Index Cond: (at = '2024-01-01'::date)
                        """);
    }

    @Test
    void partialIndex_ofAnOlderFormat_isCheckedAgainstTheRows() {
        check(
                "SELECT id FROM orders WHERE at = '2024-01-01' AND total > 0::numeric",
                """
                Index Scan using orders_at_idx on orders
                  Index Cond: (at = '2024-01-01'::date)
                  Filter: ((total > (0)::numeric) AND (at = '2024-01-01'::date))
                """);
    }

    @Test
    void order_comesFromAnIndex_inEitherDirection() {
        check(
                "SELECT * FROM orders ORDER BY id DESC LIMIT 5",
                """
                Limit
                  ->  Index Scan Backward using orders_pkey on orders
                """);
        check(
                "SELECT * FROM orders WHERE customer_id = 1 ORDER BY customer_id, id",
                """
                Index Scan using orders_customer_id_idx on orders
                  Index Cond: (customer_id = 1)
                """);
    }

    @Test
    void constant_spreadsOverEqualColumns_alsoBelowOuterJoins() {
        check(
                "SELECT c.name, o.total FROM customer c JOIN orders o ON o.customer_id = c.id"
                        + " WHERE c.id = 7",
                """
                Nested Loop
                  ->  Index Scan using customer_pkey on customer c
                        Index Cond: (id = 7)
                  ->  Index Scan using orders_customer_id_idx on orders o
                        Index Cond: (customer_id = 7)
                """);
        check(
                "SELECT * FROM customer c LEFT JOIN (SELECT customer_id, sum(total) FROM orders"
                        + " GROUP BY 1) o ON o.customer_id = c.id WHERE c.id = 5",
                """
                Nested Loop Left Join
                  Join Filter: (orders.customer_id = c.id)
                  ->  Index Scan using customer_pkey on customer c
                        Index Cond: (id = 5)
                  ->  GroupAggregate
                        Group Key: orders.customer_id
                        ->  Index Scan using orders_customer_id_idx on orders
                              Index Cond: (customer_id = 5)
                """);
    }

    @Test
    void leftJoin_becomesInnerOrAnti_byWhatWhereDemands() {
        check(
                "SELECT c.id FROM customer c LEFT JOIN orders o ON o.customer_id = c.id WHERE"
                        + " o.total > 5",
                """
                Hash Join
                  Hash Cond: (c.id = o.customer_id)
                  ->  Seq Scan on customer c
                  ->  Hash
                        ->  Seq Scan on orders o
                              Filter: (o.total > (5)::numeric)
                """);
        check(
                "SELECT c.id FROM customer c LEFT JOIN orders o ON o.customer_id = c.id WHERE"
                        + " o.id IS NULL",
                """
                Merge Anti Join
                  Merge Cond: (c.id = o.customer_id)
                  ->  Index Scan using customer_pkey on customer c
                  ->  Index Only Scan using orders_customer_id_idx on orders o
                """);
        check(
                "SELECT c.id FROM customer c LEFT JOIN orders o ON o.customer_id = c.id WHERE"
                        + " coalesce(o.total, 0) = 0",
                """
                Hash Right Join
                  Hash Cond: (o.customer_id = c.id)
                  Filter: (COALESCE(o.total, (0)::numeric) = (0)::numeric)
                  ->  Seq Scan on orders o
                  ->  Hash
                        ->  Seq Scan on customer c
                """);
    }

    @Test
    void existsAndIn_becomeJoins_butNotIn_doesNot() {
        check(
                "SELECT id FROM customer c WHERE NOT EXISTS (SELECT FROM orders WHERE customer_id"
                        + " = c.id)",
                """
                Merge Anti Join
                  Merge Cond: (c.id = orders.customer_id)
                  ->  Index Scan using customer_pkey on customer c
                  ->  Index Only Scan using orders_customer_id_idx on orders
                """);
        check(
                "SELECT id FROM customer WHERE id IN (SELECT customer_id FROM orders WHERE id = 3)",
                """
                Nested Loop
                  ->  Index Scan using orders_pkey on orders
                        Index Cond: (id = 3)
                  ->  Index Scan using customer_pkey on customer
                        Index Cond: (id = orders.customer_id)
                """);
        check(
                "SELECT id FROM customer WHERE id NOT IN (SELECT customer_id FROM orders)",
                """
                Seq Scan on customer
                  Filter: (NOT (hashed SubPlan 1))
                  SubPlan 1
                    ->  Seq Scan on orders
                """);
    }

    @Test
    void view_isMergedIntoTheQuery() {
        check(
                "SELECT name FROM v_orders WHERE id = 3",
                """
                Nested Loop
                  ->  Index Scan using orders_pkey on orders o
                        Index Cond: (id = 3)
                  ->  Index Scan using customer_pkey on customer c
                        Index Cond: (id = o.customer_id)
                """);
    }

    @Test
    void condition_movesIntoASubquery_unlessItChangesTheResult() {
        check(
                "SELECT * FROM (SELECT customer_id FROM orders UNION ALL SELECT a FROM t) s WHERE"
                        + " customer_id = 5",
                """
                Append
                  ->  Index Only Scan using orders_customer_id_idx on orders
                        Index Cond: (customer_id = 5)
                  ->  Seq Scan on t
                        Filter: ((t.a)::bigint = 5)
                """);
        check(
                "SELECT * FROM (SELECT b, rank() OVER (PARTITION BY b ORDER BY a) r FROM t) s"
                        + " WHERE r = 1 AND b = 'x'",
                """
                Subquery Scan
                  Filter: ((rank() OVER (?)) = 1)
                  ->  WindowAgg
                        Run Condition: (rank() OVER (?) <= 1)
                        ->  Sort
                              Sort Key: a
                              ->  Seq Scan on t
                                    Filter: (b = 'x'::text)
                """);
        check(
                "SELECT * FROM (SELECT a FROM t LIMIT 5) s WHERE a = 1",
                """
                Subquery Scan
                  Filter: (a = 1)
                  ->  Limit
                        ->  Seq Scan on t
                """);
    }

    @Test
    void commonTable_isInlined_whenReadOnce() {
        check("WITH x AS (SELECT a FROM t) SELECT * FROM x", "Seq Scan on t");
        check(
                "WITH x AS MATERIALIZED (SELECT a FROM t) SELECT * FROM x",
                """
                CTE Scan on x
                  CTE x
                    ->  Seq Scan on t
                """);
    }

    @Test
    void setReturningFunctions_runAfterTheSort() {
        check(
                "SELECT generate_series(1, a), a FROM t ORDER BY a",
                """
                ProjectSet
                  ->  Sort
                        Sort Key: a
                        ->  Seq Scan on t
                """);
    }

    @Test
    void branchesOfAnOr_useAnIndexEach_orNone() {
        check(
                "SELECT id FROM orders WHERE id = 3 OR customer_id = 4",
                """
                Append
                  ->  Index Scan using orders_pkey on orders
                        Index Cond: (id = 3)
                  ->  Index Only Scan using orders_customer_id_idx on orders
                        Index Cond: (customer_id = 4)
                        Filter: ((orders.id = 3) IS NOT TRUE)
                """);
        check(
                "SELECT id FROM orders WHERE id = 3 OR f8 = 4",
                """
                Seq Scan on orders
                  Filter: ((id = 3) OR (f8 = (4)::double precision))
                """);
    }

    @Test
    void greatestValue_isTheLastOfAnIndex() {
        check(
                "SELECT max(id) FROM orders",
                """
                Result
                  InitPlan 1 (returns $0)
                    ->  Limit
                          ->  Index Scan Backward using orders_pkey on orders
                                Index Cond: (id IS NOT NULL)
                """);
    }

    @Test
    void leftJoin_thatNobodyLooksAt_isDropped_ifItCannotMultiplyRows() {
        check(
                "SELECT o.id FROM orders o LEFT JOIN customer c ON c.id = o.customer_id",
                "Seq Scan on orders o");
        check(
                "SELECT c.id FROM customer c LEFT JOIN orders o ON c.id = o.customer_id",
                """
                Merge Left Join
                  Merge Cond: (c.id = o.customer_id)
                  ->  Index Scan using customer_pkey on customer c
                  ->  Index Only Scan using orders_customer_id_idx on orders o
                """);
    }

    @Test
    void systemCatalog_isAskedByKeys() {
        var plan =
                Planned.SAMPLE.plan(
                        "SELECT a.attname FROM pg_class c JOIN pg_attribute a ON a.attrelid ="
                                + " c.oid WHERE c.relname = 'x'");
        var loop = (Plan.NestedLoop) ((Plan.Project) plan.root()).input();
        var attributes = (Plan.SystemScan) loop.right();
        assertThat(attributes.pins()).hasSize(1);
        assertThat(loop.parameters()).hasSize(1);
    }
}
