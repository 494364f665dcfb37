package dev.mainstay.client;

import dev.mainstay.client.proto.SqlRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The open transaction of [Sql#inTransaction], which reads and changes rows and keys. It is valid
/// until the closure returns, for one thread at a time.
///
/// The methods for keys use the table `ha.kv`, so the role needs privileges on that table.
public final class SqlTransaction {

    /// A larger batch travels in several requests.
    private static final int REQUEST_BYTES = 256 << 10;

    private static final int REQUEST_STATEMENTS = 500;

    private static final String SELECT_KEYS =
            "SELECT key, value, create_revision, mod_revision, version, lease FROM ha.kv WHERE ";

    private final SqlAttempt attempt;
    private @Nullable SqlRows lastRows;

    SqlTransaction(SqlAttempt attempt) {
        this.attempt = attempt;
    }

    /// Runs a query. Rows that are still unread at the next statement are then read into memory.
    public SqlRows query(String text, @Nullable Object... parameters) throws InterruptedException {
        var query = SqlCommand.of(text, parameters);
        finishQuery();
        lastRows = SqlRows.start(attempt, query, null);
        return lastRows;
    }

    /// Runs a statement, and returns the number of rows that it has changed or returned.
    public long execute(String text, @Nullable Object... parameters) throws InterruptedException {
        return lastCount(batch(List.of(SqlCommand.of(text, parameters))));
    }

    static long lastCount(List<Long> counts) {
        return counts.isEmpty() ? 0 : counts.get(counts.size() - 1);
    }

    /// Runs a statement once for each list of parameters, and returns the row counts.
    public List<Long> batch(String text, List<? extends List<?>> parameters)
            throws InterruptedException {
        return batch(SqlCommand.each(text, parameters));
    }

    /// Runs statements in order, without a round trip for each, and returns their row counts.
    public List<Long> batch(List<SqlCommand> commands) throws InterruptedException {
        finishQuery();
        var counts = new ArrayList<Long>();
        var request = SqlRequest.newBuilder();
        int bytes = 0;
        for (var command : commands) {
            int size = command.wire().getSerializedSize();
            if (request.getStatementsCount() == REQUEST_STATEMENTS
                    || (bytes > 0 && bytes + size > REQUEST_BYTES)) {
                attempt.send(request);
                counts.addAll(attempt.counts());
                request.clear();
                bytes = 0;
            }
            request.addStatements(command.wire());
            bytes += size;
        }
        attempt.send(request);
        counts.addAll(attempt.counts());
        return List.copyOf(counts);
    }

    /// Reads a key. A key that this transaction has written has 0 as its revisions and version.
    public Optional<KeyValue> get(String key) throws InterruptedException {
        return getAll(KeyRange.key(key)).stream().findFirst();
    }

    /// Reads a range of keys, in order.
    public List<KeyValue> getAll(KeyRange range) throws InterruptedException {
        var keys = SqlKeyRange.of(range);
        var rows = query(SELECT_KEYS + keys.condition() + " ORDER BY key", keys.bounds().toArray());
        return rows.toList().stream().map(SqlTransaction::keyValue).toList();
    }

    private static KeyValue keyValue(SqlRow row) {
        return new KeyValue(
                Bytes.of(Objects.requireNonNull(row.text("key"))),
                Bytes.of(Objects.requireNonNull(row.get("value", byte[].class))),
                number(row, "create_revision"),
                number(row, "mod_revision"),
                number(row, "version"),
                number(row, "lease"));
    }

    private static long number(SqlRow row, String column) {
        return Objects.requireNonNullElse(row.get(column, Long.class), 0L);
    }

    public void put(String key, String value) throws InterruptedException {
        put(key, Bytes.of(value));
    }

    public void put(String key, Bytes value) throws InterruptedException {
        execute(
                "INSERT INTO ha.kv (key, value) VALUES ($1, $2)"
                        + " ON CONFLICT (key) DO UPDATE SET value = excluded.value",
                KeyRange.key(key).from().text(),
                value);
    }

    /// Deletes a key, and returns whether it existed.
    public boolean delete(String key) throws InterruptedException {
        return delete(KeyRange.key(key)) > 0;
    }

    /// Deletes a range of keys, and returns their number.
    public long delete(KeyRange range) throws InterruptedException {
        var keys = SqlKeyRange.of(range);
        return execute("DELETE FROM ha.kv WHERE " + keys.condition(), keys.bounds().toArray());
    }

    /// Lets the last query run to its end, even if its rows are closed, because cancelling the
    /// query would abort the transaction.
    private void finishQuery() throws InterruptedException {
        if (lastRows != null) {
            lastRows.fetchAll();
            lastRows = null;
            var unused = attempt.counts();
        }
    }

    /// Runs a closure, and commits.
    <T extends @Nullable Object, E extends Exception> T run(Sql.Body<T, E> body)
            throws E, InterruptedException {
        try {
            T result = body.run(this);
            finishQuery();
            attempt.commit();
            return result;
        } finally {
            if (lastRows != null) {
                lastRows.abandon();
            }
        }
    }
}
