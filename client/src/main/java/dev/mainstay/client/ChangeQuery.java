package dev.mainstay.client;

import dev.mainstay.client.RowChange.Operation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Polls `ha.changes` on one connection, and groups the rows into transactions. Used by one thread.
final class ChangeQuery implements AutoCloseable {

    private static final String TEXT =
            """
            SELECT lsn::text, committed_at, operation, schema_name, table_name,
                   key_columns, columns, types, new_values, old_values
            FROM ha.changes(nullif(?, '')::pg_lsn, ?, ? * interval '1 ms', ?)
            """;

    /// After this many rows the node ends the result at the next commit boundary, which keeps its
    /// own read transaction short.
    private static final int ROWS_MAX = 10_000;

    private static final int FETCHED_ROWS = 500;

    /// The batch size for a table's existing rows.
    private static final int BATCH_ROWS = 1_000;

    /// The longest network timeout, for a connection that is dead although its node answers probes.
    private static final int SILENCE_MILLIS = 30_000;

    private final CancellableConnection cancellable;
    private final Connection connection;
    private final int usualSilence;
    private final PreparedStatement statement;

    private @Nullable ResultSet rows;
    private String position = "";

    /// True if the current query is reading the tables' existing rows.
    private boolean isFromRows;

    /// True if the cursor is already on the first row of the next transaction.
    private boolean isAhead;

    /// The column names and types of the last row, shared between rows because they seldom change.
    private @Nullable Names names;

    private record Names(List<String> key, List<String> columns, List<String> types) {}

    ChangeQuery(CancellableConnection cancellable) throws SQLException {
        this.cancellable = cancellable;
        this.connection = cancellable.jdbc();
        try {
            usualSilence = connection.getNetworkTimeout();
            if (usualSilence == 0 || usualSilence > SILENCE_MILLIS) {
                connection.setNetworkTimeout(Runnable::run, SILENCE_MILLIS);
            }
            statement = connection.prepareStatement(TEXT);
            statement.setFetchSize(FETCHED_ROWS);
        } catch (SQLException e) {
            cancellable.close();
            throw e;
        }
    }

    CancellableConnection connection() {
        return cancellable;
    }

    boolean isBegun() {
        return rows != null;
    }

    void begin(String after, List<String> tables, long waitMillis) throws SQLException {
        position = after;
        isFromRows = after.isEmpty();
        isAhead = false;
        statement.setString(1, after);
        statement.setArray(
                2, tables.isEmpty() ? null : connection.createArrayOf("text", tables.toArray()));
        statement.setLong(3, waitMillis);
        statement.setInt(4, ROWS_MAX);
        rows = statement.executeQuery();
    }

    /// Returns the position up to which all changes have been delivered.
    String position() {
        return position;
    }

    /// Returns the next transaction, or null at the end of the query's result.
    @Nullable SqlCommit next() throws SQLException {
        var open = Objects.requireNonNull(rows);
        var changes = new ArrayList<RowChange>();
        var lsn = "";
        OffsetDateTime at = null;
        while (isAhead || open.next()) {
            isAhead = true;
            var its = open.getString(1);
            boolean isEnd = open.getString(3) == null;
            if (isEnd && isFromRows) {
                end(its);
                return new SqlCommit(position, null, changes);
            }
            if (isFromRows && changes.size() == BATCH_ROWS) {
                return new SqlCommit("", null, changes);
            }
            if (!changes.isEmpty() && (isEnd || !its.equals(lsn))) {
                position = lsn;
                return new SqlCommit(lsn, at == null ? null : at.toInstant(), changes);
            }
            if (isEnd) {
                end(its);
                return null;
            }
            lsn = its;
            at = open.getObject(2, OffsetDateTime.class);
            changes.add(change(open));
            isAhead = false;
        }
        throw new SQLException("the answer has no end", "08P01");
    }

    private void end(String reached) throws SQLException {
        position = reached;
        isAhead = false;
        isFromRows = false;
        Objects.requireNonNull(rows).close();
        rows = null;
        connection.commit();
    }

    private RowChange change(ResultSet row) throws SQLException {
        var its = names(row);
        return new RowChange(
                Operation.valueOf(row.getString(3)),
                row.getString(4),
                row.getString(5),
                its.key,
                values(row, 9, its),
                values(row, 10, its));
    }

    private Names names(ResultSet row) throws SQLException {
        var last = names;
        var its = new Names(texts(row, 6), texts(row, 7), texts(row, 8));
        if (last != null && last.equals(its)) {
            return last;
        }
        names = its;
        return its;
    }

    private static List<String> texts(ResultSet row, int column) throws SQLException {
        return List.of((String[]) row.getArray(column).getArray());
    }

    private static @Nullable SqlRow values(ResultSet row, int column, Names names)
            throws SQLException {
        var array = row.getArray(column);
        return array == null
                ? null
                : new SqlRow(names.columns, names.types, (@Nullable String[]) array.getArray());
    }

    /// Restores the connection's settings and closes it.
    @Override
    public void close() {
        try (cancellable) {
            cancellable.setInUse(true);
            connection.rollback();
            connection.setNetworkTimeout(Runnable::run, usualSilence);
        } catch (SQLException e) {
            // The connection is broken, so there is nothing to restore.
        }
    }
}
