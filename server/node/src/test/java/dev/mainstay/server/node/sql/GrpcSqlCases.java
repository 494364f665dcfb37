package dev.mainstay.server.node.sql;

import static dev.mainstay.server.node.sql.GrpcSqlSession.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.mainstay.client.Database;
import dev.mainstay.client.KeyRange;
import dev.mainstay.client.Mainstay;
import dev.mainstay.client.ReadMode;
import dev.mainstay.client.Sql;
import dev.mainstay.client.SqlCommand;
import dev.mainstay.client.SqlStateException;
import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.client.proto.SqlStatement;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.sql.SqlRelay.Fault;
import dev.mainstay.server.pgwire.CallModel;
import dev.mainstay.server.pgwire.CallModel.Expected;
import dev.mainstay.server.pgwire.CallModel.Kind;
import dev.mainstay.server.pgwire.CallModel.Step;
import dev.mainstay.support.Await;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the SDK's [Sql] promises. [RoutedScriptsTest] runs these cases on its cluster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class GrpcSqlCases {

    private static final String INSERT = "insert into t values ($1)";
    private static final String OTHERS =
            " from pg_stat_activity where datname = 'sdk' and pid <> pg_backend_pid()"
                    + " and application_name = 'watched'";

    private ManagedChannel channel;
    private Database database;
    private Sql sql;

    abstract InProcessNode leaderNode() throws IOException;

    abstract InProcessNode followerNode() throws IOException;

    @BeforeAll
    void createDatabase() throws Exception {
        var address = leaderNode().address();
        channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
        database = connect(address);
        database.sql().execute("create database sdk");
        sql = database.sql().withDatabase("sdk");
        sql.execute("create table t (a int check (a >= 0))");
    }

    @AfterEach
    void deleteRows() throws Exception {
        sql.execute("delete from t");
    }

    @AfterAll
    void dropDatabase() throws Exception {
        database.sql().execute("drop database sdk with (force)");
        database.close();
        channel.shutdownNow();
    }

    private static Database connect(String... addresses) {
        return Mainstay.builder(addresses)
                .discovers(false)
                .timeout(Duration.ofMinutes(1))
                .connect();
    }

    public static void assertFails(String state, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(SqlStateException.class)
                .hasMessageStartingWith(state);
    }

    private String value(String query, Object... parameters) throws InterruptedException {
        return String.valueOf(sql.query(query, parameters).single().text(0));
    }

    private String rows() throws InterruptedException {
        return value("select coalesce(string_agg(a::text, ' ' order by a), '') from t");
    }

    @Test
    void parameters_comeBackWithTheirClasses() throws Exception {
        var time = OffsetDateTime.parse("2024-02-29T23:00:00.000001Z");
        Object[] values = {
            true,
            1,
            2L,
            0.1f,
            Double.NaN,
            new BigDecimal("1.50"),
            "it's \\ ü",
            "",
            null,
            new byte[] {0, -1},
            new UUID(1, 2),
            time,
            time.withYear(-4),
            OffsetDateTime.MAX,
            time.toLocalDate(),
            time.toLocalTime(),
            time.toLocalDateTime().withYear(12_000)
        };
        var abroad = sql.withSetting("TimeZone", "America/St_Johns");
        for (var value : values) {
            assertThat(abroad.query("select $1 as v", value).single().get("v")).isEqualTo(value);
        }
        assertThat(value("select to_json($1::text[])", Arrays.asList("a\",\\", null, "NULL")))
                .isEqualTo("[\"a\\\",\\\\\",null,\"NULL\"]");
        assertThat(value("select 2 = any($1)", List.of(1, 2))).isEqualTo("t");
        assertThat(value("select $1", Duration.ofMillis(-90_500))).isEqualTo("-00:01:30.5");
        assertFails("22021", () -> value("select $1", "\0"));
        assertFails("08P01", () -> value("select $1, $2", 1));
    }

    @Test
    void aBatch_isOneTransaction_evenInSeveralRequests() throws Exception {
        var values = IntStream.range(0, 502).mapToObj(i -> List.of(500 - i)).toList();
        var error = catchThrowableOfType(SqlStateException.class, () -> sql.batch(INSERT, values));
        assertThat(error.constraint()).isEqualTo("t_a_check");
        assertThat(rows()).isEmpty();
        assertThat(sql.batchAsync(INSERT, values.subList(0, 2)).toCompletableFuture().get())
                .containsExactly(1L, 1L);
    }

    @Test
    void aQueryThatWrites_isCommitted_althoughItsRowsAreNotRead() throws Exception {
        sql.query("insert into t values (1), (2) returning repeat('x', 40000)").close();
        assertThat(rows()).isEqualTo("1 2");
    }

    @Test
    void anEndlessResult_waitsForItsReader_andEndsWhenClosed() throws Exception {
        var endless = "select repeat('x', 10000), generate_series(1, 1e15::bigint)";
        try (var rows = sql.withSetting("application_name", "watched").query(endless)) {
            assertThat(rows.stream().limit(300).count()).isEqualTo(300);
            Await.until(() -> "ClientWrite".equals(value("select wait_event" + OTHERS)));
        }
        Await.until(() -> value("select count(*)" + OTHERS).equals("0"));
    }

    @Test
    void cancellingAFuture_endsItsStatement() throws Exception {
        var sleep =
                sql.withSetting("application_name", "watched").queryAsync("select pg_sleep(900)");
        Await.until(() -> "PgSleep".equals(value("select max(wait_event)" + OTHERS)));
        sleep.toCompletableFuture().cancel(true);
        Await.until(() -> value("select count(*)" + OTHERS).equals("0"));
    }

    @Test
    void timeouts_endStatementsAndIdleTransactions() {
        var sleep = "select pg_sleep(900)";
        assertFails("57014", () -> sql.withSetting("statement_timeout", "5").execute(sleep));
        assertFails(
                "57014", () -> database.withTimeout(Duration.ofMillis(10)).sql().execute(sleep));
        try (var session = new GrpcSqlSession(channel)) {
            var _ = session.ask("set idle_in_transaction_session_timeout = 1; begin");
            assertThat(session.read()).startsWith("! 25P03");
        }
    }

    @Test
    void noStateOfASession_outlivesItsCall() throws Exception {
        sql.execute("set my.tenant = 'a'; create temp table mine (); select pg_advisory_lock(1)");
        assertThat(value("select current_setting('my.tenant', true)")).isEqualTo("null");
        assertFails("42P01", () -> sql.query("table mine"));
        sql.execute("select pg_advisory_lock(1)");
    }

    @Test
    void aSwallowedError_isThrown_unlessASavepointHasUndoneIt() throws Exception {
        Sql.Body<Long, RuntimeException> swallows =
                transaction -> {
                    transaction.put("swallowed", "x");
                    transaction.execute("insert into t values (1); savepoint s");
                    assertFails("23514", () -> transaction.execute(INSERT, -1));
                    return 0L;
                };
        assertFails("23514", () -> sql.inTransaction(swallows));
        assertThat(rows()).isEmpty();
        assertThat(database.get("swallowed").entry()).isEmpty();

        sql.inTransaction(it -> swallows.run(it) + it.execute("rollback to s"));
        assertThat(rows()).isEqualTo("1");
        assertThat(database.get("swallowed").entry()).isPresent();
    }

    @Test
    void anErrorInUnreadRows_failsTheClosure() {
        var query = "select repeat('x', 40000), 1 / (3 - i) from generate_series(1, 3) i";
        assertFails("22012", () -> sql.inTransaction(it -> it.query(query).first()));
    }

    @Test
    void noStatement_endsTheCallsTransaction() throws Exception {
        for (var end :
                List.of("commit", "rollback", "commit and chain", "prepare transaction 'p'")) {
            assertFails("25000", () -> sql.execute("insert into t values (1); " + end));
        }
        assertThat(rows()).isEmpty();
        sql.execute("do 'begin insert into t values (1); commit; end'");
        assertThat(rows()).isEqualTo("1");
    }

    @Test
    void aWrappedConflict_isRetried() throws Exception {
        sql.execute(INSERT, 0);
        var runs = new AtomicInteger();
        sql.inTransaction(transaction -> {
            transaction.execute("table t");
            if (runs.incrementAndGet() == 1) {
                sql.execute("update t set a = 10");
            }
            try {
                return transaction.execute("update t set a = a + 1");
            } catch (SqlStateException e) {
                throw new IOException(e);
            }
        });
        assertThat(runs).hasValue(2);
        assertThat(rows()).isEqualTo("11");
    }

    @Test
    void aClosure_runsAgain_whenKeysThatItHasReadChange() throws Exception {
        var keys = KeyRange.prefix("ÿ");
        sql.inTransaction(transaction -> {
            int count = transaction.getAll(keys).size();
            if (count == 0) {
                database.put("ÿ1", "old");
            } else if (transaction.get("ÿ1").orElseThrow().value().text().equals("old")) {
                database.put("ÿ1", "new");
                count = 9;
            }
            return transaction.execute(INSERT, count);
        });
        assertThat(rows()).isEqualTo("1");
        long deleted = sql.inTransaction(it -> it.delete(keys));
        assertThat(deleted).isEqualTo(1);
    }

    /// The node's own jobs may write at any time, so one quiet round is the proof.
    @Test
    void reading_writesNothingToTheLog() {
        Await.until(() -> {
            var before = value("select pg_current_wal_lsn()");
            sql.inTransaction(it -> it.getAll(KeyRange.all()).size() + it.execute("table t"));
            sql.execute("table t");
            return before.equals(value("select pg_current_wal_lsn()"));
        });
    }

    @Test
    void aFollower_takesWrites_andReadsInEveryMode() throws Exception {
        var follower = database.pinned(followerNode().address()).sql().withDatabase("sdk");
        follower.execute(INSERT, 1);
        sql.execute(INSERT, 2);
        var bounded = ReadMode.bounded(Duration.ofMinutes(1));
        for (var mode :
                List.of(
                        ReadMode.session(sql.token()),
                        ReadMode.strict(),
                        bounded,
                        ReadMode.local())) {
            var view = follower.withReadMode(mode);
            long count = view.inTransaction(it -> it.execute("table t"));
            assertThat(count).isEqualTo(2);
            assertFails("25006", () -> view.execute(INSERT, 3));
        }
        var ahead = follower.withReadMode(ReadMode.session(Long.MAX_VALUE));
        assertFails("57014", () -> ahead.withSetting("statement_timeout", "20").query("table t"));
    }

    @Test
    void aWrite_isCommittedOnce_whereverItsCallBreaks() throws Exception {
        try (var relay = new SqlRelay(channel);
                var relayed = connect(relay.address())) {
            var through = relayed.sql().withDatabase("sdk");
            relay.fault.set(Fault.DELAY_COMMIT);
            assertThat(through.execute(INSERT, 1)).isEqualTo(1);
            assertThat(relay.deliverCommit().getError().getSqlstate()).isEqualTo("40001");

            relay.fault.set(Fault.LOSE_COMMIT_ANSWER);
            assertThat(through.query(INSERT + " returning a", 2).single().get(0)).isEqualTo(2);

            for (var text :
                    List.of(
                            "notify c",
                            "set local ha.idempotency_key = 'own'",
                            "set session authorization pg_monitor; notify c",
                            "declare c cursor with hold for select pg_notify('c', '')")) {
                var runs = new AtomicInteger();
                relay.fault.set(Fault.LOSE_COMMIT_ANSWER);
                through.inTransaction(it -> it.execute(text) + runs.incrementAndGet());
                assertThat(runs).hasValue(1);
            }

            relay.fault.set(Fault.LOSE_SECOND_RESPONSE);
            assertThat(through.query("select repeat('x', 40000) from t").toList()).hasSize(2);
            assertThat(rows()).isEqualTo("1 2");
        }
    }

    @Test
    void anUnknownOutcome_isReported_andCanBeSettledLater() throws Exception {
        try (var relay = new SqlRelay(channel)) {
            relay.fault.set(Fault.LOSE_COMMIT_ANSWER);
            relay.staysDown = true;
            CompletableFuture<Long> write;
            try (var relayed = connect(relay.address())) {
                write =
                        relayed.sql()
                                .withDatabase("sdk")
                                .executeAsync(INSERT, 1)
                                .toCompletableFuture();
                Await.until(() -> relay.fault.get() == Fault.NONE);
            }
            var error = (SqlStateException) write.handle((_, failure) -> failure).get();
            assertThat(error.isMaybeCommitted()).isTrue();
            assertThat(sql.isCommitted(error.commitKey().orElseThrow())).isTrue();
        }
    }

    @Test
    void generatedCalls_areReportedAsTheyAreStored_whicheverMessageIsLost() throws Exception {
        sql.execute(CallModel.SCHEMA);
        var random = new Random(1);
        try (var relay = new SqlRelay(channel);
                var relayed = connect(relay.address())) {
            var through = relayed.sql().withDatabase("sdk");
            var inside = Stream.of(Kind.values()).filter(Kind::commitsInside).toList();
            for (int i = 0; i < 12; i++) {
                var model = new CallModel();
                var steps =
                        i < inside.size()
                                ? List.of(model.step(inside.get(i)))
                                : model.generate(random);
                int form = i < inside.size() ? 0 : i % 3;
                var expected =
                        form == 0 && steps.getFirst().kind().commitsInside()
                                ? model.run(List.of(steps))
                                : model.runWrapped(
                                        steps,
                                        List.of(Kind.BEGIN, Kind.COMMIT, Kind.ROLLBACK),
                                        "25000");
                int at = 0;
                do {
                    relay.messagesLeft.set(at++);
                    check(through, form, steps, expected);
                } while (relay.messagesLeft.get() < 0);
            }
        }
    }

    /// Only a statement that commits by itself may end in doubt, as the node can be asked.
    private void check(Sql through, int form, List<Step> steps, Expected expected)
            throws Exception {
        var texts = steps.stream().map(Step::toString).toList();
        var error =
                catchThrowableOfType(
                        SqlStateException.class,
                        () -> {
                            switch (form) {
                                case 0 -> through.execute(CallModel.text(steps));
                                case 1 ->
                                        through.batch(texts.stream().map(SqlCommand::of).toList());
                                default ->
                                        through.inTransaction(it -> {
                                            for (var text : texts) {
                                                it.execute(text);
                                            }
                                            return true;
                                        });
                            }
                        });
        var state = error == null ? "" : error.sqlState();
        boolean isUnknown = error != null && error.isMaybeCommitted();
        // A statement that has lost its client may run on.
        Await.until(() ->
                value(
                                "select count(*) from pg_stat_activity where state = 'active' and"
                                        + " query ~* '^(call|do) '")
                        .equals("0"));
        var stored = value(CallModel.TAKE_ROWS);
        assertThat(expected.allows(state, isUnknown, stored))
                .as("%s in form %d gave %s, and stored [%s]", steps, form, error, stored)
                .isTrue();
        assertThat(
                        isUnknown
                                ? steps.getFirst().kind().commitsInside()
                                : state.isEmpty() == expected.error().isEmpty())
                .as("%s in form %d gave %s", steps, form, error)
                .isTrue();
    }

    @Test
    void anErrorWithoutATransaction_saysWhetherACommitCameBeforeIt() {
        var late = "do 'begin insert into t values (1); commit; insert into t values (-1); end'";
        var error = catchThrowableOfType(SqlStateException.class, () -> sql.execute(late));
        assertThat(error.constraint()).isEqualTo("t_a_check");
        assertThat(error.isMaybeCommitted()).isTrue();

        error =
                catchThrowableOfType(
                        SqlStateException.class, () -> sql.execute("create database sdk"));
        assertThat(error.sqlState()).isEqualTo("42P04");
        assertThat(error.isMaybeCommitted()).isFalse();
    }

    @Test
    void aRetry_repeatsNoEffectThatARollbackLeaves() throws Exception {
        sql.execute("create sequence s");
        var step = "setval('s', (select last_value + 10 from s))";
        try (var relay = new SqlRelay(channel);
                var relayed = connect(relay.address())) {
            relay.messagesLeft.set(1);
            var through = relayed.sql().withDatabase("sdk");
            assertFails("40003", () -> through.query("select " + step));
        }
        assertFails("40003", () -> sql.execute("do $$begin perform " + step + "; commit; end$$"));
        sql.execute("do $$begin commit; perform " + step + "; end$$");
        assertThat(value("select last_value from s")).isEqualTo("31");
    }

    private List<SqlResponse> execute(SqlRequest.Builder request) {
        var responses = new ArrayList<SqlResponse>();
        request.getLoginBuilder().setDatabase("sdk");
        SqlGrpc.newBlockingStub(channel).execute(request.build()).forEachRemaining(responses::add);
        return responses;
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert into t values (2)", "delete from t where a = 2"})
    void aCommitKeyThatHasCommitted_isRefused(String repeat) throws Exception {
        var _ = execute(request("insert into t values (1)").setCommitKey(repeat));

        assertThatThrownBy(() -> execute(request(repeat).setCommitKey(repeat)))
                .hasMessageContainingAll("23505", "ha.idempotency_key");
        assertThat(rows()).isEqualTo("1");
    }

    @Test
    void execute_returnsTypedValues_andFailsAsAWhole() throws Exception {
        var row =
                execute(request("select 1::int2, 0.5::real, true, 'a'::bytea, 1.0, null"))
                        .getFirst()
                        .getRows(0);
        assertThat(row.getValuesList())
                .map(value -> value.getValueCase().name())
                .containsExactly("INTEGER", "REAL", "BOOLEAN", "BINARY", "TEXT", "VALUE_NOT_SET");
        assertThatThrownBy(() -> execute(request("insert into t values (1)", "select 1 / 0")))
                .hasMessage("INVALID_ARGUMENT: 22012: division by zero");
        assertThatThrownBy(() -> execute(request("begin; insert into t values (1)")))
                .hasMessageContaining("25000");
        assertThatThrownBy(() -> execute(request("copy t from stdin")))
                .hasMessageContaining("0A000");
        var many = Collections.nCopies(200_001, SqlStatement.getDefaultInstance());
        assertThatThrownBy(() -> execute(request().addAllStatements(many)))
                .hasMessageContaining("54000");
        assertThat(rows()).isEmpty();
    }
}
