package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.maintenance.VectorUpkeep;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Searches vector indexes through their graphs, and compares the answers with exact searches.
class VectorGraphsTest {

    private static final int ROWS = 2_400;
    private static final int DIMENSIONS = 6;
    private static final String INDEX =
            "create index tested on item using hnsw (v vector_l2_ops)"
                    + " with (m = 6, ef_construction = 20)";

    /// A point at the edge of the data, so that rows which a test puts there are the nearest.
    private static final String EDGE = "'[2,2,2,0,0,0]'";

    private static final String AT_EDGE =
            "select id from item order by v <-> " + EDGE + ", id limit 3";

    private final Random random = new Random(1);
    private final MemoryReplica store = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(store.newTransactionManager(400_000));
    private final Server.Connection session = server.connect();
    private final Server.Connection other = server.connect();
    private final List<String> refused = new ArrayList<>();

    private final Path files;
    private final VectorUpkeep upkeep;

    VectorGraphsTest(@TempDir Path files) {
        this.files = files;
        upkeep = server.engine().vectorUpkeep(server.sessions(), files, 0);
    }

    @BeforeEach
    void createTable() {
        run("create extension vector; set enable_seqscan = off; set hnsw.ef_search = 20");
        run("create table item (id int primary key, v vector(" + DIMENSIONS + "))");
    }

