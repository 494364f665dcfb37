package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.SessionStmt.FetchDirection;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.session.MaterializedRows;
import dev.mainstay.sql.session.PortalRows;
import org.jspecify.annotations.Nullable;

/// One FETCH or MOVE, like PostgreSQL's `DoPortalRunFetch`.
///
/// @param result receives the rows of a FETCH; null for a MOVE
record CursorMove(PortalRows rows, @Nullable MaterializedRows result) {

    private static final long ALL = Long.MAX_VALUE;

    /// Moves the cursor, and returns the count of the command tag.
    long run(FetchDirection direction, long count) {
        return switch (direction) {
            case FORWARD -> count == 0 ? stay(true) : take(count > 0, Math.abs(count));
            case BACKWARD -> count == 0 ? stay(false) : take(count < 0, Math.abs(count));
            case ABSOLUTE -> absolute(count);
            case RELATIVE -> count == 0 ? stay(true) : relative(count);
        };
    }

    private long absolute(long number) {
        if (number == 0) {
            rows.rewind();
            return 0;
        }
        if (number < 0) {
            rows.skipForward(ALL);
            return relative(number);
        }
        if (number <= rows.position() + (rows.isAtEnd() ? 1 : 0)) {
            rows.rewind();
        }
        return relative(number - rows.position());
    }

    /// Takes only the row that lies `distance` rows ahead, or behind if that is negative.
    private long relative(long distance) {
        if (distance > 0) {
            rows.skipForward(distance - 1);
        } else {
            rows.skipBackward(-distance - 1);
        }
        return take(distance > 0, 1);
    }

    /// Takes the current row again.
    private long stay(boolean isForward) {
        if (result == null) {
            return rows.isOnRow() ? 1 : 0;
        }
        if (!rows.isOnRow()) {
            return isForward ? 0 : rows.skipBackward(0);
        }
        rows.skipBackward(1);
        return take(true, 1);
    }

    private long take(boolean isForward, long count) {
        if (result == null) {
            return isForward
                    ? rows.skipForward(count)
                    : count == ALL ? rows.rewind() : rows.skipBackward(count);
        }
        long found = 0;
        for (; found < count; found++) {
            Interrupts.check();
            var row = isForward ? rows.next() : rows.previous();
            if (row == null) {
                break;
            }
            result.add(row);
        }
        return found;
    }
}
