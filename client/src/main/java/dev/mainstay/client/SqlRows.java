package dev.mainstay.client;

import dev.mainstay.client.proto.SqlColumn;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The rows of a query, which can be read once. They arrive as fast as they are read, so a result
/// may be larger than the memory. Read all rows, or close this object. Not thread-safe.
///
/// Reading throws [SqlStateException] if the query or its node fails. An interrupt cancels the
/// query with SQLSTATE 57014, and stays set.
public final class SqlRows implements Iterable<SqlRow>, AutoCloseable {

    /// Runs a query again, and reads all its rows.
    interface Rerun {
        List<SqlRow> run() throws InterruptedException;
    }

    private final SqlAttempt attempt;

    /// Null within a closure. Otherwise the query is a whole transaction, which this object ends.
    private final @Nullable Rerun rerun;

    private final Queue<SqlRow> arrived = new ArrayDeque<>();
    private List<String> columns = List.of();
    private List<String> types = List.of();
    private boolean isComplete;
    private boolean hasDelivered;
    private @Nullable RuntimeException failure;

    private SqlRows(SqlAttempt attempt, @Nullable Rerun rerun) {
        this.attempt = attempt;
        this.rerun = rerun;
    }

    /// Starts a query, and waits for its first rows.
    static SqlRows start(SqlAttempt attempt, SqlCommand query, @Nullable Rerun rerun)
            throws InterruptedException {
        attempt.send(
                SqlRequest.newBuilder()
                        .addStatements(query.wire())
                        .setCommitIfReadOnly(rerun != null));
        var rows = new SqlRows(attempt, rerun);
        while (!rows.isComplete && rows.arrived.isEmpty()) {
            rows.fetch();
        }
        return rows;
    }

    /// Reads one response. A whole transaction that has written is read to its end and committed,
    /// so that the application sees no row that may be rolled back.
    private void fetch() throws InterruptedException {
        try {
            do {
                add(attempt.next());
            } while (rerun != null && attempt.hasWritten() && attempt.isBusy());
            isComplete = !attempt.isBusy();
            if (isComplete && rerun != null) {
                attempt.commit();
            }
        } catch (RuntimeException | InterruptedException e) {
            failure =
                    e instanceof RuntimeException thrown
                            ? thrown
                            : new SqlStateException("57014", "the thread was interrupted", e);
            isComplete = true;
            close();
            throw e;
        }
    }

    private void add(SqlResponse response) {
        if (response.getColumnsCount() > 0) {
            columns = response.getColumnsList().stream().map(SqlColumn::getName).toList();
            types = response.getColumnsList().stream().map(SqlColumn::getType).toList();
        }
        for (var row : response.getRowsList()) {
            @Nullable String[] texts = new @Nullable String[row.getValuesCount()];
            for (int i = 0; i < texts.length; i++) {
                texts[i] = row.getValues(i).hasText() ? row.getValues(i).getText() : null;
            }
            arrived.add(new SqlRow(columns, types, texts));
        }
    }

    /// Reads the remaining rows into memory, so that the session is free for another statement.
    SqlRows fetchAll() throws InterruptedException {
        while (!isComplete) {
            fetch();
        }
        return this;
    }

    /// Makes further reading fail, unless all rows have arrived.
    void abandon() {
        if (!isComplete) {
            isComplete = true;
            failure = new IllegalStateException("the transaction has ended");
        }
    }

    private boolean hasRow() {
        try {
            while (!isComplete && arrived.isEmpty()) {
                fetch();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (failure != null) {
            throw failure;
        }
        return !arrived.isEmpty();
    }

    public List<String> columns() {
        return columns;
    }

    @Override
    public Iterator<SqlRow> iterator() {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return hasRow();
            }

            @Override
            public SqlRow next() {
                if (!hasRow()) {
                    throw new NoSuchElementException("the query has no further row");
                }
                hasDelivered = true;
                return arrived.remove();
            }
        };
    }

    /// Returns the rows as a stream. Closing the stream closes this object.
    public Stream<SqlRow> stream() {
        var rows = Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
        return StreamSupport.stream(rows, false).onClose(this::close);
    }

    /// Reads all remaining rows. If none was read before, the query survives the failure of its
    /// node.
    public List<SqlRow> toList() throws InterruptedException {
        try {
            return fetchAll().stream().toList();
        } catch (SqlStateException e) {
            if (rerun == null || hasDelivered || !e.isRetryable()) {
                throw e;
            }
            failure = null;
            return rerun.run();
        }
    }

    /// Returns the first row, if there is one, and closes this object.
    public Optional<SqlRow> first() {
        try (var rows = stream()) {
            return rows.findFirst();
        }
    }

    /// Returns the only row, and closes this object.
    ///
    /// @throws NoSuchElementException if there is no row
    /// @throws IllegalStateException if there are several
    public SqlRow single() {
        try (this) {
            var row = iterator().next();
            if (hasRow()) {
                throw new IllegalStateException("the query has returned more than one row");
            }
            return row;
        }
    }

    /// Discards the remaining rows. Outside a closure, this cancels the query.
    @Override
    public void close() {
        arrived.clear();
        isComplete = true;
        if (rerun != null) {
            attempt.close();
        }
    }
}
