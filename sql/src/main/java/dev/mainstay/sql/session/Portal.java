package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.store.RowBuffer;
import dev.mainstay.sql.txn.SnapshotTooOld;
import dev.mainstay.sql.txn.StatementSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement with its arguments, ready to run or half read: what Bind and DECLARE make.
///
/// It stands before its first row, on one, or behind the last. It goes back only over rows that it
/// has kept.
final class Portal {

    /// How it was declared.
    ///
    /// @param isScroll null where neither SCROLL nor NO SCROLL was said
    record Options(boolean isBinary, boolean isHold, @Nullable Boolean isScroll) {

        static final Options NONE = new Options(false, false, false);
    }

    /// A cursor that was not told to scroll does so as long as it is this short.
    private static final int KEPT_MAX = 10_000;

    /// On the heap; the others go to a file.
    private static final long KEPT_BYTES = 1 << 20;

    final String name;
    final CompiledStatement compiled;
    final @Nullable Object[] arguments;
    final short[] formats;
    final Options options;
    final long createdMicros = SessionClock.micros();

    /// Its place in the order in which portals were made.
    final long number;

    /// The statement of the transaction whose view it was made for; see [SessionContext#statement].
    long statement;

    /// What it goes on seeing when other statements come between.
    @Nullable StatementSnapshot snapshot;

    private @Nullable RunningStatement running;
    private @Nullable RowBuffer kept;
    private boolean isAtEnd;
    private boolean isHeld;
    private boolean isFailed;
    private boolean isExpired;

    /// Whether its statement is at work: if that ends the transaction, the portal stays.
    boolean isBusy;

    /// What it has taken and given, and whether `pg_stat_statements` has heard of that.
    long spentNanos;

    long sentRows;
    boolean isCounted;

    /// The row that it stands on, from 1; 0 before the first.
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

    /// Null until it is run for the first time.
    @Nullable RunningStatement running() {
        return running;
    }

    void start(RunningStatement started) {
        running = started;
    }

    /// The columns as they are known now; null if it gives no rows.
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

    /// Steps forward; null behind the last row.
    @Nullable Object @Nullable [] next() {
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

    /// The state that it reads is taken away. What it has read and kept stays.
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

    /// Whether it has more to read from the state of its statement.
    boolean isReading() {
        return snapshot != null && !isHeld && !isAtEnd;
    }

    private void checkNotExpired() {
        if (isExpired) {
            throw SnapshotTooOld.error();
        }
    }

    /// 55000 for one that is over, or that an error has stopped.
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

    /// Steps back; null before the first row.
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
        return position == 0 ? null : stored.row(position - 1);
    }

    /// Back to before the first row.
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

    /// Reads all that is left, so that it outlives its transaction.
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
