package dev.mainstay.server.sql;

import static dev.mainstay.server.pgwire.Clients.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.pgwire.Clients;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The session watchdog: it releases snapshots that are too old, and ends sessions whose role was
/// dropped.
class SessionWatchdogTest {

    private static final String TOO_OLD = "72000 snapshot too old";

    private final Sessions sessions = DevServer.sessions(10);
    private PgPort server;
    private Connection session;
    private Connection other;

    @BeforeEach
    void open() throws IOException, SQLException {
        server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
        session = Clients.connect(server);
        other = Clients.connect(server);
        answer(other, "CREATE TABLE t (a int PRIMARY KEY)");
        answer(other, "INSERT INTO t SELECT generate_series(1, 100)");
        assertThat(answer(session, "SET ha.max_snapshot_age = '1ms'")).isEmpty();
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        other.close();
        server.close();
    }

    /// A client has its result a moment before its session becomes idle.
    private void growOld() throws InterruptedException {
        for (int look = 0; look < 20; look++) {
            Thread.sleep(15);
            sessions.runWatchdog();
        }
    }

    @Test
    void aTransactionWithOneState_readsNoMore_butCanStillEnd() throws Exception {
        for (var end : new String[] {"COMMIT", "ROLLBACK"}) {
            answer(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            assertThat(answer(session, "INSERT INTO t SELECT max(a) + 1 FROM t")).isEmpty();
            growOld();
            assertThat(answer(session, end)).isEmpty();
            assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("101");
        }

        answer(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer(session, "SELECT count(*) FROM t");
        answer(session, "DECLARE c CURSOR FOR TABLE t");
        answer(session, "SAVEPOINT s");
        growOld();
        assertThat(answer(session, "FETCH c")).isEqualTo(TOO_OLD);
        assertThat(answer(session, "ROLLBACK TO s")).isEmpty();
        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo(TOO_OLD);
        assertThat(answer(session, "ROLLBACK TO s")).isEmpty();
        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo(TOO_OLD);
        assertThat(answer(session, "ROLLBACK")).isEmpty();
        assertThat(answer(other, "SELECT confl_snapshot FROM pg_stat_database_conflicts"))
                .isEqualTo("3");
    }

    @Test
    void readCommitted_goesOn_butForItsCursors() throws Exception {
        answer(session, "BEGIN");
        answer(session, "DECLARE kept CURSOR WITH HOLD FOR TABLE t");
        answer(session, "COMMIT");
        answer(session, "BEGIN");
        answer(session, "INSERT INTO t VALUES (0)");
        answer(session, "DECLARE c CURSOR FOR TABLE t");
        assertThat(answer(session, "FETCH c")).isEqualTo("0");
        growOld();
        answer(other, "DELETE FROM t WHERE a = 1");

        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("100");
        assertThat(answer(session, "FETCH kept")).isEqualTo("1");
        assertThat(answer(session, "FETCH c")).isEqualTo(TOO_OLD);
    }

    @Test
    void aCommitThatWouldHaveToRead_failsAndEndsTheTransaction() throws Exception {
        answer(session, "BEGIN");
        answer(session, "DELETE FROM t WHERE a = 1");
        answer(session, "DECLARE kept CURSOR WITH HOLD FOR TABLE t");
        growOld();

        assertThat(answer(session, "COMMIT")).isEqualTo(TOO_OLD);
        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("100");
    }

    @Test
    void rowsThatADriverFetchesInPieces_doNotJustEnd() throws Exception {
        session.setAutoCommit(false);
        try (var query = session.createStatement()) {
            query.setFetchSize(1);
            var rows = query.executeQuery("TABLE t");
            assertThat(rows.next()).isTrue();
            growOld();

            assertThatThrownBy(rows::next).hasMessageContaining("snapshot too old");
        }
    }

    @Test
    void aQueryThatRuns_isEnded() throws Exception {
        var query = new FutureTask<>(() -> answer(session, "SELECT pg_sleep(600) FROM t"));
        Thread.startVirtualThread(query);

        Await.until(
                "it ends",
                () -> {
                    sessions.runWatchdog();
                    return query.isDone();
                });
        assertThat(query.get()).isEqualTo(TOO_OLD);
    }

    @Test
    void aStatementThatWrites_mayReadPastTheLimit_beforeItsFirstWrite() throws Exception {
        var slow = "(SELECT count(pg_advisory_xact_lock_shared(7)) FROM t)";
        answer(other, "CREATE MATERIALIZED VIEW m AS SELECT " + slow + " n");
        answer(other, "CREATE UNIQUE INDEX ON m (n)");
        assertThat(answer(session, "CREATE TEMP TABLE own (a int)")).isEmpty();
        for (var write :
                List.of(
                        "INSERT INTO t SELECT 1000 + " + slow,
                        "INSERT INTO own SELECT " + slow,
                        "DELETE FROM t WHERE a = " + slow,
                        "WITH w AS (UPDATE t SET a = -1 WHERE a = 1 + 0 * " + slow + ") SELECT ''",
                        "DO $$ BEGIN INSERT INTO t SELECT 2000 + " + slow + "; END $$",
                        "REFRESH MATERIALIZED VIEW CONCURRENTLY m")) {
            answer(other, "SELECT pg_advisory_lock(7)");
            var running = new FutureTask<>(() -> answer(session, write));
            Thread.startVirtualThread(running);
            Await.until(
                    "it waits",
                    () -> sessions.all().stream().anyMatch(one -> one.waitsFor() != null));
            Thread.sleep(5);
            sessions.runWatchdog();
            answer(other, "SELECT pg_advisory_unlock(7)");

            assertThat(running.get()).as(write).isEmpty();
        }
    }

    /// Runs the watchdog as if the disk were short, so many seconds from now.
    private void runShort(int seconds) {
        var _ = sessions.evictSnapshots(true, System.nanoTime() + seconds * 1_000_000_000L);
        sessions.runWatchdog();
    }

    private void takeSnapshot(Connection of) throws Exception {
        answer(of, "RESET ha.max_snapshot_age");
        answer(of, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer(of, "SELECT count(*) FROM t");
        growOld();
    }

    @Test
    void aShortDisk_endsTheOldestSnapshotFirst_ifThatCanFreeSpace() throws Exception {
        try (var younger = Clients.connect(server)) {
            takeSnapshot(session);
            takeSnapshot(younger);
            runShort(20);
            assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("100");

            answer(other, "DELETE FROM t");
            growOld();
            runShort(40);
            growOld();
            assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo(TOO_OLD);
            assertThat(answer(younger, "SELECT count(*) FROM t")).isEqualTo("100");

            runShort(60);
            growOld();
            assertThat(answer(younger, "SELECT count(*) FROM t")).isEqualTo(TOO_OLD);
        }
    }

    @Test
    void aShortDisk_terminatesASession_thatDoesNotGiveItsSnapshotUp() throws Exception {
        takeSnapshot(session);
        answer(session, "INSERT INTO t VALUES (0)");
        var query = new FutureTask<>(() -> answer(session, "SELECT pg_sleep(600)"));
        Thread.startVirtualThread(query);
        Await.until(
                "it runs",
                () -> sessions.all().stream().anyMatch(one -> one.query().contains("pg_sleep")));
        answer(other, "DELETE FROM t WHERE a = 1");
        growOld();

        for (int step = 1; step <= 4; step++) {
            assertThat(query).isNotDone();
            runShort(20 * step);
        }

        assertThat(query.get()).startsWith("72000 terminating connection");
    }

    @Test
    void aState_isKeptUntilTooMuchIsWrittenBehindIt() throws Exception {
        answer(session, "SET ha.max_snapshot_age = 0");
        answer(session, "SET ha.snapshot_space_limit = '100kB'");
        answer(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer(session, "SELECT count(*) FROM t");
        growOld();
        answer(other, "INSERT INTO t SELECT generate_series(101, 200)");
        growOld();
        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("100");

        answer(other, "INSERT INTO t SELECT generate_series(201, 20000)");
        growOld();

        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo(TOO_OLD);
        answer(session, "ROLLBACK");
        answer(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer(session, "SELECT count(*) FROM t");
        growOld();
        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("20000");
    }

    @Test
    void byDefault_aStateIsKept() throws Exception {
        answer(session, "RESET ha.max_snapshot_age");
        assertThat(answer(session, "SHOW ha.max_snapshot_age")).isEqualTo("0");
        answer(session, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer(session, "SELECT count(*) FROM t");
        answer(other, "DELETE FROM t");
        growOld();

        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("100");
    }

    @Test
    void reset_returnsToTheTimeoutOfAlterSystem() throws Exception {
        answer(other, "ALTER SYSTEM SET statement_timeout = '1h'");
        sessions.runWatchdog();
        for (var reset : new String[] {"RESET statement_timeout", "RESET ALL", "DISCARD ALL"}) {
            answer(session, "SET statement_timeout = 0");
            answer(session, reset);
            assertThat(answer(session, "SHOW statement_timeout")).as(reset).isEqualTo("1h");
        }
    }

    @Test
    void sessionsOfADroppedRole_end_ifThatIsWanted() throws Exception {
        answer(other, "CREATE ROLE gone LOGIN");
        try (var orphan = Clients.connect(server, "gone")) {
            assertThat(answer(other, "DROP ROLE gone")).isEmpty();
            sessions.runWatchdog();
            assertThat(answer(orphan, "SELECT 1")).isEqualTo("1");

            assertThat(answer(other, "ALTER SYSTEM SET ha.terminate_dropped_roles = on")).isEmpty();
            sessions.runWatchdog();
            Await.until("it ends", () -> sessions.all().size() == 2);
            assertThat(answer(session, "SELECT 1")).isEqualTo("1");
        }
    }
}
