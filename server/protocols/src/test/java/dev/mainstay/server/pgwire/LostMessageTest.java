package dev.mainstay.server.pgwire;

import static dev.mainstay.server.pgwire.Clients.answer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.SqlTransactions;
import dev.mainstay.server.pgwire.CallModel.Expected;
import dev.mainstay.server.pgwire.CallModel.Kind;
import dev.mainstay.server.pgwire.CallModel.Step;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// Loses the connection at every message of generated JDBC calls, in both directions, and compares
/// what the client reports with what is stored. `GrpcSqlCases` does the same for SQL over gRPC.
class LostMessageTest {

    private static final String UNKNOWN = "08007";

    private static final long SEED = Long.getLong("calls.seed", 1);

    private enum Form {
        TEXT,
        PREPARED,
        BATCH,
        PREPARED_BATCH,
        /// `Connection.commit`.
        COMMIT
    }

    private record Call(Form form, List<Step> steps, Expected expected) {}

    /// The calls of one connection, which end at the first exception.
    private record Script(boolean isSimple, boolean hasAutoCommit, List<Call> calls) {}

    /// @param results the row counts and first values of the calls that have returned
    /// @param call the number of the last call that was made
    private record Report(List<String> results, int call, String error) {}

    private final PgPort server = DevServer.open(0);
    private final CuttingProxy proxy = new CuttingProxy(server.port());
    private final Connection other = Clients.connect(server);
    private int cuts;
    private int failures;

    LostMessageTest() throws IOException, SQLException {
        assertThat(answer(other, CallModel.SCHEMA)).isEmpty();
        proxy.outlastsRequestCut = true;
    }

    @AfterEach
    void close() throws IOException, SQLException {
        other.close();
        proxy.close();
        server.close();
    }

    @Test
    void theDriver_reportsWhatIsStored() throws Exception {
        checkDriver(SEED, 12);
    }

    @Test
    void theDriver_reportsNoSuccess_forAStatementBehindTheLastCommit() throws Exception {
        for (boolean isSimple : List.of(false, true)) {
            var model = new CallModel();
            var steps = Stream.of(Kind.INSERT, Kind.COMMIT, Kind.NOTICE).map(model::step).toList();
            var call = new Call(Form.TEXT, steps, model.run(List.of(steps)));
            cutEverywhere(new Script(isSimple, true, List.of(call)));
        }
    }

    @Test
    void sqlTransactions_commitAllOrNothing() throws Exception {
        checkTransactions(SEED, 6);
    }

    @Test
    void sqlTransactions_repeatABody_whoseStatementTheDriverDoesNotReplay() throws Exception {
        answer(other, "CREATE SEQUENCE s");
        var runs = new AtomicInteger();

        SqlTransactions.over(url("mainstay"))
                .inTransaction(connection -> {
                    if (runs.incrementAndGet() == 1) {
                        proxy.answerBytes.set(0);
                    }
                    try (var statement = connection.createStatement()) {
                        return statement.execute("SELECT setval('s', 7)");
                    }
                });

        assertThat(runs).hasValue(2);
    }

    /// A key belongs to its session's user, and for any other user it is aborted.
    @Test
    void sqlTransactions_believeNoOutcomeOfAnotherUser() throws Exception {
        answer(other, "CREATE ROLE boss SUPERUSER");
        var isFirst = new AtomicBoolean();
        var pool =
                new PGSimpleDataSource() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public Connection getConnection() throws SQLException {
                        var connection = super.getConnection();
                        answer(
                                connection,
                                isFirst.getAndSet(false) ? "SET SESSION AUTHORIZATION boss" : "");
                        return connection;
                    }
                };
        pool.setUrl(url("postgresql"));
        var transactions = SqlTransactions.over(pool);
        var insert = List.of(new Step(Kind.INSERT, 1));
        isFirst.set(true);
        assertThat(run(transactions, insert, proxy::record)).isEmpty();
        assertThat(answer(other, CallModel.TAKE_ROWS)).isEqualTo("1");

