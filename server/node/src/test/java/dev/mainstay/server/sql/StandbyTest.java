package dev.mainstay.server.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.pgwire.Clients;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.pgwire.RawClient;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Sessions on a follower.
class StandbyTest {

    private static final Pattern ERROR = Pattern.compile("Error\\((.*)\\) Ready");

    private final MemoryReplica replica = new MemoryReplica();
    private PgPort server;
    private Connection session;

    @BeforeEach
    void open() throws IOException, SQLException {
        server = DevServer.open(0, replica);
        try (var first = connect()) {
            // With this setting, sessions become read-only when their node is demoted. DemotionTest
            // tests the default.
            Clients.answer(first, "ALTER SYSTEM SET ha.on_demote = keep");
        }
        session = connect();
    }

    private Connection connect() throws SQLException {
        return Clients.connect(server);
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        server.close();
    }

    /// The first value of the answer, or the error with its code.
    private String answer(String sql) throws SQLException {
        return Clients.answer(session, sql);
    }

    @Test
    void positionsAreAskedOfTheRightNode() throws SQLException {
        assertThat(answer("CREATE TABLE t (a int)")).isEmpty();
        assertThat(answer("SELECT pg_current_wal_lsn() > '0/0'")).isEqualTo("t");
        assertThat(answer("SELECT pg_last_wal_replay_lsn()")).isEqualTo("null");
        assertThat(answer("SELECT pg_promote()")).isEqualTo("55000 recovery is not in progress");
        assertThat(answer("TABLE pg_stat_wal_receiver")).isEqualTo("no row");

        replica.setStandby(true);

        assertThat(answer("SELECT pg_current_wal_lsn()"))
                .isEqualTo("55000 recovery is in progress");
        assertThat(answer("SELECT pg_last_wal_replay_lsn() > '0/0'")).isEqualTo("t");
        assertThat(answer("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("waiting");
        assertThat(answer("SELECT status FROM ha.health")).isEqualTo("unavailable");
        assertThat(answer("SELECT pg_promote()")).isEqualTo("t");
        assertThat(answer("SELECT pg_is_in_recovery()")).isEqualTo("f");
    }

    /// Returns how many of a statement's views needed a read index.
    private long proofs(String sql) throws SQLException {
        long before = replica.proofs();
        assertThat(answer(sql)).isEqualTo("0");
        return replica.proofs() - before;
    }

    @Test
    void aTransactionThatBeganOnTheLeader_readsNothingOld_evenIfAnotherLeadsMeanwhile()
            throws SQLException {
        assertThat(answer("CREATE TABLE t (a int)")).isEmpty();
        assertThat(answer("BEGIN")).isEmpty();

        replica.setStandby(true);

        assertThat(proofs("SELECT count(*) FROM t")).isPositive();
        assertThat(answer("COMMIT")).isEmpty();
        assertThat(proofs("SELECT count(*) FROM t")).isZero();
    }

    @Test
    void theOnlyViewOfATransaction_isProven_thoughItsFirstStatementReadsNoTable()
            throws SQLException {
        assertThat(answer("CREATE TABLE t (a int)")).isEmpty();
        assertThat(answer("BEGIN ISOLATION LEVEL REPEATABLE READ")).isEmpty();

        assertThat(proofs("SELECT 0")).isPositive();
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void readModesAreSetByRoleAndDatabase() throws SQLException {
        assertThat(answer("SHOW ha.read_mode")).isEqualTo("auto");
        answer("ALTER DATABASE postgres SET ha.read_mode = 'bounded'");
        answer("ALTER DATABASE postgres SET ha.max_staleness = '5s'");
        answer("ALTER ROLE postgres SET ha.read_mode = 'strict'");
        session.close();

        session = connect();

        assertThat(answer("SHOW ha.read_mode")).isEqualTo("strict");
        assertThat(answer("SHOW ha.max_staleness")).isEqualTo("5s");
        assertThat(answer("SET ha.read_mode = 'new'"))
                .isEqualTo("22023 invalid value for parameter \"ha.read_mode\": \"new\"");
    }

    @Test
    void aCommitGivesAPosition_thatOthersCanWaitFor() throws SQLException {
        assertThat(answer("SHOW ha.last_commit_lsn")).isEmpty();
        answer("CREATE TABLE t (a int)");
        var position = answer("SHOW ha.last_commit_lsn");

        assertThat(answer("SELECT '" + position + "' = pg_current_wal_lsn()")).isEqualTo("t");
        assertThat(answer("SET ha.min_lsn = '" + position + "'")).isEmpty();
        assertThat(answer("SET ha.min_lsn = 'soon'"))
                .isEqualTo("22023 invalid value for parameter \"ha.min_lsn\": \"soon\"");
    }

    private String status(String id) throws SQLException {
        return answer("SELECT pg_xact_status('" + id + "')");
    }

    @Test
    void aTransactionsFate_isToldByItsNumber() throws SQLException {
        assertThat(answer("CREATE TABLE t (a int)")).isEmpty();
        assertThat(answer("SELECT pg_current_xact_id_if_assigned()")).isEqualTo("null");
        answer("BEGIN");
        answer("INSERT INTO t VALUES (1)");
        var first = answer("SELECT pg_current_xact_id_if_assigned()");
        assertThat(status(first)).isEqualTo("in progress");
        answer("COMMIT");
        assertThat(status(first)).isEqualTo("committed");

        answer("BEGIN");
        var second = answer("SELECT pg_current_xact_id()");
        answer("ROLLBACK");
        assertThat(status(second)).isEqualTo("aborted");
        assertThat(status("3")).isEqualTo("null");

        replica.setStandby(true);
        assertThat(status(first)).isEqualTo("committed");
        assertThat(answer("SELECT pg_current_xact_id()"))
                .isEqualTo("25006 cannot execute pg_current_xact_id() during recovery");
    }

    /// The table has PostgreSQL's answers, and ours where we allow more.
    @Test
    void aStandbyRefusesAndAllows_whatPostgresDoes() throws SQLException, IOException {
        answer("CREATE TABLE t (a int PRIMARY KEY, b text)");
        answer("INSERT INTO t VALUES (1, 'x')");
        answer("CREATE SEQUENCE s");
        answer("CREATE ROLE r");
        replica.setStandby(true);
        var expected = new LinkedHashMap<String, String>();
        var answers = new LinkedHashMap<String, String>();
        for (var line : standbyAnswers()) {
            var parts = line.split("\t", -1);
            expected.put(parts[0], parts[parts.length - 1]);
            answers.put(parts[0], inNewSession(parts[0].split("; ", -1)));
        }

        assertThat(answers).isEqualTo(expected);
    }

    /// The first error, or that there was none.
    private String inNewSession(String... statements) throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            for (var sql : statements) {
                var error = ERROR.matcher(client.run("Q " + sql));
                if (error.find()) {
                    return error.group(1);
                }
            }
            return "ok";
        }
    }

    private static List<String> standbyAnswers() throws IOException {
        try (var table = StandbyTest.class.getResourceAsStream("standby.tsv")) {
            var text = new String(Objects.requireNonNull(table).readAllBytes(), UTF_8);
            return text.lines().filter(line -> !line.startsWith("#")).toList();
        }
    }

    /// The first error, or that there was none.
    private static String last(Connection session, String... statements) throws SQLException {
        for (var sql : statements) {
            var answer = Clients.answer(session, sql);
            if (answer.matches("(?s)\\w{5} .*")) {
                return answer;
            }
        }
        return "ok";
    }

    @Test
    void aStandbysSession_hasTemporaryTables() throws Exception {
        answer("CREATE TABLE t (a int)");
        answer("INSERT INTO t VALUES (1), (2)");
        try (var server = DevServer.open(0, new MemoryReplica(replica).standby())) {
            try (var standby = Clients.connect(server)) {
                var statements =
                        List.of(
                                "CREATE TEMP TABLE u (a int PRIMARY KEY, b text)",
                                "INSERT INTO u SELECT a, 'x' FROM t",
                                "UPDATE u SET b = 'y' WHERE a = 1",
                                "CREATE INDEX ON u (b)",
                                "DELETE FROM u WHERE a = 2",
                                "ANALYZE u",
                                "CREATE TEMP TABLE v AS SELECT * FROM u",
                                "SELECT a INTO TEMP w FROM t",
                                "TRUNCATE w",
                                "DROP TABLE w");
                for (var sql : statements) {
                    assertThat(last(standby, sql)).as(sql).isEqualTo("ok");
                }
                assertThat(Clients.answer(standby, "SELECT b FROM v JOIN t USING (a)"))
                        .isEqualTo("y");
                assertThat(last(standby, "INSERT INTO t SELECT a FROM u")).startsWith("25006 ");
                assertThat(last(standby, "CREATE TABLE x AS SELECT 1")).startsWith("25006 ");
                assertThat(last(standby, "DROP TABLE t")).startsWith("25006 ");
            }
        }
        assertThat(answer("SELECT count(*) FROM pg_class WHERE relname IN ('u', 'v')"))
                .isEqualTo("0");
    }

    @Test
    void queriesStayAtOneState_untilReplayIsResumed_orTheNodeLeads() throws Exception {
        answer("CREATE TABLE t (a int)");
        var follower = new MemoryReplica(replica).standby();
        try (var server = DevServer.open(0, follower);
                var standby = Clients.connect(server)) {
            var state = "SELECT pg_get_wal_replay_pause_state()";
            assertThat(answer("SELECT pg_wal_replay_pause()"))
                    .isEqualTo("55000 recovery is not in progress");
            assertThat(Clients.answer(standby, "SELECT pg_wal_replay_pause()")).isEmpty();
            assertThat(Clients.answer(standby, state)).isEqualTo("paused");
            answer("INSERT INTO t VALUES (1)");
            assertThat(Clients.answer(standby, "SELECT count(*) FROM t")).isEqualTo("0");
            var lag = "SELECT pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()";
            assertThat(Clients.answer(standby, lag)).isEqualTo("t");
            assertThat(Clients.answer(standby, "CREATE TEMP TABLE u (a int)"))
                    .isEqualTo("55000 recovery is paused");

            assertThat(Clients.answer(standby, "SELECT pg_wal_replay_resume()")).isEmpty();
            assertThat(Clients.answer(standby, state)).isEqualTo("not paused");
            assertThat(Clients.answer(standby, "SELECT count(*) FROM t")).isEqualTo("1");

            Clients.answer(standby, "SELECT pg_wal_replay_pause()");
            answer("INSERT INTO t VALUES (2)");
            replica.setStandby(true);
            follower.setStandby(false);
            assertThat(Clients.answer(standby, "SELECT count(*) FROM t")).isEqualTo("2");
        }
    }

    @Test
    void whatIsNotifiedOnTheLeader_isHeardOnAStandby_inTheOrderOfCommits() throws Exception {
        try (var standby = DevServer.open(0, new MemoryReplica(replica).standby());
                var listener = new RawClient(standby.port(), "postgres")) {
            listener.run("Q LISTEN a; LISTEN b");
            answer("NOTIFY b, 'first'");
            answer("BEGIN");
            answer("NOTIFY a, 'second'");
            answer("NOTIFY a, 'second'");
            answer("SELECT pg_notify('a', 'third')");
            answer("SELECT pg_notify('other', '')");
            answer("COMMIT");
            answer("BEGIN");
            answer("NOTIFY a, 'never'");
            answer("ROLLBACK");
            answer("NOTIFY b, 'last'");

            for (var payload : List.of("first", "second", "third", "last")) {
                assertThat(listener.nextPayload()).isEqualTo(payload);
            }
        }
    }

    @Test
    void aSessionOutlivesItsNodesLeadership_butWhatItWroteMustBeginAgain() throws SQLException {
        answer("CREATE TABLE t (a int)");
        answer("BEGIN");
        answer("INSERT INTO t VALUES (1)");

        replica.setStandby(true);

        assertThat(answer("INSERT INTO t VALUES (2)")).startsWith("40001 ");
        answer("ROLLBACK");
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("0");
        assertThat(answer("SHOW in_hot_standby")).isEqualTo("on");
        assertThat(answer("INSERT INTO t VALUES (2)")).startsWith("25006 ");

        replica.setStandby(false);

        assertThat(answer("INSERT INTO t VALUES (2)")).isEmpty();
    }

    @Test
    void sequencesGoOnWhereTheyWereSet_alsoIfTheyWereSetOnAnotherNode() throws Exception {
        answer("CREATE SEQUENCE s");
        assertThat(answer("SELECT nextval('s')")).isEqualTo("1");
        var other = new MemoryReplica(replica);
        try (var node = DevServer.open(0, other);
                var there = Clients.connect(node)) {
            replica.setStandby(true);
            other.setStandby(false);
            Clients.answer(there, "SELECT setval('s', 100)");
            other.setStandby(true);
            replica.setStandby(false);
        }

        assertThat(answer("SELECT nextval('s')")).isEqualTo("101");
    }

    @Test
    void m4_clientsHearThatTheRoleHasChanged_withTheirNextAnswer_orWhileTheyAreIdle()
            throws Exception {
        try (var client = new RawClient(server.port(), "postgres")) {
            replica.setStandby(true);
            assertThat(client.run("Q select 1"))
                    .endsWith(" in_hot_standby=on transaction_read_only=on Ready(I)");

            replica.setStandby(false);
            server.announceRole();
            assertThat(client.next()).isEqualTo("in_hot_standby=off");
            assertThat(client.next()).isEqualTo("transaction_read_only=off");
        }
    }

    @Test
    void m4_aClientHearsWhetherItsNextTransactionMayWrite_onlyWhenTheRoleChanges()
            throws Exception {
        try (var client = new RawClient(server.port(), "postgres")) {
            assertThat(client.run("Q BEGIN READ ONLY")).doesNotContain("transaction_read_only");

            replica.setStandby(true);
            assertThat(client.run("Q SELECT 1")).contains("transaction_read_only=on");

            replica.setStandby(false);
            assertThat(client.run("Q SHOW transaction_read_only"))
                    .contains("Row(on)", "transaction_read_only=off");

            client.run("Q COMMIT");
            replica.setStandby(true);
            client.run("Q SET default_transaction_read_only = on");
            replica.setStandby(false);
            assertThat(client.run("Q SELECT 1"))
                    .contains("in_hot_standby=off transaction_read_only=on");
        }
    }

    @Test
    void c1_c2_aQueryOfAFollower_endsAsItBegan_whateverTheLeaderDoes() throws Exception {
        answer("CREATE TABLE t (a int PRIMARY KEY, b int)");
        answer("INSERT INTO t SELECT i, i FROM generate_series(1, 500) i");
        answer("CREATE TABLE u AS TABLE t");
        answer("CREATE INDEX ON u (a)");
        try (var node = DevServer.open(0, new MemoryReplica(replica).standby());
                var there = Clients.connect(node);
                var query = there.createStatement()) {
            there.setAutoCommit(false);
            query.setFetchSize(10);
            var rows = query.executeQuery("SELECT a, b, (SELECT b FROM u WHERE u.a = t.a) FROM t");
            int count = 0;
            while (rows.next()) {
                if (count == 0) {
                    for (int i = 0; i < 10; i++) {
                        assertThat(answer("UPDATE t SET b = b + 1")).isEmpty();
                    }
                    assertThat(answer("DROP TABLE t")).isEmpty();
                    assertThat(answer("TRUNCATE u")).isEmpty();
                }
                count++;
                assertThat(rows.getInt(2)).isEqualTo(rows.getInt(1)).isEqualTo(rows.getInt(3));
            }
            assertThat(count).isEqualTo(500);
            there.rollback();
            assertThat(Clients.answer(there, "SELECT count(*) FROM u")).isEqualTo("0");
            assertThat(
                            Clients.answer(
                                    there, "SELECT confl_snapshot FROM pg_stat_database_conflicts"))
                    .isEqualTo("0");
        }
    }

    /// With `ha.route = leader`.
    @Test
    void aRoutedSession_writesOnANodeThatDoesNotLead() throws Exception {
        answer("CREATE TABLE t (a serial PRIMARY KEY, b int)");
        answer("INSERT INTO t (b) VALUES (1)");
        try (var node = DevServer.open(0, new MemoryReplica(replica).standby());
                var there = Clients.connect(node)) {
            assertThat(Clients.answer(there, "SHOW in_hot_standby")).isEqualTo("on");
            assertThat(Clients.answer(there, "SET ha.route = leader")).isEmpty();
            assertThat(Clients.answer(there, "SHOW in_hot_standby")).isEqualTo("off");
            assertThat(Clients.answer(there, "SHOW transaction_read_only")).isEqualTo("off");
            assertThat(Clients.answer(there, "SELECT pg_is_in_recovery()")).isEqualTo("f");

            Clients.answer(there, "BEGIN");
            assertThat(Clients.answer(there, "INSERT INTO t (b) VALUES (2) RETURNING a"))
                    .isEqualTo("2");
            assertThat(Clients.answer(there, "UPDATE t SET b = b + 1")).isEmpty();
            assertThat(answer("SELECT b FROM t WHERE a = 1 FOR UPDATE NOWAIT"))
                    .startsWith("55P03 ");
            Clients.answer(there, "COMMIT");

            assertThat(answer("SELECT sum(b) FROM t")).isEqualTo("5");
            assertThat(answer("INSERT INTO t (b) VALUES (3) RETURNING a")).isEqualTo("3");
            assertThat(Clients.answer(there, "SELECT last_value FROM t_a_seq")).isEqualTo("3");
            assertThat(Clients.answer(there, "ALTER TABLE t ADD c text DEFAULT 'x'")).isEmpty();
            assertThat(answer("SELECT c FROM t")).isEqualTo("x");
        }
    }

    /// The syntax and the answers are those of PostgreSQL 19, except on the leader without a mode.
    @Test
    void waitsForPositions() throws SQLException {
        answer("CREATE TABLE t (a int)");
        var position = answer("SHOW ha.last_commit_lsn");
        var wait = "WAIT FOR LSN '" + position + "'";
        assertThat(answer(wait)).isEqualTo("success");
        assertThat(answer(wait + " WITH (MODE 'standby_flush', NO_THROW)"))
                .isEqualTo("not in recovery");
        assertThat(answer(wait + " WITH (MODE 'standby_replay')"))
                .isEqualTo("55000 recovery is not in progress");

        replica.setStandby(true);

        assertThat(answer(wait + " WITH (mode 'standby_replay', timeout '1s')"))
                .isEqualTo("success");
        assertThat(answer(wait + " WITH (MODE 'primary_flush')"))
                .isEqualTo("55000 recovery is in progress");
        assertThat(answer("WAIT FOR LSN 'FF/0' WITH (TIMEOUT 5, NO_THROW)")).isEqualTo("timeout");
        assertThat(answer("wait for lsn 'FF/0' with (timeout '0.01s')"))
                .startsWith(
                        "57014 timed out while waiting for target LSN FF/00000000 to be replayed;"
                                + " current standby_replay LSN 0/");
        assertThat(answer(wait + " WITH (TIMEOUT '-1')"))
                .isEqualTo("22023 timeout cannot be negative");
        assertThat(answer(wait + " WITH (LATER)"))
                .isEqualTo("42601 option \"later\" not recognized");
        answer("BEGIN ISOLATION LEVEL REPEATABLE READ");
        answer("SELECT count(*) FROM t");
        assertThat(answer(wait)).startsWith("55000 WAIT FOR must be called without");
    }

    @Test
    void aNodeThatStops_letsTransactionsEnd() throws Exception {
        answer("CREATE TABLE t (a int)");
        var idle = connect();
        answer("BEGIN");
        answer("INSERT INTO t VALUES (1)");
        var stopping = Thread.startVirtualThread(() -> server.drain(Duration.ofMinutes(1)));

        var last = "1";
        while (last.equals("1")) {
            last = Clients.answer(idle, "SELECT 1");
        }
        assertThat(last).startsWith("57P01 ");
        assertThat(answer("INSERT INTO t VALUES (2)")).isEmpty();
        assertThat(answer("COMMIT")).isEmpty();
        assertThat(answer("SELECT 1")).startsWith("57P01 ");
        assertThat(stopping.join(Duration.ofMinutes(1))).isTrue();
        idle.close();
    }

    @Test
    void whoCannotHaveAnAdvisoryLockBack_afterAChangeOfLeader_isSentAway() throws Exception {
        var second = new MemoryReplica(replica).standby();
        try (var node = DevServer.open(0, second);
                var there = Clients.connect(node)) {
            answer("SELECT pg_advisory_lock(1)");
            assertThat(Clients.answer(there, "SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
            replica.setSilent();
            second.setStandby(false);
            replica.setStandby(true);
            assertThat(Clients.answer(there, "SELECT pg_try_advisory_lock(1)")).isEqualTo("t");

            server.renewLocks();

            var last = "1";
            while (last.equals("1")) {
                last = answer("SELECT 1");
            }
            assertThat(last).startsWith("57P01 ");
        }
    }

    @Test
    void holdersOfAdvisoryLocks_endWithTheLease_whetherIdleOrAsleep() throws Exception {
        var clock = new AtomicLong();
        replica.setLeaseClock(clock::get);
        try (var idle = connect();
                var asleep = connect()) {
            Clients.answer(idle, "SELECT pg_advisory_lock(1)");
            var sleep =
                    new FutureTask<>(() ->
                            Clients.answer(
                                    asleep, "SELECT pg_advisory_xact_lock(2), pg_sleep(100)"));
            Thread.startVirtualThread(sleep);
            var held = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'";
            Await.until("both hold their locks", () -> answer(held).equals("2"));
            replica.failProofs(false);
            clock.set(LockLease.HOLD.toNanos());

            server.renewLocks();

            replica.allowProofs();
            assertThat(sleep.get()).startsWith("57P01 ");
            Await.until("both have ended", () -> answer(held).equals("0"));
        }
    }

    @Test
    void revisionsAndPositions_areConverted() throws SQLException {
        answer("INSERT INTO ha.kv VALUES ('a', '1')");
        var first = answer("SELECT pg_current_wal_lsn()");
        var revision = answer("SELECT mod_revision FROM ha.kv");
        answer("INSERT INTO ha.kv VALUES ('b', '2')");

        assertThat(answer("SELECT ha.lsn_of_revision(" + revision + ")")).isEqualTo(first);
        assertThat(answer("SELECT ha.revision_of_lsn('" + first + "')")).isEqualTo(revision);
        assertThat(answer("SELECT ha.revision_of_lsn('" + first + "'::pg_lsn - 1) + 1"))
                .isEqualTo(revision);
        assertThat(
                        answer(
                                "SELECT ha.revision_of_lsn(pg_current_wal_lsn()) ="
                                        + " max(mod_revision) FROM ha.kv"))
                .isEqualTo("t");
        assertThat(answer("SELECT ha.revision_of_lsn(ha.lsn_of_revision(1))")).isEqualTo("1");
        assertThat(answer("SELECT ha.lsn_of_revision(999)"))
                .isEqualTo("22023 revision 999 does not exist");
        assertThat(answer("SELECT ha.revision_of_lsn('FFFFFFFF/0')")).startsWith("22023 ");
    }

    @Test
    void thePositionOfACommit_comesWithIt_toThoseWhoAsk() throws Exception {
        answer("CREATE TABLE t (a int)");
        try (var client = new RawClient(server.port(), "postgres")) {
            assertThat(client.run("Q insert into t values (1)")).doesNotContain("lsn");
            client.run("Q set ha.report_commit_lsn = on");
            client.run("Q set synchronous_commit = off");

            assertThat(client.run("Q insert into t values (2)"))
                    .endsWith(
                            " ha.last_commit_lsn=%s Ready(I)"
                                    .formatted(answer("SELECT pg_current_wal_lsn()")));
        }
    }

    @Test
    void theChaptersSettings_sayWhatIsTrueHere() throws SQLException {
        assertThat(answer("SHOW max_standby_streaming_delay")).isEqualTo("-1");
        assertThat(answer("SHOW idle_replication_slot_timeout")).isEqualTo("7d");
        assertThat(answer("SHOW synchronized_standby_slots")).isEmpty();
        assertThat(answer("SHOW sync_replication_slots")).isEqualTo("off");
        assertThat(answer("SHOW primary_conninfo")).isEmpty();
        assertThat(answer("SELECT extra_desc FROM pg_settings WHERE name =" + " 'wal_keep_size'"))
                .isEqualTo("Has no effect in Mainstay.");
        assertThat(answer("ALTER SYSTEM SET wal_keep_size = '1GB'")).startsWith("0A000 ");
        assertThat(answer("ALTER ROLE postgres SET recovery_min_apply_delay = '1h'"))
                .startsWith("55P02 ");
        assertThat(answer("SET ha.no_such_thing = 1")).startsWith("42602 ");
        assertThat(answer("ALTER ROLE postgres SET ha.no_such_thing = 1")).startsWith("42602 ");
        assertThat(answer("ALTER SYSTEM SET ha.allow_voter_pause = off")).isEmpty();

        replica.setStandby(true);

        assertThat(answer("SHOW primary_conninfo")).isEqualTo("host=127.0.0.1 port=1");
        assertThat(answer("SELECT pg_wal_replay_pause()"))
                .isEqualTo("55000 recovery cannot be paused on a member that votes");
    }

    @Test
    void theDetailsOfReplication_needPgReadAllStats() throws Exception {
        try (var two = DevServer.open(0, new MemoryReplica(), "n2");
                var other = Clients.connect(two)) {
            var senders =
                    "SELECT concat(count(application_name), count(replay_lsn)) FROM"
                            + " pg_stat_replication";
            Clients.answer(other, "CREATE ROLE plain; SET ROLE pg_monitor");
            assertThat(Clients.answer(other, senders)).isEqualTo("11");
            Clients.answer(other, "SET ROLE plain");
            assertThat(Clients.answer(other, senders)).isEqualTo("10");
        }
        answer("CREATE ROLE plain; SET ROLE plain");
        replica.setStandby(true);
        assertThat(answer("SELECT concat(count(pid), count(status)) FROM pg_stat_wal_receiver"))
                .isEqualTo("10");
        assertThat(answer("SHOW primary_conninfo")).startsWith("42501 ");
    }

    @Test
    void aRole_cannotLowerItsOwnLeastDurability() throws SQLException {
        answer("CREATE ROLE r");
        answer("ALTER ROLE r SET ha.min_synchronous_commit = on");
        answer("SET SESSION AUTHORIZATION r");

        assertThat(answer("ALTER ROLE r SET work_mem = '1MB'")).isEmpty();
        assertThat(answer("ALTER ROLE r SET ha.min_synchronous_commit = off")).startsWith("42501 ");
        assertThat(answer("ALTER ROLE r RESET ha.min_synchronous_commit")).startsWith("42501 ");
        assertThat(answer("ALTER ROLE r RESET ALL")).isEmpty();
        assertThat(answer("SELECT setconfig FROM pg_db_role_setting"))
                .isEqualTo("{ha.min_synchronous_commit=on}");
    }

    @Test
    void aUser_becomesOnlyThoseOfWhichItIsAMember() throws SQLException {
        answer("CREATE ROLE far; CREATE ROLE near NOINHERIT IN ROLE far");
        answer("CREATE ROLE app LOGIN NOINHERIT IN ROLE near");
        answer(
                "CREATE FUNCTION who() RETURNS text SECURITY DEFINER LANGUAGE plpgsql"
                        + " AS 'BEGIN RETURN current_user; END'");
        try (var app = Clients.connect(server, "app")) {
            assertThat(Clients.answer(app, "SET ROLE postgres"))
                    .isEqualTo("42501 permission denied to set role \"postgres\"");
            assertThat(Clients.answer(app, "SELECT set_config('role', 'postgres', false)"))
                    .startsWith("42501 ");
            assertThat(Clients.answer(app, "SET SESSION AUTHORIZATION postgres"))
                    .startsWith("42501 ");
            assertThat(Clients.answer(app, "SET ROLE far")).isEmpty();
            assertThat(Clients.answer(app, "SELECT who() || ' ' || current_user"))
                    .isEqualTo("postgres far");
            assertThat(Clients.answer(app, "DISCARD ALL")).isEmpty();
        }
        answer("ALTER ROLE app SET role = postgres");
        try (var app = Clients.connect(server, "app")) {
            assertThat(Clients.answer(app, "SELECT current_user")).isEqualTo("app");
        }
        var url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=app&options=-c%%20role=postgres"
                        .formatted(server.port());
        assertThatThrownBy(() -> DriverManager.getConnection(url))
                .hasMessageContaining("permission denied");
    }

    @Test
    void whoWantsTheLeaderOnly_isSentAway_whenItsNodeLeadsNoLonger() throws Exception {
        answer("ALTER DATABASE postgres SET ha.on_demote = terminate");
        try (var ended = new RawClient(server.port(), "postgres");
                var routed = connect()) {
            Clients.answer(routed, "SET ha.route = leader");
            replica.setStandby(true);
            try (var late = connect()) {
                server.announceRole();

                var last = ended.next();
                while (last.matches("(in_hot_standby|transaction_read_only)=on")) {
                    last = ended.next();
                }
                assertThat(last).contains("57P01");
                for (var kept : List.of(session, routed, late)) {
                    assertThat(Clients.answer(kept, "SHOW hot_standby")).isEqualTo("on");
                }
            }
        }
    }

    @Test
    void howLongANodeThatStopsWaits_isSetForAll() throws Exception {
        var sessions = DevServer.sessions(5);
        assertThat(sessions.drainTimeout()).hasSeconds(8);
        try (var port = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
                var other = Clients.connect(port)) {
            assertThat(Clients.answer(other, "ALTER SYSTEM SET ha.drain_timeout = '30s'"))
                    .isEmpty();

            assertThat(sessions.drainTimeout()).hasSeconds(30);
        }
    }

    @Test
    void membersTell_howFarTheyAre() throws Exception {
        try (var two = DevServer.open(0, new MemoryReplica(), "n2");
                var other = Clients.connect(two)) {
            assertThat(
                            Clients.answer(
                                    other,
                                    "SELECT flush_lsn - replay_lsn FROM pg_stat_replication"))
                    .isEqualTo("1");
            assertThat(Clients.answer(other, "SELECT max(staleness_ms) FROM ha.members"))
                    .isEqualTo("7");
            assertThat(
                            Clients.answer(
                                    other,
                                    "SELECT u::text FROM ha.upgrade_status u WHERE name = 'n2'"))
                    .isEqualTo("(n2,test,3,2,1a2b3c4d)");
            assertThat(Clients.answer(other, "SELECT max(revision) FROM ha.apply_stats"))
                    .isEqualTo("2");
            var bandwidth = "SELECT b::text FROM ha.replication_bandwidth b WHERE name = 'n2'";
            assertThat(Clients.answer(other, bandwidth)).isEqualTo("(n2,5,6)");
        }
    }

    @Test
    void sessionsAreStopped_byThoseWhoMay() throws SQLException {
        answer("CREATE ROLE r");
        answer("CREATE ROLE victim LOGIN");
        try (var victim = Clients.connect(server, "victim");
                var other = connect()) {
            var pid = Clients.answer(victim, "SELECT pg_backend_pid()");
            Clients.answer(other, "SET ROLE r");
            assertThat(Clients.answer(other, "SELECT pg_terminate_backend(" + pid + ")"))
                    .startsWith("42501 must be a member");
            assertThat(Clients.answer(other, "SELECT ha.cancel('n1', " + pid + ")"))
                    .startsWith("42501 ");
            answer("GRANT pg_signal_backend TO r");
            assertThat(
                            Clients.answer(
                                    other,
                                    "SELECT pg_cancel_backend("
                                            + answer("SELECT pg_backend_pid()")
                                            + ")"))
                    .isEqualTo("42501 must be a superuser to cancel superuser query");
            assertThat(Clients.answer(other, "SELECT ha.cancel('n1', -1)")).isEqualTo("f");
            assertThat(
                            Clients.answer(
                                    victim,
                                    "SELECT ha.cancel('n1', pg_backend_pid()), pg_sleep(60)"))
                    .startsWith("57014 ");

            assertThat(Clients.answer(other, "SELECT ha.terminate('n1', " + pid + ")"))
                    .isEqualTo("t");
            assertThat(Clients.answer(victim, "SELECT 1")).startsWith("57P01 ");
        }
    }
}
