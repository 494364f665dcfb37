package dev.mainstay.server.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLException;

/// Commits that wait for more than the majority, on a node whose other members never answer.
class CommitWaitTest {

    private PgPort server;
    private Connection session;

    private MemoryReplica replica;

    @BeforeEach
    void open() throws IOException, SQLException {
        replica = new MemoryReplica();
        server = DevServer.open(0, replica);
        session = connect();
        answer("CREATE TABLE t (a int PRIMARY KEY)");
    }

    private Connection connect() throws SQLException {
        return connect(server);
    }

    private static Connection connect(PgPort server) throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {server.port()});
        source.setUser("postgres");
        source.setDatabaseName("postgres");
        return source.getConnection();
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        server.close();
    }

    private String answer(String sql) throws SQLException {
        return answer(session, sql);
    }

    private static String answer(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                var warning = statement.getWarnings();
                return warning == null ? "" : String.valueOf(warning.getMessage());
            }
            var rows = statement.getResultSet();
            return rows.next() ? String.valueOf(rows.getString(1)) : "no row";
        } catch (PSQLException e) {
            var error = Objects.requireNonNull(e.getServerErrorMessage());
            return error.getMessage()
                    + (error.getDetail() == null ? "" : " / " + error.getDetail());
        }
    }

    @Test
    void s1_offWaitsForNoMajority_butNobodySeesWhatHasNone() throws SQLException {
        answer("SET synchronous_commit = off");
        replica.loseMajority();

        assertThat(answer("INSERT INTO t VALUES (1)")).isEmpty();
        assertThat(answer("INSERT INTO t VALUES (2)")).isEmpty();
        try (var other = connect()) {
            assertThat(answer(other, "SELECT count(*) FROM t")).isEqualTo("0");
        }
        Thread.startVirtualThread(() -> replica.findMajority(false));
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("2");
        assertThat(answer("UPDATE t SET a = 3 WHERE a = 2")).isEmpty();
        assertThat(answer("SELECT sum(a) FROM t")).isEqualTo("4");
    }

    @Test
    void s2_whatIsLostWithALeader_isTold() throws SQLException {
        answer("SET synchronous_commit = off");
        replica.loseMajority();
        answer("INSERT INTO t VALUES (1)");
        answer("INSERT INTO t VALUES (2)");
        replica.findMajority(true);

        assertThat(answer("INSERT INTO t VALUES (2)"))
                .isEqualTo("2 committed transactions were lost when the leader changed");
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("1");

        answer("SET ha.on_lost_commit = error");
        replica.loseMajority();
        answer("INSERT INTO t VALUES (3)");
        replica.findMajority(true);
        assertThat(answer("SELECT 1"))
                .startsWith("a committed transaction was lost when the leader changed");
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void s2_aLostCommit_endsItsSession_ifThatHasAskedForIt() throws SQLException {
        answer("SET synchronous_commit = off");
        answer("SET ha.on_lost_commit = terminate");
        replica.loseMajority();
        answer("INSERT INTO t VALUES (1)");
        replica.findMajority(false);
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("1");

        replica.loseMajority();
        answer("INSERT INTO t VALUES (2)");
        replica.findMajority(true);

        try (var statement = session.createStatement();
                var other = connect()) {
            assertThatThrownBy(() -> statement.execute("INSERT INTO t VALUES (3)"))
                    .hasFieldOrPropertyWithValue("SQLState", "57P01")
                    .hasMessageContaining("a committed transaction was lost");
            assertThat(session.isValid(0)).isFalse();
            assertThat(answer(other, "SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    /// Losing an earlier commit also loses this one.
    @Test
    void s2_aLaterCommitOfTheSession_doesNotSurviveALostOne() throws Exception {
        answer("SET synchronous_commit = off");
        for (boolean isKnown : new boolean[] {true, false}) {
            replica.loseMajority();
            answer("INSERT INTO t VALUES (1)");
            answer("BEGIN");
            answer("SET LOCAL synchronous_commit = on");
            answer("INSERT INTO t VALUES (2)");
            var taken = Thread.startVirtualThread(() -> replica.findMajority(true));
            if (isKnown) {
                taken.join();
            }

            assertThat(answer("COMMIT")).startsWith("could not serialize access");
            assertThat(answer("SELECT count(*) FROM t")).isEqualTo("0");
        }
    }

    @Test
    void s3_s4_theLevelIsSetForATransaction_orForARole() throws SQLException {
        answer("BEGIN");
        answer("SET LOCAL synchronous_commit = off");
        answer("INSERT INTO t VALUES (1)");
        replica.loseMajority();
        assertThat(answer("COMMIT")).isEmpty();
        assertThat(answer("SHOW synchronous_commit")).isEqualTo("on");
        replica.findMajority(false);

        answer("ALTER ROLE postgres SET synchronous_commit = off");
        try (var other = connect()) {
            assertThat(answer(other, "SHOW synchronous_commit")).isEqualTo("off");
        }
    }

    @Test
    void s5_aCommitWaitsForNamedMembers_untilItIsCancelled() throws Exception {
        answer("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n2)'");
        try (var other = connect();
                var statement = session.createStatement()) {
            var committing =
                    new FutureTask<>(() -> {
                        statement.execute("INSERT INTO t VALUES (1)");
                        return statement.getWarnings().getMessage();
                    });
            Thread.startVirtualThread(committing);
            // Others see the row meanwhile.
            while (!answer(other, "SELECT count(*) FROM t").equals("1") || !committing.isDone()) {
                if (answer(other, "SELECT count(*) FROM t").equals("1")) {
                    statement.cancel();
                }
            }
            assertThat(committing.get())
                    .isEqualTo("canceling wait for synchronous replication due to user request");
        }
    }

    @Test
    void s6_s8_aCommitWaitsForNamedMembers_untilItsPatienceEnds() throws SQLException {
        assertThat(answer("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n2, n3)'"))
                .isEqualTo("member \"n2\" does not exist");
        assertThat(answer("SELECT is_member FROM ha.sync_check WHERE name = 'n3'")).isEqualTo("f");
        assertThat(answer("SHOW synchronous_standby_names")).isEqualTo("ANY 1 (n2, n3)");
        answer("SET ha.sync_wait_timeout = 10");

        assertThat(answer("INSERT INTO t VALUES (1)"))
                .isEqualTo(
                        "canceling wait for synchronous replication due to ha.sync_wait_timeout");
        answer("BEGIN");
        answer("SET LOCAL synchronous_commit = local");
        answer("INSERT INTO t VALUES (2)");
        assertThat(answer("COMMIT")).isEmpty();
        assertThat(answer("SELECT count(*) FROM t")).isEqualTo("2");
        assertThat(answer("SHOW synchronous_commit")).isEqualTo("on");

        answer("SET synchronous_commit = off");
        assertThat(answer("ALTER SYSTEM RESET synchronous_standby_names")).isEmpty();
        answer("RESET synchronous_commit");
        assertThat(answer("INSERT INTO t VALUES (3)")).isEmpty();
    }

    @Test
    void s7_followersAreShown_asCommitsWaitForThem() throws Exception {
        var states =
                "SELECT string_agg(application_name || ' ' || sync_state, ', '"
                        + " ORDER BY application_name) FROM pg_stat_replication";
        try (var three = DevServer.open(0, new MemoryReplica(), "n2", "n3");
                var session = connect(three)) {
            answer(session, "SET synchronous_commit = local");
            assertThat(answer(session, states)).isEqualTo("n2 quorum, n3 quorum");
            var whoFeeds =
                    "SELECT concat_ws(' ', pid, client_port, backend_start <= reply_time)"
                            + " FROM pg_stat_replication WHERE application_name = 'n3'";
            assertThat(answer(session, whoFeeds)).isEqualTo("102 3 t");
            answer(session, "ALTER SYSTEM SET synchronous_standby_names = 'FIRST 1 (n3, n2)'");
            assertThat(answer(session, states)).isEqualTo("n2 potential, n3 sync");
            answer(session, "ALTER SYSTEM SET synchronous_standby_names = '*'");
            assertThat(answer(session, states)).isEqualTo("n2 sync, n3 potential");
            answer(session, "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n3, n2)'");
            assertThat(answer(session, states)).isEqualTo("n2 quorum, n3 quorum");
        }
    }

    /// Answers are those of PostgreSQL.
    @Test
    void namesOfMembers_areRead() throws SQLException {
        var wrong = "invalid value for parameter \"synchronous_standby_names\": ";
        for (var good : new String[] {"a,\"B c\",*", "any 1 (*)", "2 (a, b)", "First 1 (a)", ""}) {
            assertThat(set(good)).as(good).matches("(member .* does not exist)?");
            answer("ALTER SYSTEM RESET ALL");
        }
        assertThat(set("a b")).isEqualTo(wrong + "\"a b\" / syntax error at or near \"b\"");
        assertThat(set("ANY 2 (a"))
                .isEqualTo(wrong + "\"ANY 2 (a\" / syntax error at end of input");
        assertThat(set("2 ()")).isEqualTo(wrong + "\"2 ()\" / syntax error at or near \")\"");
        assertThat(set("first")).isEqualTo(wrong + "\"first\" / syntax error at end of input");
        assertThat(set("a-b")).isEqualTo(wrong + "\"a-b\" / syntax error at or near \"-\"");
        assertThat(set("ANY 0 (a)"))
                .isEqualTo("number of synchronous standbys (0) must be greater than zero");
    }

    private String set(String names) throws SQLException {
        answer("SET synchronous_commit = off");
        return answer("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
    }

    @Test
    void anAdministratorSetsTheLeast() throws SQLException {
        answer("SET ha.min_synchronous_commit = on");

        assertThat(answer("SET synchronous_commit = local"))
                .isEqualTo(
                        "invalid value for parameter \"synchronous_commit\": \"local\""
                                + " / ha.min_synchronous_commit is on.");
        assertThat(answer("SET synchronous_commit = remote_apply")).isEmpty();
    }

    @Test
    void theLeast_holdsForASessionThatBeginsWithLess() throws SQLException {
        answer("ALTER SYSTEM SET synchronous_standby_names = 'n7'");
        answer("SET synchronous_commit = local");
        answer("ALTER ROLE postgres SET synchronous_commit = off");
        answer("ALTER ROLE postgres SET ha.min_synchronous_commit = on");
        try (var other = connect()) {
            answer(other, "SET ha.sync_wait_timeout = 1");

            assertThat(answer(other, "INSERT INTO t VALUES (1)")).contains("synchronous");
        }
    }

    @Test
    void theWaitOfAnImplicitCommit_obeysTheStatementsTimeout() throws SQLException {
        answer("SET statement_timeout = 300");
        replica.beforeNextCommit(() ->
                ClusterWait.of(WaitEvent.WAL_WRITE, Duration.ofMinutes(1)).untilWoken(() -> false));

        assertThat(answer("INSERT INTO t VALUES (1)")).contains("statement timeout");
    }
}
