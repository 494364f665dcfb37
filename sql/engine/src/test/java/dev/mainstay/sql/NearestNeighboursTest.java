package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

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
    private final MemoryServer server =
            new MemoryServer(new MemoryReplica().newTransactionManager(8_000_000));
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
                        "select distinct ‹D› from item order by 1 limit 1",
                        "select id from item join generate_series(7, 8) id using (id)"
                                + " order by ‹D› limit 2",
                        "select id from (select 1) s left join item on id = 7 order by ‹D› limit 1",
                        "select id from item order by ‹D› limit 1 for update")) {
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

    /// Returns how many rows the first scan of a vector index returns.
    private int fetched(String query) {
        var plan = String.join("\n", run("explain (analyze, costs off, timing off) " + query));
        var scan = Pattern.compile("Index Scan .*rows=(\\d+).*\n *Order By").matcher(plan);
        assertThat(scan.find()).as(plan).isTrue();
        return Integer.parseInt(scan.group(1));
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
