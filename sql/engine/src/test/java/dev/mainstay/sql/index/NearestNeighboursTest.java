package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares searches through `hnsw` and `ivfflat` indexes with exact searches.
class NearestNeighboursTest {

    private static final int ROWS = 1_000;
    private static final int DIMENSIONS = 25;

    private final Random random = new Random(1);
    private final MemoryReplica store = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(store.newTransactionManager(8_000_000));
    private final Server.Connection session = server.connect();

    @BeforeEach
    void createTable() {
        run("create extension vector; set enable_seqscan = off");
        run("create table item (id int, v vector(" + DIMENSIONS + "))");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "hnsw, v, vector_l2_ops, <->",
        "hnsw, v, vector_cosine_ops, <=>",
        "hnsw, v, vector_l1_ops, <+>",
        "hnsw, v::sparsevec(25), sparsevec_l2_ops, <->",
        "ivfflat, v::halfvec(25), halfvec_ip_ops, <#>",
        "ivfflat, binary_quantize(v)::bit(25), bit_hamming_ops, <~>"
    })
    void indexOfAnEmptyTable_findsTheNearestAmongFewRows(
            String method, String key, String operatorClass, String operator) {
        run("create index tested on item using %s ((%s) %s)".formatted(method, key, operatorClass));
        fill("item");
        long found = 0;
        for (int i = 0; i < 10; i++) {
            var sought = key.replaceFirst("\\bv\\b", vector() + "::vector");
            var query =
                    "select id from item order by %s %s %s, id limit 10"
                            .formatted(key, operator, sought);
            var nearest = exact(query);
            found += run(query).stream().filter(nearest::contains).count();
            assertThat(fetched(query)).isBetween(10, ROWS / 3);
        }
        assertThat(found).isGreaterThanOrEqualTo(97);
    }

    @Test
    void filtersAndPolicies_doNotShortenTheResult() {
        fill("item");
        run("create index tested on item using hnsw (v vector_cosine_ops)");
        run("insert into item values (-50, null), (-100, array_fill(0, array[25]))");
        var order = " order by v <=> " + vector();
        assertExact("select id from item where id % 50 = 0" + order + " limit 5");
        assertExact("select id from item where id % 500 = 0" + order + " limit 5");
        run("create role reader; grant select on item to reader");
        run("create policy some_rows on item using (id % 20 = 3)");
        run("alter table item enable row level security; set role reader");
        assertExact("select id from item" + order + " limit 3 offset 2");
    }

    @Test
    void partitions_areSearchedOneByOne() {
        run("create table parted (like item) partition by range (id)");
        run("create table low partition of parted for values from (0) to (500)");
        run("create table high (v vector(25), id int)");
        run("alter table parted attach partition high default");
        run("create index on parted using hnsw (v vector_l2_ops)");
        fill("parted");
        assertExact("select id from parted order by v <-> " + vector() + " limit 5");
        assertExact(
                "select id from parted order by v <-> (select v from low where id = 7) limit 5");
    }

    @Test
    void stepsAboveTheSearch_readOnlyTheNearestRows() {
        var distance = "(v <=> " + fillForPlans() + ")";
        run("create table source (id int primary key, is_shown bool)");
        run("insert into source select id, id % 3 > 0 from item; analyze source");
        var queries =
                """
                select id from item join source using (id) where is_shown order by ‹D› limit 9
                select id, is_shown from item left join source using (id) order by ‹D›, id limit 9
                select id from item where id in (select id from source) order by ‹D› limit 9
                select id, rank() over (order by ‹D›) from item order by ‹D› limit 9
                select * from (select id, rank() over (order by ‹D›) r from item) s where r < 9
                select * from (select id from item order by ‹D›) s limit 9 offset 3
                with s as (select id, ‹D› d from item) select * from s where d < .01 order by d limit 9
                select id, ‹D› from item union all select 0, 0.1 order by 2 limit 9
                select distinct id, ‹D› from item order by 2 limit 9
                select id from item order by ‹D› fetch first 3 rows with ties
                select id from item order by ‹D› limit 3 for update skip locked
                select id from item order by ‹D› limit (select 3)
                select n.id from (select v from item limit 3) o, lateral (select id from item \
                join source using (id) where v <=> o.v < 0.1 order by v <=> o.v limit 4) n
                """;
        assertAll(
                queries.lines()
                        .map(query -> () -> assertReadsFewRows(query.replace("‹D›", distance))));
    }

    @Test
    void thresholds_endTheSearch() {
        var own = fillForPlans();
        run("create index on item using hnsw (v vector_ip_ops)");
        var search = "select id from item where %s order by ‹D› limit 9";
        for (var bound :
                List.of(
                        "‹D› < 1e-6",
                        "0.1 >= ‹D›",
                        "not ‹D› > 0.1",
                        "‹D› between 0 and 0.1",
                        "1 - ‹D› > (select 0.9) and id < 900",
                        "(2 - ‹D›) / 2 >= 0.95",
                        "1 / (1 + ‹D›) > 0.9",
                        "100 * (1 - ‹D›)::numeric > 90",
                        "round(‹D›::numeric, 8) <= round(2 - 2 * 0.95, 8)",
                        "(select 1) is null or -‹D› > -0.1")) {
            assertReadsFewRows(search.formatted(bound).replace("‹D›", "(v <=> " + own + ")"));
        }
        assertReadsFewRows(search.formatted("‹D› * -1 > 99").replace("‹D›", "(v <#> " + own + ")"));
        for (var other :
                List.of(
                        "‹D› > 0.5",
                        "1 - ‹D› < 0.5",
                        "‹D› < 0.1 or id > 900",
                        "1 / (‹D› - 0.5) > 1")) {
            assertExact(search.formatted(other).replace("‹D›", "(v <=> " + own + ")"));
        }

        // Spring AI passes the vector twice.
        run("set plan_cache_mode = force_generic_plan");
        run(
                "prepare spring as select id, v <=> $1 d from item where v <=> $2 < $3 order by d"
                        + " limit $4");
        assertReadsFewRows("execute spring (%s, %s, 0.1, 9)".formatted(own, own));
        assertThat(run("execute spring (%s, %s, 0.001, 9)".formatted(vector(), own)))
                .singleElement()
                .asString()
                .startsWith("7|");
        run(
                """
                create function match(query vector(25), threshold float, count int)
                returns table (id int, similarity float) language sql stable as $$
                  select id, 1 - (v <=> query) from item where 1 - (v <=> query) > threshold
                  order by v <=> query limit least(count, 200) $$\
                """);
        assertReadsFewRows("select * from match(" + own + ", 0.9, 9)");
    }

    @Test
    void largeVectors_lieOutsideTheirRows() {
        run("create table wide (small vector(384), large vector(768))");
        run("insert into wide (small) values (array_fill(1, array[384]))");
        assertThat(hasChunks()).isFalse();
        run("update wide set large = array_fill(1, array[768])");
        assertThat(hasChunks()).isTrue();
        assertThat(run("select large <#> large from wide")).containsExactly("-768");
    }

    private boolean hasChunks() {
        try (var view = store.open();
                var chunks = view.records(LargeValue.prefix(0), LargeValue.prefix(-1), false)) {
            return chunks.next();
        }
    }

    /// Leaves the choice of the index to the planner, and returns the vector of row 7 as a literal.
    private String fillForPlans() {
        fill("item");
        run(
                "create index on item using hnsw (v vector_cosine_ops); analyze item; reset"
                        + " enable_seqscan");
        return run("select quote_literal(v) from item where id = 7").getFirst();
    }

    private void assertReadsFewRows(String query) {
        assertThat(fetched(query)).as(query).isLessThan(ROWS / 10);
        assertThat(run(query)).as(query).isEqualTo(exact(query));
    }

    @Test
    void stepsThatNeedAllRows_getThem() {
        fill("item");
        run("create index tested on item using hnsw (v vector_l2_ops)");
        var distance = "v <-> " + vector();
        for (var query :
                List.of(
                        "select count(*) over () from item order by ‹D› limit 1",
                        "select id from item order by ‹D› desc limit 1",
                        "select id from item order by ‹D› nulls first limit 1",
                        "select ntile(3) over (order by ‹D›) from item order by ‹D› limit 1",
                        "select id from item order by ‹D›",
                        "select id from item where ‹D› < 7 limit 5",
                        "select id from item order by 1 - (‹D›) desc limit 1",
                        "select id from item order by (‹D›) + 0 limit 1",
                        "select count(*) from (select from item order by ‹D›) s limit 1",
                        "select array(select id from item order by ‹D›) limit 1",
                        "select id from (select 1) s left join item on id = 7 order by ‹D›"
                                + " limit 1")) {
            var sql = query.replace("‹D›", distance);
            assertThat(run("explain " + sql)).as(query).noneMatch(line -> line.contains("tested"));
        }
    }

    @Test
    void concurrentInserts_doNotConflict() {
        run("create index tested on item using hnsw (v vector_l2_ops)");
        var same = vector();
        try (var other = server.connect()) {
            run("begin isolation level serializable; insert into item values (1, " + same + ")");
            assertThat(other.ask("insert into item values (2, " + same + ")"))
                    .contains("INSERT 0 1");
            run("commit");
        }
        assertThat(run("select id from item order by v <-> " + same + ", id limit 5"))
                .containsExactly("1", "2");
    }

    private void assertExact(String query) {
        assertThat(fetched(query)).isPositive();
        assertThat(run(query)).isEqualTo(exact(query));
    }

    /// Returns how many rows the first scan of a vector index returns or rejects.
    private int fetched(String query) {
        var plan = String.join("\n", run("explain (analyze, costs off, timing off) " + query));
        var rejected = "(?:\\s+Filter.*\\s+Rows Removed by Filter: (\\d+))?";
        var scan =
                Pattern.compile("Index Scan .*rows=(\\d+).*\\s+Order By.*" + rejected)
                        .matcher(plan);
        assertThat(scan.find()).as(plan).isTrue();
        return Integer.parseInt(scan.group(1))
                + (scan.group(2) == null ? 0 : Integer.parseInt(scan.group(2)));
    }

    private List<String> exact(String query) {
        run("set enable_indexscan = off");
        var rows = run(query);
        run("reset enable_indexscan");
        return rows;
    }

    private void fill(String table) {
        run(
                IntStream.range(0, ROWS)
                        .mapToObj(id -> "(" + id + ", " + vector() + ")")
                        .collect(Collectors.joining(",", "insert into " + table + " values ", "")));
    }

    /// Returns a literal whose first element is large, as in many embeddings.
    private String vector() {
        return IntStream.range(0, DIMENSIONS)
                .mapToObj(i -> Float.toString((float) random.nextGaussian(i == 0 ? 4 : 0, 1)))
                .collect(Collectors.joining(",", "'[", "]'"));
    }

    /// Returns the lines of the answer without the last command tag.
    private List<String> run(String sql) {
        var answer = session.ask(sql);
        assertThat(answer).doesNotContainPattern("(?m)^! ");
        var lines = answer.lines().toList();
        return lines.subList(0, lines.size() - 1);
    }
}
