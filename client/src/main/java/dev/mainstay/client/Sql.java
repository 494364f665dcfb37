package dev.mainstay.client;

import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.Threads;
import dev.mainstay.client.proto.SqlLogin;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs SQL over the gRPC connections of a [Database]. Immutable and thread-safe.
///
/// ```java
/// var sql = database.sql();
/// sql.inTransaction(transaction -> {
///     transaction.put("orders/last", "7");
///     return transaction.execute("INSERT INTO orders VALUES ($1, $2)", 7, "apples");
/// });
/// ```
///
/// Each call is one transaction in a new session, so no setting, temporary table or lock outlives
/// the call. A call is retried after a conflict or the failure of a node, and commits exactly once.
/// A call that throws has committed nothing, unless [MainstayException#isMaybeCommitted] returns
/// true.
///
/// The database's timeout limits each wait for a node, and the retries after a failure.
/// [SqlCommand] lists the classes of parameters. Cancelling an asynchronous call ends it, unless
/// its commit has begun.
public final class Sql {

    /// The errors of a statement that cannot run in a transaction block, or that commits by itself.
    private static final Set<String> NEEDS_NO_TRANSACTION = Set.of("25001", "2D000");

    private static final Set<String> NO_POSITION = Set.of("42883", "72000", "22023");
    private static final Pattern COMMIT_KEY = Pattern.compile("(?s)(.*)@([0-9]{1,18})");

    private final SqlOptions options;

    Sql(SqlOptions options) {
        this.options = options;
    }

    /// The work of one transaction. It may run several times, so it must have no effects outside
    /// the transaction.
    @FunctionalInterface
    public interface Body<T extends @Nullable Object, E extends Exception> {
        T run(SqlTransaction transaction) throws E, InterruptedException;
    }

    /// Returns a view of another database than `postgres`.
    public Sql withDatabase(String name) {
        return new Sql(options.with(login -> login.setDatabase(name)));
    }

    /// Returns a view that logs in as a role that needs no password.
    public Sql withUser(String role) {
        return withUser(role, "");
    }

    /// Returns a view that logs in by SCRAM, so that the password does not travel.
    public Sql withUser(String role, String password) {
        return new Sql(options.as(role, password));
    }

    /// Returns a view whose sessions start with a setting, such as `search_path`.
    public Sql withSetting(String name, String value) {
        return new Sql(
                options.with(login -> login.putSettings(name.toLowerCase(Locale.ROOT), value)));
    }

    /// Returns a read-only view. It uses the node that serves this client's reads of keys, which
    /// may be a follower.
    public Sql withReadMode(ReadMode mode) {
        return new Sql(options.reading(mode));
    }

    /// Returns a token for [ReadMode#session] that covers all SQL calls of this [Database] that
    /// have ended.
    public long token() {
        return options.shared().token.get();
    }

    /// Runs a query, and returns when its first rows have arrived. A statement that writes, such as
    /// `INSERT … RETURNING`, is committed first.
    public SqlRows query(String text, @Nullable Object... parameters) throws InterruptedException {
        var query = SqlCommand.of(text, parameters);
        return retries().run(attempt -> start(attempt, query));
    }

    private SqlRows start(SqlAttempt attempt, SqlCommand query) throws InterruptedException {
        return SqlRows.start(attempt, query, () -> list(query, retries().afterRun()));
    }

    private List<SqlRow> list(SqlCommand query, SqlRetries retries) throws InterruptedException {
        return retries.run(attempt -> start(attempt, query).fetchAll().toList());
    }

    private SqlRetries retries() {
        return new SqlRetries(options, null);
    }

    /// Runs a statement, and returns the number of rows that it has changed or returned. A text
    /// without parameters may hold several statements.
    ///
    /// A statement that cannot run in a transaction, such as `CREATE DATABASE` or the call of a
    /// procedure that commits, runs without one. It is repeated only if it has certainly committed
    /// nothing, and an error after one of its commits has [MainstayException#isMaybeCommitted].
    public long execute(String text, @Nullable Object... parameters) throws InterruptedException {
        return run(SqlCommand.of(text, parameters));
    }

    private long run(SqlCommand command) throws InterruptedException {
        try {
            return SqlTransaction.lastCount(batch(List.of(command)));
        } catch (SqlStateException e) {
            if (!NEEDS_NO_TRANSACTION.contains(e.sqlState())) {
                throw e;
            }
            var retries = new SqlRetries(options.with(SqlLogin.Builder::clearRequireLeader), null);
            if (e.sqlState().equals("2D000")) {
                // The procedure has run up to its first COMMIT.
                retries.afterRun();
            }
            return SqlTransaction.lastCount(retries.run(it -> it.runWithoutTransaction(command)));
        }
    }

