package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The work of a query does not jump at a limit of the planner, or because of a type, a collation
/// or a kind of join. The script `query/planner-limits.txt` checks the answers of such queries.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlannerLimitsTest {

    private static final int ROWS = 1000;

    private final MemoryServer server = new MemoryServer();
    private final Server.Connection session = server.connect();

    @BeforeAll
    void fill() {
        ask(
                """
                create collation caseless
                  (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
                create table t (id int primary key, u int unique, n int, rare int, part int,
                  s text collate caseless unique, span int4range);
                insert into t select i, i, i, case when i <= 110 then i else 0 end, i, 's' || i,
                  int4range(i, i + 1) from generate_series(1, 1000) i;
                create index on t (part) where part > 0;
                create index on t (rare);
                create index on t using gist (span);
                create table link (a int, b int, n int, primary key (a, b));
                insert into link select id / 4, id, id from t;
                create table grid (a int, b int, c int, d int, primary key (a, b, c, d));
                insert into grid select id % 2, id / 2 % 2, id / 4 % 2, id from t;
                create table pair (a int, b int, n int unique, primary key (a, b));
                insert into pair select id % 16, id / 16, id from t;
                analyze t, link, grid, pair
                """);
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

    /// Repeats an item, with its number in place of `#`.
    private static String list(int count, String separator, String item) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> item.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(separator));
    }

    private void assertWork(long most, String sql, String... parts) {
        var plan =
                ask("explain (analyze, costs off, timing off) " + sql.formatted((Object[]) parts));
        assertThat(PlanWorkTest.work(plan)).as(plan).isBetween(1L, most);
    }

    @Test
    void wideJoin_looksUpANestedJoin() {
        for (int tables : List.of(9, 10, 16, 17, 64)) {
            assertWork(
                    8L * tables,
                    "select * from t p %s left join (link join t l on l.id = b) on a = p.id where"
                            + " p.u = 7",
                    list(tables - 3, " ", "left join t k# on k#.id = p.n + #"));
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    void wideJoin_onOneKey_beginsAtItsFilter() {
        for (int tables : List.of(9, 17)) {
            assertWork(
                    2L * tables,
                    "select p.n from t p %s where k%s.u = 7",
                    list(tables - 1, " ", "join t k# using (id)"),
                    Integer.toString(tables - 1));
        }
    }

    @Test
    void wideJoin_stopsAtItsLimit() {
        for (int tables : List.of(7, 10, 17)) {
            assertWork(
                    10L * tables,
                    "select * from t p %s left join (link join t l on l.id = b) on a = p.id order"
                            + " by p.id limit 3",
                    list(tables - 3, " ", "join t k# on k#.id = p.n + #"));
        }
    }

    @Test
    void wideJoin_looksUpTheRowsOfALateralFunction() {
        for (int tables : List.of(6, 10)) {
            assertWork(
                    40,
                    "select * from t l, t p %s, unnest(array[p.n, 3]) x where l.id = x and p.u = 7",
                    list(tables - 3, " ", "join t k# on k#.id = p.n + #"));
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    void subqueries_withMoreTablesThanALevelHolds_areLookedUp() {
        assertWork(
                200,
                "select * from t p %s where p.u = 7",
                list(
                        32,
                        " ",
                        "left join (select x.id, y.n from t x join t y on y.id = x.n) v# on v#.id ="
                                + " p.n + #"));
    }

    @Test
    void union_isLookedUpFromAnyOfItsJoins() {
        for (int before : List.of(2, 3)) {
            assertWork(
                    30,
                    "select * from (table link union all table link) v %s join t p on p.n = v.a"
                            + " where p.u = 7 limit 1",
                    list(before, " ", "join t k# on k#.id = v.n + #"));
        }
    }

    @Test
    void groupedSubquery_isLookedUpInsideAnother() {
        assertWork(
                30,
                "select * from t p join (select id, sum(c) from t join (select a, count(*) c from"
                    + " link group by a) g on a = n group by id) v on v.id = p.n where p.u = 7");
    }

    @Test
    void index_isBoundedByTwoOfManyJoinedTables() {
        for (int others : List.of(1, 12)) {
            assertWork(
                    2L * (others + 3),
                    "select * from pair p %s join pair x on x.a = p.a join pair y on y.b = p.b"
                            + " where x.n = 1 and y.n = 77",
                    list(others, " ", "join t k# on k#.id = p.n + #"));
        }
    }

    @Test
    void nestedOr_usesIndexes() {
        for (int branches : List.of(8, 9)) {
            assertWork(
                    30,
                    "select * from t where u = 77 or (n > 0 and (%s))",
                    list(branches, " or ", "id = #"));
        }
    }

    @Test
    void branchesOfAnOr_shareAComputedBound() {
        for (int branches : List.of(8, 9)) {
            assertWork(
                    30,
                    "select * from grid where a = (select 1) and b = (select 0) and c in (0, 1) and"
                            + " (%s)",
                    list(branches, " or ", "d = #"));
        }
    }

    @Test
    void indexedOr_isFoundBehindOthers() {
        for (int others : List.of(15, 16)) {
            assertWork(
                    10,
                    "select * from t where %s and (id = 77 or u = 78)",
                    list(others, " and ", "(n > # or n is null)"));
        }
    }

    @Test
    void nextPage_boundsTheIndex() {
        for (int ties : List.of(7, 8)) {
            assertWork(
                    10,
                    "select * from t where id > 500 or %s order by id limit 3",
                    list(ties, " or ", "(id = 500 and n > #)"));
        }
    }

    @Test
    void longList_usesAPartialIndex() {
        for (int values : List.of(100, 101)) {
            assertWork(110, "select part from t where part in (%s)", list(values, ",", "#"));
        }
    }

    @Test
    void longList_ofRareValues_usesItsIndex() {
        for (int values : List.of(100, 101)) {
            assertWork(110, "select n from t where rare in (%s)", list(values, ",", "#"));
        }
    }

    @Test
    void scan_skipsAnyNumberOfColumns() {
        assertWork(2, "select * from grid where a = 1 and d = 77");
        assertWork(2, "select * from grid where d = 77");
    }

    @Test
    void multirange_isSearchedByItsRanges() {
        ask("set enable_seqscan = off");
        try {
            for (int ranges : List.of(32, 33)) {
                assertWork(
                        200,
                        "select * from t where span && '{%s, [990,990]}'::int4multirange",
                        list(ranges - 1, ",", "[#0,#0]"));
            }
        } finally {
            ask("reset enable_seqscan");
        }
    }

    @Test
    void productOfLists_prunesPartitions() {
        ask(
                "create table parted (a int, b int) partition by range (a, b); create table low"
                    + " partition of parted for values from (1, 0) to (1, 500); create table high"
                    + " partition of parted for values from (1, 500) to (1, 900)");
        for (int values : List.of(100, 101)) {
            assertWork(
                    1,
                    "select * from parted where a in (%1$s) and b in (%1$s)",
                    list(values, ",", "#"));
        }
    }

    @Test
    void eachOfManyExists_canBeHashed() {
        var plan =
                ask(
                        "explain select %s from t"
                                .formatted(
                                        list(
                                                33,
                                                ",",
                                                "exists (select from link k# where k#.n = t.n)")));

        assertThat(plan.split("Seq Scan on link", -1)).hasSize(2 * 33 + 1);
    }

    @Test
    void existsOverManyRows_canBeHashed() {
        for (int rows : List.of(200_000, 200_001)) {
            var plan =
                    ask(
                            "explain select exists (select from generate_series(1, %s) g where g = n) from t"
                                    .formatted(rows));

            assertThat(plan.split("Function Scan", -1)).as(plan).hasSize(3);
        }
    }

    @Test
    void fullJoin_passesAFilterOfItsKeyToBothSides() {
        for (var rest :
                List.of(
                        "where id = 7",
                        "where id in (7, 8) or id between 20 and 22",
                        "full join (select id::int8 from t) z using (id) where id = (select 7)",
                        "join link on a = id where a = 7",
                        "right join link on a = id where a = 7")) {
            assertWork(30, "select * from t x full join t y using (id) %s", rest);
        }
        assertWork(4, "select * from t x full join t y using (s) where s = 'S7'");
    }

    @Test
    void leftJoin_isReducedByAnUnknownArray() {
        assertWork(
                10,
                "select * from t x left join t y on x.id = y.n where y.id = any (array(select 7))");
    }

    @Test
    void everyEqualityOfABtree_isHashed() {
        for (var keys :
                List.of(
                        List.of("s", "s"),
                        List.of("n::money", "n::money"),
                        List.of("n::bit(12)", "n::bit(12)"),
                        List.of("n::text::tsvector", "n::text::tsvector"),
                        List.of("current_date + n", "(current_date + n)::timestamp"),
                        List.of("(current_date + n)::timestamptz", "current_date + n"))) {
            var with =
                    "with x as (select %s k from t), y as (select %s k from t)"
                            .formatted(keys.getFirst(), keys.getLast());
            assertWork(3 * ROWS, "%s select from x full join y on x.k = y.k", with);
            assertThat(ask("explain " + with + " select from x where k not in (table y)"))
                    .contains("hashed");
        }
    }

    @Test
    void comparedSubquery_runsOnce() {
        assertWork(2 * ROWS, "select from t where id < 20 and n > all (select -n from link)");
        assertThat(ask("explain select from t where n <> all (select n from link)"))
                .contains("hashed");
        assertWork(
                5 * ROWS,
                "select (select count(*) from t where n not in (select n + g from link)) from"
                        + " generate_series(1, 2) g");
    }

    @Test
    void caselessKey_isLookedUp() {
        assertWork(10, "select * from t where s in (select s from t where id < 3)");
        for (var view :
                List.of(
                        "select id, s from t group by 1, 2",
                        "select distinct id, s from t",
                        "select id, s from t union select u, s from t")) {
            assertWork(4, "select * from (%s) v where id = 7", view);
            assertWork(4, "select * from (%s) v where s = 'S7'", view);
        }
    }

    @Test
    void movingSum_removesRowsAgain_afterARestart() {
        ask(
                "create function noted(numeric) returns numeric stable language plpgsql as $$ begin"
                        + " perform set_config('my.calls', (current_setting('my.calls')::int +"
                        + " 1)::text, false); return $1; end $$; set my.calls = 0");

        ask(
                "select sum(noted(case id when 1 then 1.125 else 1.25 end)) over (order by id rows"
                        + " 20 preceding) from t where id <= 100");

        assertThat(number("show my.calls")).isBetween(100L, 250L);
    }

    @Test
    void offset_fetchesNoSkippedRow() {
        var read =
                "select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 't'";
        long before = number(read);

        assertThat(number("select n from t order by u offset 900 limit 2")).isEqualTo(901);

        assertThat(number(read) - before).isEqualTo(2);
    }

    private long number(String sql) {
        return Long.parseLong(ask(sql).lines().findFirst().orElseThrow());
    }
}
