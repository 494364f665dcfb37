package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.CurrentTypes;
import dev.mainstay.sql.execute.store.RowBuffer;
import dev.mainstay.sql.txn.SnapshotTooOld;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A portal's rows, and its position: before the first row, on a row, or after the last row.
///
/// The query runs once, and only forward. A portal that may scroll stores each row that it has
/// read, so a position has the same row on every visit.
public final class PortalRows {

    /// Stored rows beyond this size spill to a file.
    private static final long HEAP_BYTES = Thresholds.of(1 << 20, 256);

    private final Rows source;

    /// The number of row keys that follow the columns of each row, for WHERE CURRENT OF.
    private final int keyCount;

    private final boolean mustScroll;
    private boolean isScrollable;

    /// All rows that were read from the source, except for the first `unstored` ones.
    private @Nullable RowBuffer stored;

    private long unstored;
    private boolean isExhausted;
    private boolean isExpired;

    /// The current row, from 1; 0 before the first. After the last row, the number of rows.
    private long position;

    private boolean isAtEnd;
    private @Nullable Object[] keys = Session.NO_ARGUMENTS;

    /// The types in which rows are returned; null for those of the plan.
    private @Nullable CurrentTypes types;

    /// @param isScroll null if neither SCROLL nor NO SCROLL was given
    PortalRows(Rows source, int keyCount, @Nullable Boolean isScroll) {
        this.source = source;
        this.keyCount = keyCount;
        mustScroll = Boolean.TRUE.equals(isScroll);
        isScrollable = !Boolean.FALSE.equals(isScroll);
        stored = isScrollable ? new RowBuffer(HEAP_BYTES) : null;
    }

    void convertTo(@Nullable CurrentTypes current) {
        types = current;
    }

    /// See [Rows#expect].
    void expect(long count) {
        source.expect(count);
    }

    boolean isScrollable() {
        return isScrollable;
    }

    public long position() {
        return position;
    }

    public boolean isAtEnd() {
        return isAtEnd;
    }

    public boolean isOnRow() {
        return position > 0 && !isAtEnd;
    }

    /// Returns one of the current row's keys; null on the null side of a join.
    public byte @Nullable [] currentKey(int index) {
        return (byte[]) keys[index];
    }

    /// Moves forward and returns the row, or null after the last row.
    public @Nullable Object @Nullable [] next() {
        if (isAtEnd) {
            return null;
        }
        var row = stored != null && storedAhead() > 0 ? stored.row(position - unstored) : read();
        if (row == null) {
            isAtEnd = true;
            return null;
        }
        position++;
        return takeKeys(row);
    }

    private long storedAhead() {
        return stored == null ? 0 : unstored + stored.size() - position;
    }

    private @Nullable Object @Nullable [] read() {
        var row = pull();
        if (row == null || stored == null) {
            return row;
        }
        var buffer = stored;
        try {
            buffer.add(row.clone());
        } catch (SqlException e) {
            boolean isFull =
                    e.state() == SqlState.CONFIGURATION_LIMIT_EXCEEDED
                            || e.state() == SqlState.DISK_FULL;
            if (mustScroll || !isFull) {
                throw e;
            }
            // PostgreSQL needs no file to read forward, so only a move backward may fail.
            buffer.close();
            stored = null;
            isScrollable = false;
        }
        return row;
    }

    private @Nullable Object @Nullable [] pull() {
        if (isExpired) {
            throw SnapshotTooOld.error();
        }
        var row = isExhausted ? null : source.next();
        isExhausted = row == null;
        return row;
    }

    private @Nullable Object[] takeKeys(@Nullable Object[] read) {
        var row = types == null ? read : types.values(read);
        if (keyCount == 0) {
            return row;
        }
        keys = Arrays.copyOfRange(row, row.length - keyCount, row.length);
        return Arrays.copyOf(row, row.length - keyCount);
    }

    /// Moves forward, and returns the number of rows that it has found.
    public long skipForward(long count) {
        long from = position;
        position += Math.max(0, Math.min(count - 1, storedAhead()));
        while (position - from < count && next() != null) {
            Interrupts.check();
        }
        return position - from;
    }

    /// Moves backward and returns the row, or null before the first row.
    public @Nullable Object @Nullable [] previous() {
        var buffer = checkScrollable();
        if (isAtEnd) {
            isAtEnd = false;
        } else if (position > 0) {
            position--;
        }
        return position == 0 ? null : takeKeys(buffer.row(position - 1));
    }

    /// Moves backward, and returns the number of rows that it has found.
    public long skipBackward(long count) {
        checkScrollable();
        if (count == 0) {
            return 0;
        }
        long behind = isAtEnd ? position : Math.max(0, position - 1);
        isAtEnd = false;
        position = count > behind ? 0 : behind - count + 2;
        previous();
        return Math.min(count, behind);
    }

    /// Moves to before the first row, and returns the number of rows that it has passed.
    public long rewind() {
        return position == 0 && !isAtEnd ? 0 : skipBackward(Long.MAX_VALUE);
    }

    /// Returns an action that moves back to the current position. All rows must be stored.
    public Runnable mark() {
        long before = position;
        boolean wasAtEnd = isAtEnd;
        return () -> {
            position = before;
            isAtEnd = wasAtEnd;
        };
    }

    private RowBuffer checkScrollable() {
        if (!isScrollable || stored == null) {
            throw SqlErrors.wrongState("cursor can only scan forward")
                    .withHint("Declare it with SCROLL option to enable backward scan.");
        }
        return stored;
    }

    /// Reads and stores all remaining rows, and ends the query. The position stays.
    void storeRest() {
        var buffer = stored;
        if (buffer == null) {
            buffer = new RowBuffer(HEAP_BYTES);
            stored = buffer;
            unstored = position;
        }
        for (var row = pull(); row != null; row = pull()) {
            buffer.add(row.clone());
        }
        source.close();
    }

    /// Whether the query may have more rows.
    boolean isReading() {
        return !isExhausted && !isExpired;
    }

    /// Ends the query, so that reading more of it fails with 72000.
    void expire() {
        isExpired = !isExhausted;
        source.close();
    }

    void close() {
        if (stored != null) {
            stored.close();
            stored = null;
        }
        isAtEnd = true;
        source.close();
    }
}
