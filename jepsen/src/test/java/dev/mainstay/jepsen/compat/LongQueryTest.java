package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A query on a follower that takes ten minutes, while the leader changes all that it reads.
/// `-Dquery.seconds=N` makes it shorter.
@Tag("blackbox")
@Tag("long")
@Tag("sites")
class LongQueryTest {

    private static final int PAUSES = 60;
    private static final int ROWS_PER_PAUSE = 50;
    private static final Duration PAUSE =
            Duration.ofSeconds(Integer.getInteger("query.seconds", 600)).dividedBy(PAUSES);

    @Test
    void c1_c2_aQueryOfAFollower_endsAsItBegan_andReplayGoesOn() throws Exception {
        try (var cluster = MainstayCluster.start(3)) {
            int leader = cluster.awaitLeader();
            int follower = cluster.sqlPort((leader + 1) % cluster.size());
            try (var writer = connect(cluster.sqlPort(leader), "&options=-c%20ha.route=leader");
                    var reader = connect(follower, "");
                    var other = connect(follower, "")) {
                answer(writer, "CREATE TABLE t (a int PRIMARY KEY, b int)");
                answer(
                        writer,
                        "INSERT INTO t SELECT i, i FROM generate_series(1, %d) i"
                                .formatted(PAUSES * ROWS_PER_PAUSE));
                answer(writer, "CREATE TABLE u AS TABLE t");
                answer(writer, "CREATE INDEX ON u (a)");
                answer(writer, "CREATE TABLE v (n int)");
                awaitReplay(writer, other);

                assertThat(count(reader, writer, other)).isEqualTo(PAUSES * ROWS_PER_PAUSE);

                var conflicts =
                        "SELECT sum(confl_tablespace + confl_lock + confl_snapshot +"
                            + " confl_bufferpin + confl_deadlock) FROM pg_stat_database_conflicts";
                assertThat(answer(other, conflicts)).isEqualTo("0");
            }
        }
    }

    private static int count(Connection reader, Connection writer, Connection other)
            throws SQLException, InterruptedException {
        reader.setAutoCommit(false);
        try (var query = reader.createStatement()) {
            query.setFetchSize(10);
            var rows = query.executeQuery("SELECT a, b, (SELECT b FROM u WHERE u.a = t.a) FROM t");
            int count = 0;
            while (rows.next()) {
                assertThat(rows.getInt(2)).isEqualTo(rows.getInt(1)).isEqualTo(rows.getInt(3));
                if (count % ROWS_PER_PAUSE == 0) {
                    change(writer, count / ROWS_PER_PAUSE);
                    awaitReplay(writer, other);
                    Thread.sleep(PAUSE);
                }
                count++;
            }
            return count;
        }
    }

    private static void change(Connection writer, int step) throws SQLException {
        answer(
                writer,
                switch (step) {
                    case 10 -> "DROP TABLE t";
                    case 11 -> "TRUNCATE u";
                    default ->
                            step < 10
                                    ? "UPDATE t SET b = b + 1"
                                    : "INSERT INTO v SELECT generate_series(1, 1000)";
                });
    }

    /// The follower shows what was written, soon.
    private static void awaitReplay(Connection writer, Connection other) throws SQLException {
        var written = answer(writer, "SHOW ha.last_commit_lsn");
        answer(other, "WAIT FOR LSN '" + written + "' WITH (TIMEOUT '10s')");
    }

    private static Connection connect(int port, String more) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres%s".formatted(port, more));
    }

    /// The first value of the answer, if there is one.
    private static String answer(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            var rows = statement.getResultSet();
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        }
    }
}
