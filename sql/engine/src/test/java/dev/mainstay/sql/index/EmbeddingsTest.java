package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches vectors that repeat, are imported again, or lie around a common offset.
class EmbeddingsTest {

    private static final int ROWS = 2_400;
    private static final int QUERIES = 20;

    private final Random random = new Random(1);
    private final MemoryReplica store = new MemoryReplica();
    private final Path files;
    private MemoryServer server = new MemoryServer(store.newTransactionManager(8_000_000));
    private Server.Connection session = server.connect();

    EmbeddingsTest(@TempDir Path files) {
        this.files = files;
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    @Tag("long")
    @Tag("release")
    @Test
    void vectorsAroundAnOffset_areFound_alsoAfterARestart() throws IOException {
        var vectors = around(noisy(new double[3], 50), 0.1, ROWS);
        create(vectors, "v vector_l2_ops");
        run("alter index tested set (m = 4, ef_construction = 12)");
        assertFindsNearest(vectors, "v <->");
        build();
        assertThat(assertFindsNearest(vectors, "v <->")).isLessThan(30);

        // The file lacks these changes.
        run("delete from item where id < 10");
        insert(vectors.subList(0, 5));
        var file = savedFile();
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        restart();
        assertThat(assertFindsNearest(vectors, "v <->")).isLessThan(30);
        assertThat(Files.getLastModifiedTime(file).toMillis()).as("a new graph is saved").isZero();

        var damaged = Files.readAllBytes(file);
        damaged[damaged.length / 2] ^= 1;
        Files.write(file, damaged);
        restart();
        assertThat(Files.size(file)).isNotEqualTo(damaged.length);
        run("drop table item");
        build();
        assertThat(files).isEmptyDirectory();
    }

    @Tag("long")
    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "48, 1000, v, vector_l2_ops, <->",
        "48, 30, v, vector_cosine_ops, <=>",
        "48, 30, v, vector_ip_ops, <#>",
        "8, 1000, v, vector_l1_ops, <+>",
        "48, 30, v::halfvec(48), halfvec_cosine_ops, <=>"
    })
    void offset_hidesNoRowFromAnyDistance(
            int dimensions, int offset, String key, String operatorClass, String operator) {
        var vectors = around(noisy(new double[dimensions], offset), 1, ROWS);
        create(vectors, "(" + key + ") " + operatorClass);
        assertFindsNearest(vectors, key + operator);
        build();
        assertThat(assertFindsNearest(vectors, key + operator)).isLessThan(100);
    }

    @Tag("long")
    @Tag("release")
    @Test
    void severalOffsets_hideNoRow() {
        var vectors = new ArrayList<double[]>();
        around(new double[24], 100, 6)
                .forEach(offset -> vectors.addAll(around(offset, 1, ROWS / 6)));
        Collections.shuffle(vectors, random);
        create(vectors, "v vector_l2_ops");
        build();
        assertFindsNearest(vectors, "v <->");
    }

    /// A join that rejects most rows reads far into the stream, and may want only one cluster.
    @Tag("long")
    @Tag("release")
    @Test
    void longStream_losesNoClusterAndNoDistantRow() {
        var vectors = new ArrayList<double[]>();
        around(new double[32], 1, 60).forEach(page -> vectors.addAll(around(page, 0.15, 70)));
        create(vectors, "v vector_cosine_ops");
        build();
        var lost = new ArrayList<Integer>();
        for (var vector : around(new double[32], 1, 2 * QUERIES)) {
            var query = "select id from item order by v <=> '" + Arrays.toString(vector) + "'";
            var exact = run(query);
            long before = fetched();
            // The scan does not learn this limit, so it begins with a small batch.
            var rows = Set.copyOf(run("select * from (" + query + ") s limit (select 9999)"));
            assertThat(fetched()).isGreaterThan(before);
            IntStream.range(0, exact.size())
                    .filter(rank -> !rows.contains(exact.get(rank)))
                    .forEach(lost::add);
        }
        assertThat(lost)
                .as("the ranks of the lost rows")
                .hasSizeLessThan(35)
                .allMatch(rank -> rank < 300);
    }

    /// @param jitter how much an embedding differs from one import to the next
    @Tag("long")
    @Tag("release")
    @ParameterizedTest
    @ValueSource(doubles = {0, 1e-4})
    void reimportedVectors_areFound(double jitter) {
        create(around(new double[24], 1, 2 * ROWS), "v vector_cosine_ops");
        build();
        var pages = around(new double[24], 1, QUERIES);
        for (int i = 0; i < 70; i++) {
            run("delete from item where id > " + 2 * ROWS);
            insert(pages.stream().map(page -> noisy(page, jitter)).toList());
        }
        build();
        assertFindsNearest(pages.stream().map(page -> noisy(page, 0.01)).toList(), "v <=>");
    }

    @Test
    void storedEntriesAroundAnOffset_hideNoRow() {
        var vectors = around(new double[] {52, 13, 0}, 0.1, 500);
        create(vectors, "v vector_l2_ops");
        assertFindsNearest(vectors, "v <->");
    }

    @Test
    void repeatedVector_costsOnlyTheWantedRows() {
        var vectors = around(new double[16], 1, QUERIES);
        create(vectors, "v vector_l2_ops");
        run("insert into item (v) select v from item, generate_series(1, 50); analyze item");
        build();
        var queries = vectors.stream().map(vector -> noisy(vector, 0.1)).toList();
        assertThat(assertFindsNearest(queries, "v <->")).isLessThan(10);

        // The graph still has the first row of each vector, whose distance says nothing about the
        // others.
        run("begin; update item set v = v + v where id <= " + QUERIES);
        assertFindsNearest(queries, "v <->");
        run("rollback");
    }

    /// Compares searches for the first vectors with exact ones. Returns the rows that a search
    /// fetches.
    private long assertFindsNearest(List<double[]> vectors, String distance) {
        long before = fetched();
        long found = 0;
        for (var vector : vectors.subList(0, QUERIES)) {
            var query =
                    "select (%s '%s') %%s from item order by 1 limit 5"
                            .formatted(distance, Arrays.toString(vector));
            var exact = run(query.formatted("+ 0"));
            var rows = run(query.formatted(""));
            assertThat(rows).hasSize(5).startsWith(exact.getFirst());
            found += rows.stream().filter(exact::contains).count();
        }
        assertThat(found).isGreaterThanOrEqualTo(5 * QUERIES - 3);
        assertThat(fetched()).isGreaterThan(before);
        return (fetched() - before) / QUERIES;
    }

    private long fetched() {
        run("select pg_stat_clear_snapshot()");
        return Long.parseLong(
                run("select idx_tup_fetch from pg_stat_user_indexes where indexrelname = 'tested'")
                        .getFirst());
    }

    private void create(List<double[]> vectors, String key) {
        run("create extension vector");
        run(
                "create table item (id serial primary key, v vector("
                        + vectors.getFirst().length
                        + "))");
        insert(vectors);
        run("create index tested on item using hnsw (" + key + "); analyze item");
    }

    private void insert(List<double[]> vectors) {
        run(
                vectors.stream()
                        .map(Arrays::toString)
                        .collect(
                                Collectors.joining(
                                        "'), ('", "insert into item (v) values ('", "')")));
    }

    private void build() {
        var upkeep = server.engine().vectorUpkeep(server.sessions(), files, 0);
        while (upkeep.run(Long.MAX_VALUE, _ -> {})) {}
    }

    private void restart() {
        close();
        server = new MemoryServer(store.newTransactionManager(8_000_000));
        session = server.connect();
        build();
    }

    private Path savedFile() throws IOException {
        try (var all = Files.list(files)) {
            return all.findFirst().orElseThrow();
        }
    }

    private List<double[]> around(double[] centre, double deviation, int count) {
        return Stream.generate(() -> noisy(centre, deviation)).limit(count).toList();
    }

    private double[] noisy(double[] vector, double deviation) {
        return Arrays.stream(vector)
                .map(element -> random.nextGaussian(element, deviation))
                .toArray();
    }

    /// Returns the lines of the answer without the last command tag.
    private List<String> run(String sql) {
        var answer = session.ask(sql);
        assertThat(answer).doesNotContainPattern("(?m)^! ");
        var lines = answer.lines().toList();
        return lines.subList(0, lines.size() - 1);
    }
}
