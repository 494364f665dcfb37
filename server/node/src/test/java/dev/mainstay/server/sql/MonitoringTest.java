package dev.mainstay.server.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.pgwire.RawClient;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// What PostgreSQL's statistics views say of sessions.
class MonitoringTest {

    private PgPort server;

    @BeforeEach
    void open() throws IOException {
        server = DevServer.open(0, new MemoryReplica());
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Connection connect(String application) throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {server.port()});
        source.setUser("postgres");
        source.setDatabaseName("postgres");
        source.setApplicationName(application);
        return source.getConnection();
    }

    /// Rows with their columns joined by blanks.
    private static List<String> rows(Connection session, String sql) throws SQLException {
        var found = new ArrayList<String>();
        try (var statement = session.createStatement()) {
            if (statement.execute(sql)) {
                var rows = statement.getResultSet();
                int columns = rows.getMetaData().getColumnCount();
                while (rows.next()) {
                    var row = new StringBuilder(String.valueOf(rows.getString(1)));
                    for (int i = 2; i <= columns; i++) {
                        row.append(' ').append(rows.getString(i));
                    }
                    found.add(row.toString());
                }
            }
        }
        return found;
    }

    @Test
    void whatWasLost_isShownByTableAndRow_toThoseWhoMayReadIt() throws Exception {
        try (var session = connect("any")) {
            rows(session, "CREATE TABLE t (a int PRIMARY KEY, b text, c int)");
            rows(session, "CREATE INDEX ON t (b)");
            rows(session, "ALTER TABLE t DROP COLUMN c");
            rows(session, "INSERT INTO t VALUES (1, 'a b')");
            var lost = "SELECT unnest(changes) FROM ha.lost_commits";
            assertThat(rows(session, lost))
                    .containsExactly("public.t (1,\"a b\")", "deleted from public.t (1,\"a b\")");
            rows(session, "CREATE ROLE other");
            rows(session, "SET ROLE other");
            assertThat(rows(session, lost)).isEmpty();
            assertThat(rows(session, "SELECT outcome FROM ha.lost_commits")).hasSize(1);
            rows(session, "RESET ROLE; GRANT SELECT ON t TO other; SET ROLE other");
            assertThat(rows(session, lost)).isEmpty();
            rows(session, "RESET ROLE; GRANT HISTORY ON t TO other; SET ROLE other");
            assertThat(rows(session, lost)).hasSize(2);
            rows(session, "RESET ROLE; ALTER TABLE t ENABLE ROW LEVEL SECURITY; SET ROLE other");
            assertThat(rows(session, lost)).isEmpty();
        }
    }

    @Test
    void whoWaits_isShownWithThoseWhoBlockIt() throws Exception {
        try (var first = connect("first");
                var second = connect("second");
                var third = connect("third")) {
            rows(first, "CREATE TABLE t (a int PRIMARY KEY)");
            rows(first, "INSERT INTO t VALUES (1)");
            rows(first, "BEGIN");
            rows(first, "UPDATE t SET a = 2");
            var waiting = Thread.startVirtualThread(() -> update(second));

            var blocked =
                    """
                    SELECT w.application_name, w.wait_event_type, b.application_name
                    FROM pg_stat_activity w JOIN pg_stat_activity b
                        ON b.pid = ANY (pg_blocking_pids(w.pid))
                    """;
            Await.until("a session is blocked", () -> !rows(third, blocked).isEmpty());
            assertThat(rows(third, blocked)).containsExactly("second Lock first");
            assertThat(
                            rows(
                                    third,
                                    """
                                    SELECT b.mode FROM pg_locks w JOIN pg_locks b
                                        ON w.locktype = b.locktype AND w.virtualxid = b.virtualxid
                                            AND w.pid <> b.pid
                                    WHERE NOT w.granted AND b.granted
                                    """))
                    .containsExactly("ExclusiveLock");
            assertThat(
                            rows(
                                    third,
                                    "SELECT DISTINCT relation::regclass, mode FROM pg_locks"
                                            + " WHERE relation >= 16384"))
                    .containsExactly("t RowExclusiveLock");

            rows(first, "ROLLBACK");
            waiting.join();
            assertThat(rows(third, "SELECT 1 FROM pg_locks WHERE relation >= 16384")).isEmpty();
        }
    }

    /// As the connections of `pg_dump -j` do.
    @Test
    void whatOneTransactionSees_othersSeeWhileItIsOpen() throws Exception {
        try (var first = connect("first");
                var second = connect("second")) {
            rows(first, "CREATE TABLE t (a int)");
            rows(first, "BEGIN");
            var name = rows(first, "SELECT pg_export_snapshot()").getFirst();
            rows(second, "INSERT INTO t VALUES (1)");
            rows(second, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            rows(second, "SET TRANSACTION SNAPSHOT '" + name + "'");
            rows(first, "COMMIT");
            assertThat(rows(second, "SELECT count(*) FROM t")).containsExactly("0");
            rows(second, "COMMIT");

            rows(second, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            assertThatThrownBy(() -> rows(second, "SET TRANSACTION SNAPSHOT '" + name + "'"))
                    .hasMessageContaining("invalid snapshot identifier: \"" + name + "\"");
        }
    }

    @Test
    void whatOthersDo_isForThoseWhoMaySeeIt() throws SQLException {
        try (var first = connect("first");
                var second = connect("second")) {
            rows(first, "CREATE ROLE r");
            rows(second, "SET ROLE r");
            var seen = "SELECT usename, application_name, query FROM pg_stat_activity ORDER BY pid";
            assertThat(rows(second, seen).getFirst())
                    .isEqualTo("postgres first <insufficient privilege>");
            rows(first, "GRANT pg_read_all_stats TO r");
            assertThat(rows(second, seen).getFirst())
                    .isEqualTo("postgres first GRANT pg_read_all_stats TO r");
        }
    }

    private static void update(Connection session) {
        try {
            rows(session, "UPDATE t SET a = 3");
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void whatIsSetForAll_isReadWithItsUnit_andGivesWayToWhatIsSetForTheDatabase()
            throws SQLException {
        try (var session = connect("one")) {
            rows(session, "ALTER SYSTEM SET work_mem = '64MB'");
            rows(session, "ALTER SYSTEM SET idle_session_timeout = '1h'");
        }
        try (var session = connect("two")) {
            assertThat(rows(session, "SHOW work_mem")).containsExactly("64MB");
            rows(session, "ALTER DATABASE postgres SET work_mem = '32MB'");
        }
        try (var session = connect("three")) {
            assertThat(rows(session, "SHOW work_mem")).containsExactly("32MB");
            rows(session, "SET work_mem = '16MB'");
            assertThat(rows(session, "SHOW work_mem")).containsExactly("16MB");
        }
    }

    @Test
    void activity_showsWaitEvents_andTheIdOfPgStatStatements() throws Exception {
        try (var watcher = connect("watcher");
                var sleeper = connect("sleeper")) {
            rows(watcher, "CREATE EXTENSION pg_stat_statements");
            rows(sleeper, "SELECT pg_sleep(0)");
            var seen =
                    """
                    SELECT wait_event_type, wait_event, s.query
                    FROM pg_stat_activity JOIN pg_stat_statements s ON queryid = query_id
                    WHERE application_name = 'sleeper'
                    """;
            Await.until(
                    "the session is idle",
                    () ->
                            rows(watcher, seen)
                                    .equals(List.of("Client ClientRead SELECT pg_sleep($1)")));

            var sleep = new FutureTask<>(() -> rows(sleeper, "SELECT pg_sleep(600)"));
            Thread.startVirtualThread(sleep);
            Await.until(
                    "the session sleeps",
                    () ->
                            rows(watcher, seen)
                                    .equals(List.of("Timeout PgSleep SELECT pg_sleep($1)")));
            rows(
                    watcher,
                    "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event ="
                            + " 'PgSleep'");
            assertThatThrownBy(sleep::get).hasMessageContaining("canceling statement");
        }
    }

    @Test
    void sessions_areCountedByHowTheyEnd() throws SQLException {
        try (var watcher = connect("watcher");
                var idle = connect("idle");
                var gone = connect("gone")) {
            connect("polite").close();
            rows(idle, "SET idle_session_timeout = 1");
            gone.abort(Runnable::run);

            var counts =
                    """
                    SELECT sessions_abandoned, sessions_fatal, sessions_killed
                    FROM pg_stat_database WHERE datname = current_database()
                    """;
            Await.until(
                    "both ends are counted",
                    () ->
                            rows(watcher, counts + "AND sessions_abandoned + sessions_fatal > 1")
                                            .size()
                                    == 1);
            assertThat(rows(watcher, counts)).containsExactly("1 1 0");
        }
    }

    @Test
    void tables_areCounted() throws SQLException {
        try (var session = connect("one")) {
            rows(session, "CREATE TABLE t (a int PRIMARY KEY, b int)");
            rows(session, "INSERT INTO t SELECT g, g FROM generate_series(1, 1000) g");
            rows(session, "ANALYZE t");
            rows(session, "UPDATE t SET b = 0 WHERE a = 7");
            rows(session, "DELETE FROM t WHERE b < 3");

            assertThat(
                            rows(
                                    session,
                                    """
                                    SELECT seq_scan, idx_scan, n_tup_ins, n_tup_upd, n_tup_del,
                                        last_analyze > now() - interval '1 hour', analyze_count
                                    FROM pg_stat_user_tables WHERE relname = 't'
                                    """))
                    .containsExactly("1 1 1000 1 3 t 1");
        }
    }

    @Test
    void transactions_areCounted() throws SQLException {
        try (var session = connect("one")) {
            var counts = "SELECT xact_commit, xact_rollback FROM pg_stat_database";
            var before = rows(session, counts).getFirst().split(" ", -1);
            rows(session, "BEGIN");
            rows(session, "ROLLBACK");

            var after = rows(session, counts).getFirst().split(" ", -1);
            assertThat(Integer.parseInt(after[0])).isEqualTo(Integer.parseInt(before[0]) + 1);
            assertThat(Integer.parseInt(after[1])).isEqualTo(Integer.parseInt(before[1]) + 1);
        }
    }

    @Test
    void aSyntaxErrorAndAFailedCommit_countAsRollbacks() throws SQLException {
        try (var session = connect("one")) {
            rows(session, "CREATE TEMP TABLE late (i int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
            var count = "SELECT xact_rollback FROM pg_stat_database";
            int before = Integer.parseInt(rows(session, count).getFirst());
            assertThatThrownBy(() -> rows(session, "SELEC")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> rows(session, "INSERT INTO late VALUES (1), (1)"))
                    .isInstanceOf(SQLException.class);

            assertThat(Integer.parseInt(rows(session, count).getFirst())).isEqualTo(before + 2);
        }
    }

    @Test
    void statements_areCountedWithoutTheirConstants_onceTheExtensionIsThere() throws Exception {
        try (var session = connect("one");
                var simple = new RawClient(server.port(), "postgres")) {
            assertThatThrownBy(() -> rows(session, "TABLE pg_stat_statements"))
                    .hasMessageContaining("does not exist");
            rows(session, "CREATE EXTENSION pg_stat_statements");
            rows(session, "CREATE TABLE t (a int, b text)");
            rows(session, "SELECT pg_stat_statements_reset()");
            rows(session, "INSERT INTO t VALUES (1, 'secret')");
            simple.run("Q insert  into T values (2, 'other')");
            rows(session, "SELECT a FROM t");
            rows(session, "SELECT b FROM t");
            rows(session, "CREATE ROLE r PASSWORD 'secret'");

            var counted =
                    """
                    SELECT pg_stat_statements.query, calls, rows FROM public.pg_stat_statements
                    WHERE query NOT LIKE '%pg_stat%' AND min_exec_time <= max_exec_time ORDER BY 1
                    """;
            assertThat(rows(session, counted))
                    .containsExactly(
                            "CREATE ROLE r PASSWORD $1 1 0",
                            "INSERT INTO t VALUES ($1, $2) 2 2",
                            "SELECT a FROM t 1 2",
                            "SELECT b FROM t 1 2");
            rows(session, "SELECT pg_stat_statements_reset()");
            rows(session, "CREATE TABLE u AS TABLE t");
            rows(session, "SHOW work_mem");
            rows(session, "DO 'BEGIN END'");
            rows(session, "DO 'BEGIN NULL; END'");
            rows(session, "PREPARE p AS TABLE t");
            rows(session, "SET pg_stat_statements.track_utility = off");
            rows(session, "DROP TABLE u");
            rows(session, "EXECUTE p");
            rows(session, "SET pg_stat_statements.track = none");
            rows(session, "SELECT a FROM t");
            assertThat(rows(session, counted))
                    .containsExactlyInAnyOrder(
                            "CREATE TABLE u AS TABLE t 1 2",
                            "SHOW work_mem 1 0",
                            "DO 'BEGIN END' 1 0",
                            "DO 'BEGIN NULL; END' 1 0",
                            "PREPARE p AS TABLE t 1 2");
            rows(session, "SET ROLE r");
            assertThat(
                            rows(
                                    session,
                                    "SELECT DISTINCT query FROM pg_stat_statements WHERE userid ="
                                            + " 10"))
                    .containsExactly("<insufficient privilege>");
            assertThatThrownBy(() -> rows(session, "SELECT pg_stat_statements_reset()"))
                    .hasMessageContaining("permission denied");
        }
    }
}
