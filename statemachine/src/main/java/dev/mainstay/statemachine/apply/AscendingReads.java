package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the point reads of a command whose keys ascend from a cursor over `current`. A step to
/// the next row costs a quarter of a point read. Where the keys lie far apart, the reads go to the
/// store as usual. Apply thread only.
final class AscendingReads implements ByteReader {

    /// The most rows that the cursor passes to reach a key.
    private static final int STEPS_MAX = 4;

    /// So many point reads follow a cursor that has failed to reach its key.
    private static final int PAUSE = 64;

    private final ByteReader stored;
    private boolean isActive;
    private @Nullable ByteCursor cursor;

    /// The store has no row from `wanted` up to, but not including, `reached`. The cursor is at
    /// `reached`.
    private byte[] wanted = {};

    private byte[] reached = {};
    private int pause;

    AscendingReads(ByteReader stored) {
        this.stored = stored;
    }

    /// Runs a command that reads in ascending order. The store must not change meanwhile.
    <T> T during(Supplier<T> command) {
        isActive = true;
        pause = 0;
        try {
            return command.get();
        } finally {
            isActive = false;
            closeCursor();
        }
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        if (!isActive || family != ColumnFamily.CURRENT || pause-- > 0) {
            return stored.get(family, key);
        }
        var rows = moveTo(key);
        if (rows == null) {
            closeCursor();
            pause = PAUSE;
            return stored.get(family, key);
        }
        return Arrays.equals(reached, key) ? rows.value() : null;
    }

    /// Returns the cursor at the first row from `key` on, or null if that row is not near.
    private @Nullable ByteCursor moveTo(byte[] key) {
        if (cursor == null) {
            cursor = stored.scanNearby(key);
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

    private void closeCursor() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return stored.scan(family, from, to, descending);
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return stored.scanOnce(family, from, to);
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return stored.peek(family, key);
    }

    @Override
    public long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return stored.count(family, from, to);
    }

    @Override
    public boolean isWaitingForDisk() {
        return stored.isWaitingForDisk();
    }

    @Override
    public void readAhead(ColumnFamily family, List<byte[]> keys, List<Span> spans) {
        stored.readAhead(family, keys, spans);
    }
}
