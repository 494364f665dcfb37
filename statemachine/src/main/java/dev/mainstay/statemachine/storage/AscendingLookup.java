package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Looks up keys that mostly ascend, by stepping a cursor from one to the next. A step costs a
/// fraction of a point read. Where the keys lie far apart, it makes point reads. Belongs to one
/// thread.
public final class AscendingLookup implements AutoCloseable {

    /// The most rows that the cursor passes to reach a key.
    private static final int STEPS_MAX = 4;

    /// So many point reads precede the first cursor, and follow a cursor that was of little use.
    private static final int PAUSE = 64;

    /// A cursor was of use if it has served so many keys.
    private static final int SERVED_MIN = 8;

    private final Function<byte[], ByteCursor> scan;
    private final Function<byte[], byte @Nullable []> pointRead;
    private @Nullable ByteCursor cursor;

    /// There is no row from `wanted` up to, but not including, `reached`. The cursor is at
    /// `reached`.
    private byte[] wanted = {};

    private byte[] reached = {};
    private int pause = PAUSE;
    private long served;

    /// @param scan opens an ascending cursor at a key. The cursor may end before the last row
    /// @param pointRead reads the same rows as `scan`
    public AscendingLookup(
            Function<byte[], ByteCursor> scan, Function<byte[], byte @Nullable []> pointRead) {
        this.scan = scan;
        this.pointRead = pointRead;
    }

    /// Opens a cursor for the very first key, where the keys are expected to be neighbours.
    public AscendingLookup withCursorFirst() {
        pause = 0;
        return this;
    }

    /// Returns the value of a key, or null. The caller must not change the key afterwards.
    public byte @Nullable [] get(byte[] key) {
        if (pause > 0) {
            pause--;
            return pointRead.apply(key);
        }
        var rows = moveTo(key);
        if (rows == null) {
            close();
            return pointRead.apply(key);
        }
        served++;
        return Arrays.equals(reached, key) ? rows.value() : null;
    }

    /// Returns the cursor at the first row from `key` on, or null if that row is not near.
    private @Nullable ByteCursor moveTo(byte[] key) {
        if (cursor == null) {
            cursor = scan.apply(key);
            served = 0;
        } else if (Arrays.compareUnsigned(key, wanted) < 0) {
            return null;
        } else if (Arrays.compareUnsigned(key, reached) <= 0) {
            return cursor;
        }
        wanted = key;
        for (int steps = 0; steps < STEPS_MAX && cursor.next(); steps++) {
            reached = cursor.key();
            if (Arrays.compareUnsigned(reached, key) >= 0) {
                return cursor;
            }
        }
        return null;
    }

    /// Closes the cursor. Call this whenever the rows have changed; a later [#get] opens another.
    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
            pause = served < SERVED_MIN ? PAUSE : 0;
        }
    }
}