        isFirst.set(true);
        var lastAnswer = proxy.cutsBeforeRecordedMessages().getLast();
        assertThat(run(transactions, insert, lastAnswer::arm)).isEqualTo(UNKNOWN);
        assertThat(answer(other, CallModel.TAKE_ROWS)).isEqualTo("1");
    }

    @Tag("long")
    @Tag("clients")
    @Test
    void manyCalls_areReportedAsTheyAreStored() throws Exception {
        long seed = Long.getLong("calls.seed", new Random().nextLong());
        checkDriver(seed, 200);
        checkTransactions(seed, 50);
    }

    @Test
    void theChecker_findsPlantedLies() {
        var model = new CallModel();
        var steps = Stream.of(Kind.INSERT, Kind.COMMIT, Kind.INSERT).map(model::step).toList();
        var call = new Call(Form.TEXT, steps, model.run(List.of(steps)));

        assertThat(isTrue(call, "", "2 6")).isTrue();
        assertThat(isTrue(call, UNKNOWN, "2")).isTrue();
        assertThat(isTrue(call, "08006", "")).isTrue();

        assertThat(isTrue(call, "", "2")).as("a lost statement").isFalse();
        assertThat(isTrue(call, "", "2 2 6")).as("a repeated statement").isFalse();
        assertThat(isTrue(call, "", "2 6t4")).as("another setting").isFalse();
        assertThat(isTrue(call, "40001", "2")).as("a denied commit").isFalse();
        assertThat(isTrue(call, UNKNOWN, "6")).as("a hole").isFalse();
        assertThat(isTrue(call, UNKNOWN, "")).as("needless doubt").isFalse();
    }

    private void checkDriver(long seed, int scripts) throws Exception {
        var random = new Random(seed);
        for (int i = 0; i < scripts; i++) {
            cutEverywhere(generate(random));
        }
        assertThat(failures).as("failures, with seed " + seed).isBetween(1, cuts / 2);
    }

    private static Script generate(Random random) {
        var script = new Script(random.nextInt(3) == 0, random.nextInt(3) > 0, new ArrayList<>());
        var model = new CallModel();
        for (int i = 0; i < 3; i++) {
            var form = Form.values()[Math.max(0, random.nextInt(-1, 4))];
            form = i == 2 && !script.hasAutoCommit ? Form.COMMIT : form;
            var steps =
                    switch (form) {
                        case TEXT, PREPARED -> model.generate(random);
                        case BATCH ->
                                Stream.of(Kind.INSERT, Kind.SET, Kind.NOTICE)
                                        .map(model::step)
                                        .toList();
                        case PREPARED_BATCH ->
                                List.of(model.step(Kind.INSERT), model.step(Kind.INSERT));
                        case COMMIT -> List.of(model.step(Kind.COMMIT));
                    };
            if (!script.hasAutoCommit) {
                model.begin();
            }
            // pgjdbc sends all but a plain text as several Queries, which go on after an error.
            form = steps.stream().anyMatch(one -> one.kind() == Kind.ERROR) ? Form.TEXT : form;
            boolean isSplit = script.isSimple && form != Form.TEXT;
            var expected =
                    model.run(isSplit ? steps.stream().map(List::of).toList() : List.of(steps));
            script.calls.add(new Call(form, steps, expected));
            if (!expected.error().isEmpty()) {
                break;
            }
        }
        return script;
    }

    private void cutEverywhere(Script script) throws Exception {
        var whole = run(script, proxy::record);
        assertThat(whole.error).as("%s", script).isEqualTo(script.calls.getLast().expected.error());
        check(script, whole, "none");
        for (var cut : proxy.cutsBeforeRecordedMessages()) {
            var report = run(script, cut::arm);
            check(script, report, cut);
            assertThat(report.results)
                    .as("%s, %s", script, cut)
                    .isEqualTo(whole.results.subList(0, report.results.size()));
            cuts++;
            failures += report.error.equals(whole.error) ? 0 : 1;
        }
    }

    private void check(Script script, Report report, Object cut) throws SQLException {
        var stored = answer(other, CallModel.TAKE_ROWS);
        assertThat(isTrue(script.calls.get(report.call), report.error, stored))
                .as("%s with the cut %s gave %s, and stored [%s]", script, cut, report, stored)
                .isTrue();
    }

    /// As in PostgreSQL, a statement's own error says nothing about earlier commits of its call.
    /// The driver can always reach the node here, so it must know when nothing is committed.
    private static boolean isTrue(Call call, String error, String stored) {
        var expected = call.expected;
        if (error.equals(expected.error())) {
            return stored.equals(expected.states().getLast());
        }
        boolean isUnknown = error.equals(UNKNOWN);
        return expected.allows(error, isUnknown, stored)
                && !(isUnknown && stored.equals(expected.states().getFirst()));
    }

    private String url(String scheme) {
        return "jdbc:%s://%s/postgres?user=postgres&sslmode=disable&discoverMembers=false"
                .formatted(scheme, proxy.address());
    }

    private Report run(Script script, Runnable onConnect) throws SQLException {
        var mode = script.isSimple ? "&preferQueryMode=simple" : "&prepareThreshold=1";
        var results = new ArrayList<String>();
        try (var connection = DriverManager.getConnection(url("mainstay") + mode)) {
            connection.setAutoCommit(script.hasAutoCommit);
            onConnect.run();
            try {
                for (var call : script.calls) {
                    results.add(run(connection, call).toString());
                }
                return new Report(results, results.size() - 1, "");
            } catch (SQLException e) {
                return new Report(results, results.size(), e.getSQLState());
            } finally {
                proxy.disarm();
            }
        }
    }

    private static List<Integer> run(Connection connection, Call call) throws SQLException {
        var text = CallModel.text(call.steps);
        var results = new ArrayList<Integer>();
        var prepared = call.form == Form.PREPARED ? text : "INSERT INTO stored VALUES (?)";
        try (var plain = connection.createStatement();
                var bound = connection.prepareStatement(prepared)) {
            switch (call.form) {
                case TEXT, PREPARED -> {
                    var used = call.form == Form.TEXT ? plain : bound;
                    boolean hasRows =
                            call.form == Form.TEXT ? plain.execute(text) : bound.execute();
                    for (; hasRows || used.getUpdateCount() >= 0; hasRows = used.getMoreResults()) {
                        hasRows = hasRows && used.getResultSet().next();
                        results.add(
                                hasRows ? used.getResultSet().getInt(1) : used.getUpdateCount());
                    }
                }
                case BATCH, PREPARED_BATCH -> {
                    for (var step : call.steps) {
                        plain.addBatch(step.toString());
                        bound.setInt(1, step.number());
                        bound.addBatch();
                    }
                    for (int count : (call.form == Form.BATCH ? plain : bound).executeBatch()) {
                        results.add(count);
                    }
                }
                case COMMIT -> connection.commit();
            }
        }
        return results;
    }

    private void checkTransactions(long seed, int bodies) throws Exception {
        var random = new Random(seed);
        for (int i = 0; i < bodies; i++) {
            var model = new CallModel();
            var steps = new ArrayList<>(List.of(model.step(Kind.INSERT)));
            steps.addAll(model.generate(random));
            var expected = model.runWrapped(steps, List.of(Kind.COMMIT, Kind.ROLLBACK), "2D000");
            boolean isPlain = i % 2 == 0;
            checkTransaction(isPlain, steps, expected, proxy::record);
            for (var cut : proxy.cutsBeforeRecordedMessages()) {
                checkTransaction(isPlain, steps, expected, cut::arm);
            }
        }
    }

    /// A node can always be asked here, so no loss may show.
    ///
    /// @param isPlain whether the connections are pgjdbc's own, and not those of our driver
    private void checkTransaction(
            boolean isPlain, List<Step> steps, Expected expected, Runnable onStart)
            throws Exception {
        var url = url("postgresql");
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        var transactions = isPlain ? SqlTransactions.over(source) : SqlTransactions.over(url);
        var error = run(transactions, steps, onStart);
        assertThat(List.of(error, answer(other, CallModel.TAKE_ROWS)))
                .as("%s over %s", steps, isPlain ? "pgjdbc" : "our driver")
                .containsExactly(expected.error(), expected.states().getLast());
    }

    /// Returns the SQLSTATE of the failure, or empty.
    private String run(SqlTransactions transactions, List<Step> steps, Runnable onStart)
            throws InterruptedException {
        var hasStarted = new AtomicBoolean();
        try {
            transactions.inTransaction(connection -> {
                if (!hasStarted.getAndSet(true)) {
                    onStart.run();
                }
                try (var statement = connection.createStatement()) {
                    return statement.execute(CallModel.text(steps));
                }
            });
            return "";
        } catch (SQLException e) {
            return e.getSQLState();
        } finally {
            proxy.disarm();
        }
    }
}
