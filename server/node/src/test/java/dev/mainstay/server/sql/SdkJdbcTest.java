package dev.mainstay.server.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.mainstay.client.SqlChanges;
import dev.mainstay.client.SqlTransactions;
import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;

/// The SDK's transactions and feeds over JDBC, with careless bodies and silent nodes.
class SdkJdbcTest {

    private static final Duration SOON = Duration.ofSeconds(25);
    private static final String INSERT = "insert into t values (1)";
    private static final String CONFLICT = "do 'begin raise serialization_failure; end'";

    private final MemoryReplica replica = new MemoryReplica();
    private final PgPort node = DevServer.open(0, replica);
    private final FreezingProxy proxy = new FreezingProxy(node.port());
    private final String url = url(node.port());
    private final MemoryReplica follower = new MemoryReplica(replica);
    private @Nullable PgPort followerPort;
    private final SqlTransactions transactions = SqlTransactions.over(url);
    private final Connection plain = DriverManager.getConnection(url);
    private final AtomicInteger runs = new AtomicInteger();

    SdkJdbcTest() throws IOException, SQLException {
        run(plain, "create table t (a int)");
    }

    @AfterEach
    void close() throws Exception {
        plain.close();
        proxy.close();
        if (followerPort != null) {
            followerPort.close();
        }
        node.close();
    }

    /// Returns the URL of a follower and of the leader, which is behind the proxy.
    private String startFollower() throws IOException {
        followerPort = DevServer.open(0, follower);
        var leaderAddress = "127.0.0.1:" + proxy.port();
        var followerAddress = "127.0.0.1:" + followerPort.port();
        replica.sqlAddresses = List.of(leaderAddress, followerAddress, leaderAddress);
        follower.sqlAddresses = List.of(followerAddress, leaderAddress);
        return url(proxy.port()).replace("//", "//" + followerAddress + ",");
    }

    /// Returns a source of pgjdbc's own connections, which tries the proxy first.
    private DataSource plainSource(String more) {
        var source = new PGSimpleDataSource();
        source.setUrl(url.replace("//", "//127.0.0.1:" + proxy.port() + ",") + more);
        return source;
    }

    private static String url(int port) {
        return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&sslmode=disable&connectTimeout=0"
                .formatted(port);
    }