    /// Runs a statement once for each list of parameters, in one transaction. Returns the row
    /// counts.
    public List<Long> batch(String text, List<? extends List<?>> parameters)
            throws InterruptedException {
        return batch(SqlCommand.each(text, parameters));
    }

    /// Runs statements in order, in one transaction, and returns their row counts.
    public List<Long> batch(List<SqlCommand> commands) throws InterruptedException {
        return retries().run(attempt -> new SqlTransaction(attempt).run(it -> it.batch(commands)));
    }

    /// Runs `body` in a SERIALIZABLE transaction, commits it, and returns the result of the
    /// committed run. The setting `default_transaction_isolation` chooses another level.
    ///
    /// An exception of the body rolls the transaction back. So does a statement's error that the
    /// body catches without `ROLLBACK TO SAVEPOINT`, and this method then throws that error.
    public <T extends @Nullable Object, E extends Exception> T inTransaction(Body<T, E> body)
            throws E, InterruptedException {
        return new SqlRetries(options.forClosure(), null)
                .ofClosure()
                .<T, E>run(attempt -> new SqlTransaction(attempt).run(body));
    }

    /// Settles the outcome of the transaction with this [SqlStateException#commitKey]. The result
    /// is final. Ask within `ha.outcome_retention`, which is an hour by default, and as the same
    /// role in the same database.
    ///
    /// @throws SqlStateException with 08007 if the cluster no longer knows the outcome
    public boolean isCommitted(String commitKey) throws InterruptedException {
        return isCommitted(commitKey, null);
    }

    boolean isCommitted(String commitKey, @Nullable NodeConnection failed)
            throws InterruptedException {
        // The application's limits must not end the question.
        var patient = withSetting("statement_timeout", "0").withSetting("transaction_timeout", "0");
        var parts = COMMIT_KEY.matcher(commitKey);
        var key = parts.matches() ? parts.group(1) : commitKey;
        var outcome =
                parts.matches()
                        ? patient.outcome(key, Long.parseLong(parts.group(2)), failed)
                        : null;
        if (outcome == null) {
            outcome = patient.ask(SqlCommand.of("SELECT ha.outcome($1)", key), failed);
        }
        if (!"committed".equals(outcome) && !"aborted".equals(outcome)) {
            throw SqlStateException.unknownOutcome(commitKey, null);
        }
        return "committed".equals(outcome);
    }

    /// Returns null if the node cannot use the revision: it is of release 0.5, or its history does
    /// not have the revision.
    private @Nullable String outcome(String key, long since, @Nullable NodeConnection failed)
            throws InterruptedException {
        try {
            return ask(
                    SqlCommand.of("SELECT ha.outcome($1, ha.lsn_of_revision($2))", key, since),
                    failed);
        } catch (SqlStateException e) {
            if (!NO_POSITION.contains(e.sqlState())) {
                throw e;
            }
            return null;
        }
    }

    private @Nullable String ask(SqlCommand question, @Nullable NodeConnection failed)
            throws InterruptedException {
        return list(question, new SqlRetries(options, failed)).get(0).text(0);
    }

    /// Joins a key with a revision from before its commit. Without that, a cluster could not tell a
    /// key that was never committed from one that it has forgotten.
    static String commitKey(String key, long since) {
        return key + "@" + since;
    }

    /// The asynchronous form of [#query], which reads all rows into memory.
    public CompletionStage<List<SqlRow>> queryAsync(String text, @Nullable Object... parameters) {
        var query = SqlCommand.of(text, parameters);
        return async(options.shared().statements, () -> list(query, retries()));
    }

    public CompletionStage<Long> executeAsync(String text, @Nullable Object... parameters) {
        var command = SqlCommand.of(text, parameters);
        return async(options.shared().statements, () -> run(command));
    }

    public CompletionStage<List<Long>> batchAsync(String text, List<? extends List<?>> parameters) {
        return batchAsync(SqlCommand.each(text, parameters));
    }

    public CompletionStage<List<Long>> batchAsync(List<SqlCommand> commands) {
        var copy = List.copyOf(commands);
        return async(options.shared().statements, () -> batch(copy));
    }

    /// The asynchronous form of [#inTransaction]. The body has a thread of its own, and may block.
    public <T> CompletionStage<T> inTransactionAsync(Body<T, Exception> body) {
        return async(task -> Threads.start("mainstay-sql", task), () -> inTransaction(body));
    }

    private static <T> CompletionStage<T> async(Executor threads, Callable<T> work) {
        var result = new ResultFuture<T>();
        Runnable settle =
                () -> {
                    try {
                        result.deliver(work.call());
                    } catch (Exception | Error e) {
                        result.reject(e);
                    }
                };
        var task = new FutureTask<>(settle, true);
        var unused = result.whenComplete((value, failure) -> task.cancel(true));
        threads.execute(task);
        return result;
    }
}
