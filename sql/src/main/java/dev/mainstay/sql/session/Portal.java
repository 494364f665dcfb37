package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.store.RowBuffer;
import dev.mainstay.sql.txn.RowMoves;
import dev.mainstay.sql.txn.SnapshotTooOld;
import dev.mainstay.sql.txn.StatementSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A statement with its arguments, ready to run or partly read. Bind and DECLARE create portals.
///
/// A portal is positioned before its first row, on a row, or after its last row. It can move
/// backward only over rows that it has stored.
final class Portal {

    /// The options of DECLARE.
    ///
    /// @param isScroll null if neither SCROLL nor NO SCROLL was given
    record Options(boolean isBinary, boolean isHold, @Nullable Boolean isScroll) {

        static final Options NONE = new Options(false, false, false);
    }

    /// A cursor declared without SCROLL or NO SCROLL can scroll until it has read this many rows.
    private static final int KEPT_MAX = 10_000;

    /// Stored rows beyond this size spill to a file.
    private static final long KEPT_BYTES = 1 << 20;

    final String name;
    final CompiledStatement compiled;
    final @Nullable Object[] arguments;
    final short[] formats;
    final Options options;
    final long createdMicros = SessionClock.micros();

    /// The portal's sequence number within its session.
    final long number;

    /// The statement whose snapshot the portal last used; see [SessionContext#statement].
    long statement;

    /// The snapshot to resume with after other statements have run.
    @Nullable StatementSnapshot snapshot;

    /// The tables whose row keys follow the columns of a cursor's rows, and when the cursor was
    /// declared. WHERE CURRENT OF needs both.
    List<Integer> keyedTables = List.of();

    RowMoves.@Nullable Moment declared;

    /// The keys of the current row.
    private @Nullable Object[] keys = Session.NO_ARGUMENTS;

    private @Nullable RunningStatement running;
    private @Nullable RowBuffer kept;
    private boolean isAtEnd;
    private boolean isHeld;
    private boolean isFailed;
    private boolean isExpired;

    /// Whether the portal is executing. If its statement ends the transaction, the portal is not
    /// closed.
    boolean isBusy;

    /// The time and rows so far, and whether they were added to `pg_stat_statements`.
    long spentNanos;

    long sentRows;
    boolean isCounted;

    /// The current row, from 1; 0 before the first.
    private int position;

    Portal(
            String name,
            CompiledStatement compiled,
            @Nullable Object[] arguments,
            short[] formats,
            Options options,
            long number) {
        this.name = name;
        this.compiled = compiled;
        this.arguments = arguments;
        this.formats = formats;
        this.options = options;
        this.number = number;
        this.kept = Boolean.FALSE.equals(options.isScroll) ? null : new RowBuffer(KEPT_BYTES);
    }

    /// Returns the running statement, or null before the first execution.
    @Nullable RunningStatement running() {
        return running;
    }

    void start(RunningStatement started) {
        running = started;
    }

    /// Returns the result columns, or null if the statement returns no rows.
    @Nullable List<ResultColumn> columns() {
        return running == null ? compiled.columns() : running.columns();
    }

    boolean isScrollable() {
        return kept != null;
    }

    boolean isAtEnd() {
        return isAtEnd;
    }

    int position() {
        return position;
    }

    boolean isAtStart() {
        return position == 0;
    }

    /// Returns the current row's key in one of [#keyedTables]; null on the null side of a join.
    byte @Nullable [] currentKey(int index) {
        return (byte[]) keys[index];
    }

    private @Nullable Object @Nullable [] takeKeys(@Nullable Object @Nullable [] row) {
        if (row == null || keyedTables.isEmpty()) {
            return row;
        }
        int width = Objects.requireNonNull(columns()).size();
        keys = Arrays.copyOfRange(row, width, row.length);
        return Arrays.copyOf(row, width);
    }

    /// Moves forward and returns the row, or null after the last row.
    @Nullable Object @Nullable [] next() {
        return takeKeys(advance());
    }

    private @Nullable Object @Nullable [] advance() {
        if (isAtEnd) {
            return null;
        }
        var stored = kept;
        if (stored != null && position < stored.size()) {
            return stored.row(position++);
        }
        var row = isHeld || running == null ? null : pull(running);
        if (row == null) {
            isAtEnd = true;
            return null;
        }
        position++;
        if (stored != null) {
            keep(stored, row);
        }
        return row;
    }

    private @Nullable Object @Nullable [] pull(RunningStatement from) {
        checkNotExpired();
        isFailed = true;
        var row = from.rows().next();
        isFailed = false;
        return row;
    }

    /// Gives up the portal's snapshot because it is too old. Stored rows stay readable.
    void expire() {
        snapshot = null;
        if (running != null && !isHeld && !isExpired) {
            isExpired = true;
            running.rows().close();
        }
    }

    boolean isExpired() {
        return isExpired;
    }

    /// Whether the portal is suspended and still needs its snapshot.
    boolean isReading() {
        return snapshot != null && !isHeld && !isAtEnd;
    }

    private void checkNotExpired() {
        if (isExpired) {
            throw SnapshotTooOld.error();
        }
    }

    /// Throws 55000 if the portal has failed, or has already run a statement without rows.
    void checkUsable() {
        if (isFailed || (running != null && running.columns() == null)) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "portal \"" + name + "\" cannot be run");
        }
    }

    private void keep(RowBuffer stored, @Nullable Object[] row) {
        if (options.isScroll == null && !isHeld && stored.size() >= KEPT_MAX) {
            stored.close();
            kept = null;
        } else {
            stored.add(row.clone());
        }
    }

    /// Moves backward and returns the row, or null before the first row.
    @Nullable Object @Nullable [] previous() {
        var stored = kept;
        if (stored == null) {
            throw forwardOnly();
        }
        if (isAtEnd) {
            isAtEnd = false;
        } else if (position > 0) {
            position--;
        }
        return position == 0 ? null : takeKeys(stored.row(position - 1));
    }

    /// Moves to before the first row.
    void rewind() {
        if (position == 0 && !isAtEnd) {
            return;
        }
        if (kept == null) {
            throw forwardOnly();
        }
        position = 0;
        isAtEnd = false;
    }

    private static SqlException forwardOnly() {
        return new SqlException(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
                .withHint("Declare it with SCROLL option to enable backward scan.");
    }

    /// Reads and stores all remaining rows, so that a cursor WITH HOLD outlives its transaction.
    void hold() {
        if (isHeld || running == null) {
            return;
        }
        checkNotExpired();
        var stored = kept;
        if (stored == null) {
            stored = new RowBuffer(KEPT_BYTES);
            position = 0;
        }
        for (var row = running.rows().next(); row != null; row = running.rows().next()) {
            stored.add(row.clone());
        }
        kept = stored;
        isHeld = true;
        running.rows().close();
    }

    boolean isHeld() {
        return isHeld;
    }

    void close() {
        if (kept != null) {
            kept.close();
            kept = null;
        }
        isAtEnd = true;
        if (running != null && !isHeld && !isExpired) {
            running.rows().close();
        }
    }
}