    private static boolean run(Connection connection, String text) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute(text);
        }
    }

    private int count(String rows) throws SQLException {
        try (var statement = plain.createStatement();
                var row = statement.executeQuery("select count(*) from " + rows)) {
            row.next();
            return row.getInt(1);
        }
    }

    private void assertFails(String state, SqlTransactions.Body<Object> body) {
        assertThatThrownBy(() -> transactions.inTransaction(body))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(state));
    }

    private static <T> FutureTask<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    @Test
    void aRolledBackTransaction_isNeverReportedAsCommitted() throws SQLException {
        assertFails("25P02", c -> catchThrowable(() -> run(c, INSERT + "; select 1 / 0")));
        assertFails("2D000", c -> run(c, INSERT + "; rollback"));
        assertFails("2D000", c -> run(c, "rollback; begin; " + INSERT));
        assertFails(
                "40000",
                c -> {
                    run(c, INSERT);
                    c.rollback();
                    return run(c, INSERT);
                });

        assertThat(count("t")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrappedOrCaughtConflict_repeatsTheBody_whoseOwnCommitWaits(boolean wraps)
            throws Exception {
        transactions.inTransaction(connection -> {
            run(connection, INSERT);
            connection.commit();
            if (runs.incrementAndGet() == 1) {
                var conflict = catchThrowable(() -> run(connection, CONFLICT));
                if (wraps) {
                    throw new IllegalStateException(new SQLException(conflict));
                }
            }
            return true;
        });

        assertThat(runs).hasValue(2);
        assertThat(count("t")).isEqualTo(1);
    }

    @Test
    void aBodyThatSendsCommit_isRefused() throws SQLException {
        assertFails("2D000", c -> run(c, INSERT + "; commit; select 1 / 0"));
        assertFails("2D000", c -> run(c, "rollback; " + INSERT + "; commit; " + CONFLICT));
        assertFails("2D000", c -> run((Connection) c.unwrap(PGConnection.class), "commit"));
        assertFails("2D000", c -> c.prepareStatement(INSERT + "; end").execute());
        assertFails("40000", c -> catchThrowable(() -> run(c, "abort")) + "" + run(c, INSERT));
        assertFails(
                "22012",
                c -> {
                    run(c, INSERT);
                    c.createStatement().getConnection().commit();
                    return run(c, "select 1 / 0");
                });

        assertThat(count("t")).isZero();
    }

    @Test
    void aBodyThatCommitsOnPgjdbcsOwnObject_isNotRepeated() throws SQLException {
        for (var end : List.of("; commit; begin; " + INSERT, "; commit; " + CONFLICT)) {
            assertFails("08007", c -> run(c.unwrap(PgConnection.class), INSERT + end));
        }

        assertThat(count("t")).isEqualTo(2);
    }

    @Test
    void onlyATransactionWithEffects_isLogged() throws Exception {
        long before = replica.lsn();
        transactions.inTransaction(c -> run(c, "select * from t; delete from t"));
        assertThat(replica.lsn()).isEqualTo(before);

        transactions.inTransaction(c -> run(c, "notify news"));
        assertThat(replica.lsn()).isGreaterThan(before);
    }

    @Test
    void aUrlOfPgjdbc_keepsItsDatabaseAndProperties() throws Exception {
        run(plain, "create database \"a/b c\"");
        var other =
                "jdbc:postgresql:a%%2Fb%%20c?port=%d&user=postgres&ApplicationName=x%%26y"
                        .formatted(node.port());
        var text =
                "select concat_ws('|', current_database(), current_setting('application_name'),"
                        + " current_setting('ha.route'))";

        String seen =
                SqlTransactions.over(other)
                        .inTransaction(connection -> {
                            try (var statement = connection.createStatement();
                                    var row = statement.executeQuery(text)) {
                                row.next();
                                return row.getString(1);
                            }
                        });

        assertThat(seen).isEqualTo("a/b c|x&y|leader");
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("clients")
    void aFeed_leavesAFollowerThatIsCutOffFromTheLeader() throws Exception {
        var preferring = startFollower() + "&targetServerType=preferSecondary&ApplicationName=feed";
        var atLeader = "pg_stat_activity where application_name = 'feed' and query = 'COMMIT'";
        try (var feed = SqlChanges.over(preferring).fromNow()) {
            assertThat(feed.next(Duration.ofSeconds(1))).isEmpty();
            assertThat(count(atLeader)).isZero();

            follower.failProofs(/* isNoticed= */ true);

            Await.until(() -> feed.next(Duration.ofMillis(100)).isEmpty() && count(atLeader) == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterrupt_endsAStatement_onTheNodeToo(boolean isPlain) throws SQLException {
        var over = isPlain ? SqlTransactions.over(plainSource("")) : transactions;
        var sleepers = "pg_stat_activity where state = 'active' and query like 'select pg_sleep%'";
        var work =
                new FutureTask<>(
                        () -> over.inTransaction(c -> run(c, INSERT + ";select pg_sleep(600)")));
        var thread = Thread.ofPlatform().daemon().start(work);
        Await.until(() -> count(sleepers) == 1);

        thread.interrupt();

        assertThat(work)
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(InterruptedException.class);
        Await.until(() -> count(sleepers) == 0);
        assertThat(count("t")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"client_encoding", "insert", "COMMIT"})
    @Tag("long")
    @Tag("release")
    @Tag("clients")
    void aTransaction_leavesAFrozenNode_andCommitsOnce(String lastText) throws Exception {
        assertCommitsOnce(SqlTransactions.over(startFollower()), lastText);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client_encoding", "insert", "COMMIT"})
    @Tag("long")
    @Tag("release")
    @Tag("clients")
    void overPlainPgjdbc_aSocketTimeout_leavesAFrozenNode(String lastText) throws Exception {
        assertCommitsOnce(SqlTransactions.over(plainSource("&socketTimeout=2")), lastText);
    }

    private void assertCommitsOnce(SqlTransactions moving, String lastText) throws SQLException {
        proxy.freezeAfter(lastText);

        assertThat(start(() -> moving.inTransaction(c -> run(c, INSERT)))).succeedsWithin(SOON);
        assertThat(proxy.isFrozen()).isTrue();
        assertThat(count("t")).isEqualTo(1);
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("clients")
    void patience_endsTheWaitForAFrozenNode_butNoSlowStatement() {
        var brief = Duration.ofMillis(1);
        proxy.freeze();

        var frozen =
                start(() ->
                        SqlTransactions.over(url(proxy.port()))
                                .withPatience(brief)
                                .inTransaction(_ -> 1));
        var slow =
                start(() ->
                        transactions
                                .withPatience(brief)
                                .inTransaction(c -> run(c, "select pg_sleep(4)")));

        assertThat(slow).succeedsWithin(SOON);
        assertThat(frozen)
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(SQLException.class);
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Tag("clients")
    void aFeed_leavesAFrozenNode() throws Exception {
        try (var feed = SqlChanges.over(startFollower()).fromNow();
                var plainFeed = SqlChanges.over(plainSource("&socketTimeout=2")).fromNow();
                var stranded = SqlChanges.over(url(proxy.port())).fromNow()) {
            assertThat(feed.next(Duration.ZERO)).isEmpty();
            assertThat(plainFeed.next(Duration.ZERO)).isEmpty();
            assertThat(stranded.next(Duration.ZERO)).isEmpty();
            proxy.freeze();
            run(plain, INSERT);

            for (var moving : List.of(feed, plainFeed)) {
                assertThat(start(() -> moving.next().changes().size()))
                        .succeedsWithin(SOON)
                        .isEqualTo(1);
            }
            assertThat(start(() -> stranded.next(Duration.ZERO)))
                    .succeedsWithin(SOON)
                    .isEqualTo(Optional.empty());
        }
    }
}
