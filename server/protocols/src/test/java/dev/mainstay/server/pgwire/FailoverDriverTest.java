package dev.mainstay.server.pgwire;

import static dev.mainstay.server.pgwire.Clients.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.client.jdbc.MainstayDriver;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// The driver for `jdbc:mainstay:` URLs, when a connection is lost at a chosen moment.
class FailoverDriverTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final Sessions sessions = DevServer.sessions(replica, 500);
    private PgPort server;
    private CuttingProxy proxy;
    private Connection other;
    private Connection session;

    @BeforeEach
    void open() throws IOException, SQLException {
        server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
        proxy = new CuttingProxy(server.port());
        other = Clients.connect(server);
        answer(other, "CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t VALUES (0, 0)");
        session = connect(proxy.address(), "");
    }

    @AfterEach
    void close() throws IOException, SQLException {
        session.close();
        other.close();
        proxy.close();
        server.close();
    }

    private static Connection connect(String hosts, String more) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mainstay://"
                        + hosts
                        + "/postgres?user=postgres&sslmode=disable&discoverMembers=false"
                        + more);
    }

    private static void assertFails(String state, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as(e.toString()).isEqualTo(state));
    }

    /// Uses each kind of request, and leaves the table as it was if each took effect once.
    private static void work(Connection on) throws SQLException, IOException {
        try (var add = on.prepareStatement("UPDATE t SET n = n + ? WHERE id = 0");
                var insert =
                        on.prepareStatement("INSERT INTO t (n) VALUES (10)", new String[] {"id"});
                var plain = on.createStatement()) {
            add.setInt(1, 1);
            assertThat(add.executeUpdate()).isOne();
            insert.executeUpdate();
            var keys = insert.getGeneratedKeys();
            keys.next();
            assertThat(answer(on, "SELECT id FROM t WHERE id = lastval()"))
                    .isEqualTo(keys.getString(1));
            var copy = on.unwrap(PGConnection.class).getCopyAPI();
            assertThat(copy.copyIn("COPY t (n) FROM STDIN", new StringReader("100\n"))).isOne();
            on.setAutoCommit(false);
            add.addBatch();
            add.addBatch();
            assertThat(add.executeBatch()).containsExactly(1, 1);
            var savepoint = on.setSavepoint();
            assertThat(answer(on, "SELECT 1 / 0")).startsWith("22012");
            on.rollback(savepoint);
            plain.setFetchSize(2);
            int sum = 0;
            for (var rows = plain.executeQuery("SELECT n FROM t ORDER BY n"); rows.next(); ) {
                sum += rows.getInt(1);
            }
            assertThat(sum).isEqualTo(113);
            assertThat(plain.executeUpdate("DELETE FROM t WHERE id > 0")).isEqualTo(2);
            plain.execute("SET my.key = " + keys.getString(1));
            on.commit();
            on.setAutoCommit(true);
            assertThat(answer(on, "SHOW my.key")).isEqualTo(keys.getString(1));
            assertThat(answer(on, "UPDATE t SET n = n - 3 RETURNING n")).isEqualTo("0");
        }
    }

    private void cutEverywhere(String more, int step) throws SQLException, IOException {
        try (var on = connect(proxy.address(), more)) {
            for (var left : List.of(proxy.answerBytes, proxy.requestBytes)) {
                int at = 0;
                do {
                    left.set(at);
                    work(on);
                    at += step;
                } while (left.getAndSet(Long.MAX_VALUE) > at);
                assertThat(at).isGreaterThan(500);
            }
        }
    }

    @Test
    void aConnectionThatIsLostAnywhere_isNotNoticed() throws SQLException, IOException {
        cutEverywhere("", 61);
    }

    /// pgjdbc then sends a RELEASE together with the COMMIT.
    @Test
    void aLostCommit_isRecovered_alsoBehindAnotherRequest() throws SQLException {
        try (var on = connect(proxy.address(), "&autosave=always&cleanupSavepoints=true")) {
            on.setAutoCommit(false);
            answer(on, "UPDATE t SET n = n + 1");
            answer(on, "UPDATE t SET n = n + 1");
            proxy.answerBytes.set(0);
            on.commit();
            assertThat(answer(other, "SELECT n FROM t")).isEqualTo("2");
        }
    }

    /// The rest of the COPY's data follows the error, and calls for no answer.
    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void aCopyWithABadRow_reportsItsError(int rows) throws SQLException {
        try (var on = connect(proxy.address(), "&socketTimeout=20")) {
            on.setAutoCommit(false);
            var copy = on.unwrap(PGConnection.class).getCopyAPI();
            var data = new StringReader("bad\n".repeat(rows));
            assertFails("22P02", () -> copy.copyIn("COPY t (n) FROM STDIN", data));
            on.rollback();
            assertThat(answer(on, "SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    /// An answer that the node sent earlier could be lost, and would be in no receipt.
    @Test
    void aRequestWhoseAnswerIsReadLater_isSentWithTheNextRequest() throws SQLException {
        try (var on = connect(proxy.address(), "&autosave=always&cleanupSavepoints=true")) {
            on.setAutoCommit(false);
            answer(on, "UPDATE t SET n = n + 1");
            proxy.roundTrips.set(0);
            for (int i = 0; i < 10; i++) {
                answer(on, "UPDATE t SET n = n + 1");
                answer(other, "SELECT pg_sleep(0.01)");
            }
            assertThat(proxy.roundTrips).hasValue(10);
        }
    }

    @Tag("long")
    @Tag("release")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "&preferQueryMode=simple",
                "&prepareThreshold=0",
                "&prepareThreshold=-1",
                "&autosave=always&cleanupSavepoints=true"
            })
    void aConnectionThatIsLostAtAnyMessage_isNotNoticed(String more)
            throws SQLException, IOException {
        cutEverywhere(more, 5);
    }

    @Test
    void withoutAFault_thereIsNoFurtherRoundTrip() throws SQLException, IOException {
        try (var plain =
                DriverManager.getConnection(
                        "jdbc:postgresql://" + proxy.address() + "/postgres?user=postgres")) {
            var counts = new ArrayList<Integer>();
            for (var on : List.of(plain, session)) {
                proxy.roundTrips.set(0);
                work(on);
                counts.add(proxy.roundTrips.get());
            }
            assertThat(counts.getLast()).isPositive().isLessThanOrEqualTo(counts.getFirst());
        }
    }

    private void interruptAfterAReadThatChanges() throws SQLException, IOException {
        session.setAutoCommit(false);
        answer(session, "INSERT INTO t VALUES (1, " + answer(session, "SELECT n FROM t") + ")");
        proxy.cutAll();
        answer(other, "UPDATE t SET n = n + 1");
    }

    @Test
    void aReplayWithAnotherResult_failsTheTransaction_andNotTheConnection() throws Exception {
        interruptAfterAReadThatChanges();
        assertFails("40001", session::commit);

        interruptAfterAReadThatChanges();
        assertThat(answer(session, "INSERT INTO t VALUES (2, 2)")).startsWith("40001");
        proxy.cutAll();
        assertThat(answer(session, "INSERT INTO t VALUES (2, 2)")).startsWith("40001");
        assertFails("40001", session::commit);

        interruptAfterAReadThatChanges();
        session.rollback();

        assertThat(answer(session, "SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void aBatchWhoseTransactionIsLost_commitsNothingBehindIt() throws Exception {
        try (var on = connect(proxy.address(), "&preferQueryMode=simple");
                var batch = on.createStatement()) {
            answer(on, "BEGIN; SELECT random()");
            proxy.cutAll();
            batch.addBatch("COMMIT");
            batch.addBatch("UPDATE t SET n = 1");
            assertFails("40001", batch::executeBatch);
        }
        assertThat(answer(other, "SELECT n FROM t")).isEqualTo("0");
    }

    @Test
    void aReplay_repeatsNoCommit() throws Exception {
        answer(session, "BEGIN; UPDATE t SET n = n + 1; COMMIT AND CHAIN");
        proxy.cutAll();
        assertThat(answer(session, "COMMIT")).startsWith("40001");

        proxy.answerBytes.set(0);
        assertThat(answer(session, "DO $$BEGIN UPDATE t SET n = n + 1; COMMIT; END$$"))
                .startsWith("08007");
        assertThat(answer(other, "SELECT n FROM t")).isEqualTo("2");
    }

    @Test
    void anEffectThatNoRollbackUndoes_isNotRepeated() throws Exception {
        proxy.answerBytes.set(0);
        assertThat(answer(session, "SELECT setval('t_id_seq', 7)")).startsWith("40003");
        assertThat(answer(session, "SELECT setval('t_id_seq', 8)")).isEqualTo("8");
    }

    /// Each of these would fail in another way if it ran twice.
    @Test
    void aCommandThatCommitsInItsOwnWay_isNotRepeated() throws Exception {
        var answers = new ArrayList<String>();
        for (var command :
                List.of(
                        "CREATE DATABASE d",
                        "DROP DATABASE d",
                        "CREATE INDEX CONCURRENTLY i ON t (n)",
                        "DROP INDEX CONCURRENTLY i",
                        "SELECT pg_create_physical_replication_slot('s')",
                        "SELECT pg_drop_replication_slot('s')")) {
            try (var on = connect(proxy.address(), "")) {
                proxy.answerBytes.set(0);
                answers.add(answer(on, command).split(" ", -1)[0]);
            }
        }
        assertThat(answers).containsExactly("", "", "08007", "08007", "40003", "40003");
    }

    @Test
    void aLargeResult_goesOnOnlyIfItBeginsTheSame() throws Exception {
        var query = "SELECT repeat(%s::text, 1000) FROM generate_series(10, 500) g";
        proxy.answerBytes.set(500_000);
        assertThat(answer(session, query.formatted("g"))).startsWith("1010");
        proxy.answerBytes.set(500_000);
        assertThat(answer(session, query.formatted("random()"))).startsWith("40001");
        assertThat(answer(session, "SELECT 1")).isEqualTo("1");
    }

    @Test
    void settingsAndStatements_move() throws Exception {
        answer(session, "CREATE ROLE clerk; SET log_statement = none; SET TIME ZONE 'Asia/Tokyo'");
        answer(session, "PREPARE twice (int) AS SELECT 2 * $1; SET ROLE clerk");
        session.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        answer(session, "BEGIN; SET TIME ZONE 'UTC'; ROLLBACK");
        for (int i = 0; i < 2; i++) {
            proxy.cutAll();
            assertThat(answer(session, "SELECT current_user")).isEqualTo("clerk");
            assertThat(answer(session, "SHOW TimeZone")).isEqualTo("Asia/Tokyo");
            assertThat(answer(session, "SHOW transaction_isolation")).isEqualTo("serializable");
            assertThat(answer(session, "EXECUTE twice (4)")).isEqualTo("8");
        }
        answer(session, "DISCARD ALL");
        proxy.cutAll();
        assertThat(answer(session, "SELECT current_user")).isEqualTo("postgres");
        assertThat(answer(session, "EXECUTE twice (4)")).startsWith("26000");
    }

    @Test
    void aMovedStatement_isNotMisread_afterItsColumnsHaveChanged() throws Exception {
        try (var on = connect(proxy.address(), "&prepareThreshold=-1");
                var query = on.prepareStatement("SELECT n FROM t")) {
            query.executeQuery().close();
            proxy.cutAll();
            answer(other, "ALTER TABLE t ALTER n TYPE real USING 1.5");

            var rows = query.executeQuery();
            rows.next();
            assertThat(rows.getObject(1)).isEqualTo(1.5f);
        }
    }

    @Test
    void stateThatCannotMove_endsTheConnection_untilItIsGivenUp() throws Exception {
        var undone =
                Map.of(
                        "SELECT pg_advisory_lock(1)", "SELECT pg_advisory_unlock(1)",
                        "BEGIN; SELECT pg_advisory_xact_lock(2)", "COMMIT",
                        "LISTEN news", "UNLISTEN news",
                        "CREATE TEMP TABLE mine ()", "DROP TABLE mine",
                        "CREATE FUNCTION pg_temp.f() RETURNS int RETURN 1", "DISCARD TEMP",
                        "DECLARE c CURSOR WITH HOLD FOR SELECT 1", "CLOSE c");
        for (var state : undone.entrySet()) {
            try (var on = connect(proxy.address(), "")) {
                answer(on, state.getKey());
                answer(on, state.getValue());
                proxy.cutAll();
                assertThat(answer(on, "SELECT 1")).as(state.getValue()).isEqualTo("1");

                answer(on, state.getKey());
                proxy.cutAll();
                assertThat(answer(on, "SELECT 1")).as(state.getKey()).startsWith("08006");
                assertThat(on.isClosed()).isTrue();
            }
        }
    }

    @Test
    void aCommitWhoseAnswerIsLost_succeeds_althoughItsSessionCannotMove() throws Exception {
        session.setAutoCommit(false);
        answer(session, "UPDATE t SET n = 1; CREATE TEMP TABLE t (n int)");
        proxy.answerBytes.set(0);

        session.commit();

        assertThat(answer(other, "SELECT n FROM t")).isEqualTo("1");
        assertThat(answer(session, "SELECT n FROM t")).startsWith("08006");
    }

    @Test
    void aTerminatedSession_andACancelledStatement_doNotGoOn() throws Exception {
        try (var slow = session.createStatement()) {
            proxy.cutAll();
            answer(session, "SELECT 1");
            Thread.startVirtualThread(
                    new FutureTask<>(() -> {
                        Await.value(
                                "the statement runs",
                                () ->
                                        answer(
                                                other,
                                                "SELECT count(*) FROM pg_stat_activity WHERE"
                                                        + " wait_event = 'PgSleep'"),
                                "1"::equals);
                        slow.cancel();
                        return true;
                    }));
            assertFails("57014", () -> slow.execute("SELECT pg_sleep(200)"));
            assertFails(
                    "57P01",
                    () ->
                            slow.execute(
                                    "SELECT pg_terminate_backend(pg_backend_pid()),"
                                            + " pg_sleep(200)"));
        }
        assertThat(session.isClosed()).isTrue();
    }

    private static <T> FutureTask<T> start(Callable<T> call) {
        var task = new FutureTask<>(call);
        Thread.startVirtualThread(task);
        return task;
    }

    private void awaitLockWait() {
        Await.value(
                "the statement waits",
                () -> answer(other, "SELECT count(*) FROM pg_locks WHERE NOT granted"),
                "1"::equals);
    }

    @Test
    void aStatementThatHasSentANotice_isReplayed_andShowsItOnce() throws Exception {
        answer(other, "SELECT pg_advisory_lock(1)");
        try (var statement = session.createStatement()) {
            var text =
                    "DO $$BEGIN RAISE NOTICE 'a'; PERFORM pg_advisory_xact_lock(1);"
                            + " UPDATE t SET n = n + 1; RAISE NOTICE 'b'; END$$";
            var call = start(() -> statement.execute(text));
            Await.until("the notice arrives", () -> statement.getWarnings() != null);
            long replayed = MainstayDriver.statistics().replayed();
            proxy.cutAll();
            Await.until(
                    "the replay begins", () -> MainstayDriver.statistics().replayed() > replayed);
            answer(other, "SELECT pg_advisory_unlock(1)");
            call.get();

            Iterable<Throwable> notices = statement.getWarnings();
            assertThat(notices).extracting(Throwable::getMessage).containsExactly("a", "b");
            assertThat(answer(other, "SELECT n FROM t")).isEqualTo("1");
        }
    }

    @Test
    void anAbortedCall_doesNotClaimARollback() throws Exception {
        answer(other, "SELECT pg_advisory_lock(1)");
        var call = start(() -> answer(session, "UPDATE t SET n = 1 FROM pg_advisory_xact_lock(1)"));
        awaitLockWait();

        session.abort(Runnable::run);

        assertThat(call.get()).startsWith("08007");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void aCallThatHasTimedOut_cannotCommitLater(int millis) throws Exception {
        answer(other, "SELECT pg_advisory_lock(1)");
        var old =
                "SELECT count(*) FROM pg_stat_activity WHERE pid = "
                        + answer(session, "SELECT pg_backend_pid()");
        session.setNetworkTimeout(Runnable::run, millis);
        try (var update = session.createStatement()) {
            var text = "UPDATE t SET n = 1 FROM pg_advisory_xact_lock(1)";
            var error = catchThrowableOfType(SQLException.class, () -> update.execute(text));
            answer(other, "SELECT pg_advisory_unlock(1)");
            Await.value("the old session ends", () -> answer(other, old), "0"::equals);

            // The timeout also limits the fence, which a slow machine may miss.
            assertThat(error.getSQLState() + " " + answer(other, "SELECT n FROM t"))
                    .matches("08006 0|08007 .");
        }
    }

    @Test
    void aCancel_holds_whileTheDriverLooksForANode() throws Exception {
        // After a recovered commit, the connection has no session.
        proxy.answerBytes.set(0);
        answer(session, "UPDATE t SET n = 1");
        proxy.freeze();
        var caller = Thread.currentThread();
        try (var statement = session.createStatement()) {
            var cancel =
                    start(() -> {
                        Await.until(
                                "the driver connects",
                                () ->
                                        Arrays.toString(caller.getStackTrace())
                                                .contains("NodeSession.open"));
                        statement.cancel();
                        proxy.thaw();
                        return true;
                    });
            assertFails("57014", () -> statement.execute("UPDATE t SET n = 2"));
            cancel.get();
        }
        assertThat(answer(session, "SELECT n FROM t")).isEqualTo("1");
    }

    @Test
    void aSettingThatOnlyTheRoleMaySet_moves() throws Exception {
        answer(other, "CREATE ROLE boss SUPERUSER; CREATE ROLE deputy LOGIN IN ROLE boss");
        try (var on = connect(proxy.address(), "&user=deputy")) {
            answer(on, "SET ROLE boss; SET session_replication_role = replica");
            proxy.cutAll();
            assertThat(answer(on, "SHOW session_replication_role")).isEqualTo("replica");
        }
    }

    @Test
    void aCustomSetting_stillExists_afterItsValueHasEnded() throws Exception {
        answer(session, "BEGIN; SET LOCAL my.tenant = 'a'; COMMIT");
        for (int i = 0; i < 2; i++) {
            proxy.cutAll();
            assertThat(answer(session, "SELECT length(current_setting('my.tenant'))"))
                    .isEqualTo("0");
        }
    }

    @Test
    void theDefaultsOfItsLogin_move() throws Exception {
        answer(other, "CREATE ROLE a; CREATE ROLE b; CREATE ROLE app LOGIN IN ROLE a, b");
        answer(other, "ALTER ROLE app SET search_path = blue; ALTER ROLE app SET role = a");
        answer(other, "ALTER DATABASE postgres SET my.gone = 1");
        var all =
                "SELECT concat_ws(' ', current_user, current_setting('search_path'),"
                        + " current_setting('my.gone'), current_setting('my.new', true),"
                        + " current_setting('DateStyle'), current_setting('server_version_num'),"
                        + " current_setting('default_transaction_isolation'))";
        try (var on = connect(proxy.address(), "&user=app")) {
            var before = answer(on, all);
            answer(on, "SET search_path = own");
            for (var change :
                    List.of(
                            "ROLE app SET search_path = green",
                            "ROLE app SET role = b",
                            "ROLE app SET my.new = 2",
                            "DATABASE postgres RESET my.gone",
                            "DATABASE postgres SET default_transaction_isolation = serializable",
                            "SYSTEM SET ha.postgres_version = 18")) {
                assertThat(answer(other, "ALTER " + change)).isEmpty();
            }
            for (int i = 0; i < 2; i++) {
                proxy.cutAll();
                answer(on, "DISCARD ALL");
                assertThat(answer(on, all)).isEqualTo(before).startsWith("a blue 1 ISO");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER ROLE app SET session_replication_role = replica",
                "ALTER ROLE app RESET log_statement",
                "ALTER ROLE clerk RENAME TO old; CREATE ROLE clerk ROLE app",
                "ALTER ROLE app RENAME TO old; CREATE ROLE app LOGIN SUPERUSER",
                "ALTER DATABASE shop RENAME TO old; ALTER DATABASE copy RENAME TO shop"
            })
    void aSessionThatWouldBeAnother_doesNotMove(String changes) throws Exception {
        answer(other, "CREATE ROLE app LOGIN; CREATE ROLE clerk ROLE app");
        answer(other, "ALTER ROLE app SET log_statement = ddl");
        answer(other, "CREATE DATABASE shop");
        answer(other, "CREATE DATABASE copy");
        try (var on = connect(proxy.address(), "&user=app&dbname=shop")) {
            answer(on, "SET ROLE clerk");
            proxy.cutAll();
            assertThat(answer(other, changes)).isEmpty();

            assertThat(answer(on, "SELECT 1")).startsWith("08006 the session cannot move");
            assertThat(on.isClosed()).isTrue();
        }
    }

    @Test
    void aSessionThatBeganDuringAnUpgrade_keepsItsDefaults_onceThatIsFinished() throws Exception {
        replica.setFormat(5);
        answer(other, "ALTER ROLE postgres SET search_path = blue");
        try (var on = connect(proxy.address(), "")) {
            replica.setFormat(Feature.NEWEST_FORMAT);
            proxy.cutAll();
            assertThat(answer(on, "SHOW search_path")).isEqualTo("blue");

            answer(other, "ALTER ROLE postgres RESET ALL");
            proxy.cutAll();
            assertThat(answer(on, "SHOW search_path")).isEqualTo("blue");
        }
    }

    @Test
    void thePositionOfItsLastCommit_moves() throws Exception {
        proxy.answerBytes.set(0);
        answer(session, "UPDATE t SET n = 1");
        assertThat(answer(session, "SHOW ha.last_commit_lsn"))
                .isEqualTo(answer(other, "SELECT pg_current_wal_lsn()"));
    }

    @Test
    void aWrite_isNotRepeated_althoughTheClusterWasFencedAtTheLogin() throws Exception {
        replica.isReadOnly = true;
        try (var on = connect(proxy.address(), "")) {
            replica.isReadOnly = false;
            proxy.answerBytes.set(0);
            assertThat(answer(on, "UPDATE t SET n = n + 1 RETURNING n")).isEqualTo("1");
        }
    }

    @Test
    void aTermination_doesNotHideTheCommitsOfItsBatch() throws Exception {
        try (var on = connect(proxy.address(), "&preferQueryMode=simple");
                var batch = on.createStatement()) {
            batch.addBatch("UPDATE t SET n = 1");
            batch.addBatch("SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(200)");
            assertFails("08007", batch::executeBatch);
        }
        assertThat(answer(other, "SELECT n FROM t")).isEqualTo("1");
    }

    private String whereIs(String url) throws SQLException, IOException {
        try (var on = DriverManager.getConnection(url)) {
            var first = answer(on, "SELECT count(*) FROM pg_tables WHERE tablename = 't'");
            proxy.cutAll();
            return first + answer(on, "SELECT count(*) FROM pg_tables WHERE tablename = 't'");
        }
    }

    /// The other cluster refuses the role `app`, and lacks the table.
    @ParameterizedTest
    @ValueSource(strings = {"postgres", "app"})
    void anAdvertisedAddressOfAnotherCluster_isPassedOver(String user) throws Exception {
        answer(other, "CREATE ROLE app LOGIN");
        var foreign = new MemoryReplica();
        try (var stranger = DevServer.open(0, foreign)) {
            var address = "127.0.0.1:" + stranger.port();
            foreign.clusterId = 2;
            foreign.sqlAddresses = List.of(address);
            replica.sqlAddresses = List.of(proxy.address(), address);
            for (int i = 0; i < 3; i++) {
                assertThat(whereIs("jdbc:mainstay://" + proxy.address() + "/postgres?user=" + user))
                        .isEqualTo("11");
            }
        }
    }

    @Test
    void aNewConnection_followsItsUrl_toAnotherCluster() throws Exception {
        var restored = new MemoryReplica();
        try (var successor = DevServer.open(0, restored)) {
            restored.clusterId = 2;
            restored.sqlAddresses = List.of(proxy.address());
            replica.sqlAddresses = List.of("127.0.0.1:" + server.port());
            var url = "jdbc:mainstay://" + proxy.address() + "/postgres?user=postgres";
            assertThat(whereIs(url)).isEqualTo("11");

            proxy.target = successor.port();
            assertThat(whereIs(url)).isEqualTo("00");
        }
    }

    @Test
    void aFrozenNode_isLeft_andCannotCommitWhenItRunsAgain() throws Exception {
        try (var second = new CuttingProxy(server.port());
                var on = connect(proxy.address() + "," + second.address(), "")) {
            var frozen = second.roundTrips.get() > 0 ? second : proxy;
            var old =
                    "SELECT count(*) FROM pg_stat_activity WHERE pid = "
                            + answer(on, "SELECT pg_backend_pid()");
            frozen.freeze();

            assertThat(answer(on, "UPDATE t SET n = n + 1 RETURNING n")).isEqualTo("1");

            frozen.thaw();
            Await.value("the old session ends", () -> answer(other, old), "0"::equals);
            assertThat(answer(other, "SELECT n FROM t")).isEqualTo("1");
        }
    }

    @Test
    void aReplay_getsTheLocksOfItsLostSession() throws Exception {
        try (var second = new CuttingProxy(server.port());
                var on = connect(proxy.address() + "," + second.address(), "")) {
            on.setAutoCommit(false);
            answer(on, "UPDATE t SET n = n + 1");
            (second.roundTrips.get() > 0 ? second : proxy).freeze();

            var commit = new FutureTask<>(() -> answer(on, "COMMIT"));
            Thread.startVirtualThread(commit);
            Await.until(
                    "the commit ends",
                    () -> {
                        sessions.runWatchdog();
                        return commit.isDone();
                    });

            assertThat(commit.get()).isEmpty();
            assertThat(answer(other, "SELECT n FROM t")).isEqualTo("1");
        }
    }

    private void runWatchdogOnSlowFollower() {
        replica.isSlowFollower = true;
        for (int round = 0; round < 3; round++) {
            sessions.runWatchdog();
        }
    }

    /// Returns whether an update that waits for a row on a slow follower ends in another session.
    private boolean movesWhileItWaits() throws Exception {
        var before = answer(session, "SELECT pg_backend_pid()");
        answer(other, "BEGIN; UPDATE t SET n = n");
        var update =
                start(() -> answer(session, "UPDATE t SET n = n + 1 RETURNING pg_backend_pid()"));
        awaitLockWait();
        runWatchdogOnSlowFollower();
        answer(other, "COMMIT");
        assertThat(update.get()).containsOnlyDigits();
        return !update.get().equals(before);
    }

    @Test
    void aWaitingSession_leavesASlowFollower_unlessItHasFoundNoBetterNode() throws Exception {
        assertThat(movesWhileItWaits()).isTrue();
        assertThat(movesWhileItWaits()).isFalse();

        replica.isSlowFollower = false;
        sessions.runWatchdog();
        assertThat(movesWhileItWaits()).isTrue();
        assertThat(answer(other, "SELECT n FROM t")).isEqualTo("3");
    }

    @Test
    void aSession_staysOnASlowFollower_ifItDoesNotWaitOrCannotMove() throws Exception {
        var before = answer(session, "SELECT pg_backend_pid()");
        runWatchdogOnSlowFollower();
        assertThat(answer(session, "SELECT pg_backend_pid()")).isEqualTo(before);

        answer(session, "SELECT pg_advisory_lock(1)");
        assertThat(movesWhileItWaits()).isFalse();
    }

    @Test
    void badUrls_areRefusedWithTheCause() {
        for (var more :
                List.of(
                        "failoverTimeout=0",
                        "readFromFollowers=1",
                        "readfromfollowers=true",
                        "targetServerType=secondary")) {
            assertFails("22023", () -> connect(proxy.address(), "&" + more));
        }
        assertFails("22023", () -> connect("", ""));
        assertFails("28000", () -> connect(proxy.address(), "&user=nobody"));
        assertFails("08001", () -> connect("127.0.0.1:" + FreePorts.one(), ""));
    }
}