    @AfterEach
    void close() {
        other.close();
        session.close();
        server.close();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "hnsw, v, vector_cosine_ops, <=>",
        "hnsw, v, vector_l1_ops, <+>",
        "hnsw, v::halfvec(6), halfvec_ip_ops, <#>",
        "hnsw, v::sparsevec(6), sparsevec_cosine_ops, <=>",
        "ivfflat, v, vector_l2_ops, <->"
    })
    void everyDistance_findsTheNearestAmongFewEntries(
            String method, String key, String operatorClass, String operator) {
        fill(4 * ROWS);
        run("create index on item using %s ((%s) %s)".formatted(method, key, operatorClass));
        build();
        assertRecall(key + " " + operator, operatorClass.substring(0, operatorClass.indexOf('_')));
    }

    @Test
    void search_seesItsSnapshotAndItsOwnWrites() {
        fillAndBuild();
        assertRecall("v <->", "vector");
        var before = run(AT_EDGE);

        run(other, "begin; insert into item values (-1, " + EDGE + ")");
        assertFromGraph(AT_EDGE);
        run(other, "rollback");
        run("begin isolation level repeatable read; select count(*) from item where id = 0");
        run(other, "insert into item values (-2, " + EDGE + ")");
        run(other, "delete from item where id = " + before.getFirst());
        build();
        assertThat(assertFromGraph(AT_EDGE)).isEqualTo(before);
        run("commit");
        assertThat(assertFromGraph(AT_EDGE)).startsWith("-2").doesNotContain(before.getFirst());

        run("begin; delete from item where id = -2");
        assertThat(assertFromGraph(AT_EDGE)).doesNotContain("-2");
        run("savepoint s; insert into item values (-2, %s), (-3, %s)".formatted(EDGE, EDGE));
        assertThat(assertFromGraph(AT_EDGE)).startsWith("-3", "-2", before.get(1));
        run("rollback to s; commit");

        // No upkeep runs here, so the search itself catches up.
        run(other, "insert into item values (-2, " + EDGE + ")");
        assertThat(assertFromGraph(AT_EDGE)).startsWith("-2", before.get(1));

        run("begin isolation level serializable; " + AT_EDGE);
        run(other, "insert into item values (-4, " + EDGE + ")");
        assertThat(session.ask("insert into item values (-5, null); commit")).contains("! 40001");
    }

    @Test
    void filtersAndPolicies_widenTheSearch() {
        run(INDEX);
        build();
        // The entries of this large transaction reach the graph through the history.
        fill(ROWS);
        run("insert into item values (-500, null), (-1000, '[1e30,0,0,0,0,0]')");
        build();
        var order = " order by v <-> " + EDGE;
        assertFromGraph("select id from item where id % 3 = 0" + order + " limit 2");
        assertThat(assertExact("select id from item where id % 500 = 0" + order + " limit 9"))
                .hasSize(7)
                .endsWith("-1000", "-500");
        assertThat(assertExact("select id from item order by v <-> '[1e30,0,0,0,0,0]' limit 1"))
                .containsExactly("-1000");
        run("create role reader; grant select on item to reader");
        run("create policy some_rows on item using (id % 40 = 3)");
        run("alter table item enable row level security; set role reader");
        var query = "select id from item" + order + " limit 3 offset 2";
        assertThat(run("explain " + query)).anyMatch(line -> line.contains("Order By:"));
        assertThat(run(query)).hasSize(3).isEqualTo(exact(query));
    }

    @Test
    void graphThatDoesNotFit_leavesTheSearchToTheStoredEntries() {
        fill(ROWS);
        run(INDEX);
        assertThat(upkeep.run(100_000, refused::add)).isFalse();
        assertThat(upkeep.run(100_000, refused::add)).isFalse();
        assertThat(refused).containsExactly("tested of database postgres");
        assertExact(AT_EDGE);
        assertThat(compared(AT_EDGE)).isEqualTo(ROWS);

        refused.clear();
        run("begin isolation level repeatable read; " + AT_EDGE);
        run(other, "delete from item where id = " + run(AT_EDGE).getFirst());
        build();
        assertExact(AT_EDGE);
        assertThat(compared(AT_EDGE)).as("a snapshot older than the graph").isEqualTo(ROWS);
        run("commit");
        assertFromGraph(AT_EDGE);

        run("begin; truncate item; insert into item values (7, " + EDGE + ")");
        assertThat(run(AT_EDGE)).containsExactly("7");
        run("rollback");
        assertFromGraph(AT_EDGE);
    }

    @Tag("long")
    @Test
    void indexThatIsSearched_takesTheMemoryOfAnIdleOne() {
        fill(ROWS);
        run("create index on item using hnsw (v vector_ip_ops) with (m = 6)");
        while (upkeep.run(2_000_000, refused::add)) {}
        run(INDEX);
        while (upkeep.run(2_000_000, refused::add)) {}
        assertThat(refused).containsExactly("tested of database postgres");
        assertThat(compared(AT_EDGE)).isEqualTo(ROWS);
        while (upkeep.run(2_000_000, refused::add)) {}
        assertFromGraph(AT_EDGE);
    }

    @Tag("long")
    @Test
    void graph_followsDdlAndLostHistory() {
        fillAndBuild();
        for (var ddl :
                List.of(
                        "reindex index tested",
                        "reindex index concurrently tested",
                        "alter index tested set (m = 8)",
                        "alter table item add extra float8 default random()")) {
            run(ddl);
            assertExact(AT_EDGE);
            build();
            assertFromGraph(AT_EDGE);
        }
        run("insert into item values (-1, " + EDGE + ")");
        store.forgetHistory();
        assertThat(assertExact(AT_EDGE)).startsWith("-1");
        build();
        assertThat(assertFromGraph(AT_EDGE)).startsWith("-1");
        run("truncate item");
        assertThat(run(AT_EDGE)).isEmpty();
        fill(ROWS);
        build();
        assertFromGraph(AT_EDGE);
    }

    @Tag("long")
    @Test
    void heavyUpdatesAndDeletes_keepRecallAndBoundTheMemory() {
        fillAndBuild();
        for (int round = 0; round < 6; round++) {
            run("update item set v = v * '[1,-1,1,-1,1,-1]' + '[0.01,0,0,0,0,0]' where id % 5 > 0");
            assertExact(AT_EDGE);
            // The graphs of all rounds together would not fit.
            while (upkeep.run(4_000_000, refused::add)) {}
            assertRecall("v <->", "vector");
        }
        assertThat(refused).isEmpty();
        run("delete from item where id >= 2");
        assertThat(assertExact(AT_EDGE)).hasSize(2);
    }

    @Tag("long")
    @Test
    void options_changeTheWorkOfASearch() {
        fill(4 * ROWS);
        run(INDEX);
        build();
        int usual = compared(AT_EDGE);
        run("set hnsw.ef_search = 200");
        assertThat(compared(AT_EDGE)).isGreaterThan(2 * usual);
        run("set hnsw.ef_search = 20; alter index tested set (m = 32, ef_construction = 100)");
        build();
        assertThat(compared(AT_EDGE)).isGreaterThan(usual);

        run("drop index tested; create index tested on item using ivfflat (v) with (lists = 5)");
        build();
        int ofFewLists = compared(AT_EDGE);
        run("alter index tested set (lists = 100)");
        build();
        assertThat(compared(AT_EDGE)).isLessThan(ofFewLists);
        run("set ivfflat.probes = 100");
        assertThat(compared(AT_EDGE)).isEqualTo(4 * ROWS);
    }

    @Tag("long")
    @Test
    void partitions_haveAGraphEach_alsoOnAFollower() {
        run("drop table item");
        run("create table item (id int, v vector(6)) partition by hash (id)");
        for (int i = 0; i < 2; i++) {
            run(
                    "create table part%d partition of item for values with (modulus 2, remainder %d)"
                            .formatted(i, i));
        }
        fill(2 * ROWS);
        run(INDEX);
        try (var follower =
                        new MemoryServer(
                                new MemoryReplica(store).standby().newTransactionManager());
                var reader = follower.connect()) {
            var itsUpkeep = follower.engine().vectorUpkeep(follower.sessions(), files, 0);
            while (itsUpkeep.run(Long.MAX_VALUE, refused::add)) {}
            run("insert into item values (-1, " + EDGE + ")");
            assertThat(run(reader, AT_EDGE)).isEqualTo(exact(AT_EDGE));
            assertThat(compared(reader, AT_EDGE)).isBetween(1, ROWS);
        }
    }

    @Tag("long")
    @Test
    void searchesBesideAWriterAndUpkeep_findEachCommittedRowOnce() {
        fillAndBuild();
        run("insert into item values (-1, " + EDGE + ")");
        var writer =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < 3_000; i++) {
                        run(
                                other,
                                "update item set v = v + '[0.001,0,0,0,0,0]' where id = "
                                        + i % ROWS);
                        run(
                                other,
                                "update item set v = '[2,2,2,0,0,0.0%d]' where id = -1"
                                        .formatted(i % 10));
                    }
                });
        var builder =
                CompletableFuture.runAsync(() -> {
                    while (!writer.isDone()) {
                        build();
                    }
                });
        while (!writer.isDone()) {
            assertThat(run(AT_EDGE)).startsWith("-1").hasSize(3).doesNotHaveDuplicates();
        }
        writer.join();
        builder.join();
    }

    private void fillAndBuild() {
        fill(ROWS);
        run(INDEX);
        build();
    }

    private void build() {
        while (upkeep.run(Long.MAX_VALUE, refused::add)) {}
        assertThat(refused).isEmpty();
    }

    /// @param distance a key and an operator
    private void assertRecall(String distance, String type) {
        long found = 0;
        int compared = 0;
        for (int i = 0; i < 10; i++) {
            var query =
                    "select id from item order by %s %s::vector::%s limit 5"
                            .formatted(distance, vector(), type);
            found += run(query).stream().filter(exact(query)::contains).count();
            compared += compared(query);
        }
        assertThat(found).isGreaterThanOrEqualTo(48);
        assertThat(compared / 10).isLessThan(ROWS / 2);
    }

    private List<String> assertFromGraph(String query) {
        assertThat(compared(query)).isBetween(1, ROWS / 2);
        return assertExact(query);
    }

    private List<String> assertExact(String query) {
        assertThat(compared(query)).isPositive();
        var rows = run(query);
        assertThat(rows).isEqualTo(exact(query));
        return rows;
    }

    private int compared(String query) {
        return compared(session, query);
    }

    private static int compared(Server.Connection reader, String query) {
        var plan = String.join("\n", run(reader, "explain (analyze, timing off) " + query));
        return Pattern.compile("Entries Compared: (\\d+)")
                .matcher(plan)
                .results()
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .sum();
    }

    private List<String> exact(String query) {
        run("set enable_indexscan = off");
        var rows = run(query);
        run("reset enable_indexscan");
        return rows;
    }

    private void fill(int rows) {
        run(
                IntStream.range(0, rows)
                        .mapToObj(id -> "(" + id + ", " + vector() + ")")
                        .collect(Collectors.joining(",", "insert into item values ", "")));
    }

    private String vector() {
        return IntStream.range(0, DIMENSIONS)
                .mapToObj(_ -> Float.toString((float) random.nextGaussian()))
                .collect(Collectors.joining(",", "'[", "]'"));
    }

    private List<String> run(String sql) {
        return run(session, sql);
    }

    /// Returns the lines of the answer without the last command tag.
    private static List<String> run(Server.Connection connection, String sql) {
        var answer = connection.ask(sql);
        assertThat(answer).doesNotContainPattern("(?m)^! ");
        var lines = answer.lines().toList();
        return lines.subList(0, lines.size() - 1);
    }
}
