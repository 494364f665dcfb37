package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.pgvector.PGhalfvec;
import com.pgvector.PGsparsevec;
import com.pgvector.PGvector;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// pgvector's Java library stores and searches vectors through pgjdbc, while the leader is killed.
@Tag("blackbox")
@Tag("long")
@Tag("clients")
class PgvectorClientTest {

    private static final int ROWS = 8_000;
    private static final int DIMENSIONS = 8;
    private static final String SEARCH = "select id, v, h, s from items order by v <-> ? limit 5";

    private final Random random = new Random(1);

    /// The committed vectors, by their ids.
    private final List<float[]> stored = new ArrayList<>();

    @Test
    void vectors_areStoredAndFoundAcrossAFailover() throws Exception {
        try (var cluster = MainstayCluster.startCalm(3)) {
            int old = cluster.awaitLeader();
            // A connection looks the types up when it registers them.
            Queries.rows(cluster.sqlPort(old), "create extension vector");
            try (var session = connect(cluster)) {
                Queries.rows(
                        session,
                        """
                        create table items (
                            id int primary key, v vector(8), h halfvec(8), s sparsevec(8));
                        create index on items using hnsw (v vector_l2_ops)\
                        """);
                store(session, ROWS);
                for (int node = 0; node < cluster.size(); node++) {
                    awaitGraphAndSearch(cluster.sqlPort(node));
                }
                store(session, 20);
                cluster.kill(old);
            }
            cluster.awaitLeader();
            eventually(() -> connect(cluster).close());
            try (var session = connect(cluster)) {
                assertThat(compared(session)).as("the new leader has a graph").isLessThan(ROWS / 2);
                assertFindsNewest(session);
                store(session, 20);
                assertFindsNewest(session);
            }
            cluster.restart(old);
            awaitGraphAndSearch(cluster.sqlPort(old));
        }
    }

    /// Connects to the leader. From its sixth run on, a prepared statement uses the binary forms.
    private static Connection connect(MainstayCluster cluster) throws SQLException {
        var hosts =
                IntStream.range(0, cluster.size())
                        .mapToObj(node -> "127.0.0.1:" + cluster.sqlPort(node))
                        .collect(Collectors.joining(","));
        var session =
                DriverManager.getConnection(
                        "jdbc:postgresql://%s/postgres?user=postgres&targetServerType=primary"
                                        .formatted(hosts)
                                + "&socketTimeout=90&hostRecheckSeconds=0");
        PGvector.registerTypes(session);
        return session;
    }

    private void store(Connection session, int count) throws SQLException {
        try (var insert = session.prepareStatement("insert into items values (?, ?, ?, ?)")) {
            for (int i = 0; i < count; i++) {
                var elements = new float[DIMENSIONS];
                for (int d = 0; d < DIMENSIONS; d++) {
                    // Such numbers are exact in half precision too.
                    elements[d] = random.nextInt(-500, 500) / 4f;
                }
                insert.setInt(1, stored.size());
                insert.setObject(2, new PGvector(elements));
                insert.setObject(3, new PGhalfvec(elements));
                insert.setObject(4, new PGsparsevec(elements));
                insert.addBatch();
                stored.add(elements);
            }
            session.setAutoCommit(false);
            insert.executeBatch();
            session.setAutoCommit(true);
        }
    }

    private void awaitGraphAndSearch(int port) {
        eventually(() -> {
            try (var session = Queries.connect(port, "")) {
                PGvector.registerTypes(session);
                assertThat(compared(session)).isLessThan(ROWS / 2);
                assertFindsNewest(session);
            }
        });
    }

    private static int compared(Connection session) throws SQLException {
        var explain = "explain analyze " + SEARCH.replace("?", "'[1,2,3,4,5,6,7,8]'");
        var plan = String.join("\n", Queries.rows(session, explain));
        var found = Pattern.compile("Entries Compared: (\\d+)").matcher(plan);
        assertThat(found.find()).as(plan).isTrue();
        return Integer.parseInt(found.group(1));
    }

    /// Searches for each of the newest twenty vectors, and checks the values and the recall.
    private void assertFindsNewest(Connection session) throws SQLException {
        long hits = 0;
        try (var search = session.prepareStatement(SEARCH)) {
            for (int id = stored.size() - 20; id < stored.size(); id++) {
                search.setObject(1, new PGvector(stored.get(id)));
                var found = new ArrayList<Integer>();
                try (var rows = search.executeQuery()) {
                    while (rows.next()) {
                        var elements = stored.get(rows.getInt(1));
                        assertThat(((PGvector) rows.getObject(2)).toArray()).isEqualTo(elements);
                        assertThat(((PGhalfvec) rows.getObject(3)).toArray()).isEqualTo(elements);
                        assertThat(((PGsparsevec) rows.getObject(4)).toArray()).isEqualTo(elements);
                        found.add(rows.getInt(1));
                    }
                }
                assertThat(found).hasSize(5).startsWith(id);
                hits += nearest(stored.get(id)).stream().filter(found::contains).count();
            }
        }
        assertThat(hits).isGreaterThanOrEqualTo(95);
    }

    private List<Integer> nearest(float[] query) {
        return IntStream.range(0, stored.size())
                .boxed()
                .sorted(Comparator.comparingDouble(id -> squaredDistance(stored.get(id), query)))
                .limit(5)
                .toList();
    }

    private static double squaredDistance(float[] a, float[] b) {
        return IntStream.range(0, DIMENSIONS).mapToDouble(d -> Math.pow(a[d] - b[d], 2)).sum();
    }
}
