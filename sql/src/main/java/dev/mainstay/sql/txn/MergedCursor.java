package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.WriteBuffer.Written;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Merges stored rows with a transaction's own writes. The own writes are looked up again at each
/// step, because the transaction may write while it reads.
final class MergedCursor implements KeyCursor {

    private static final byte[] NOTHING = {};

    private final ByteCursor stored;
    private final WriteBuffer buffer;
    private final int command;
    private final boolean isDescending;
    private final byte @Nullable [] end;

    private byte @Nullable [] storedKey;
    private byte[] place;
    private boolean isPlaceIncluded;
    private byte[] key = NOTHING;
    private byte[] value = NOTHING;
    private int offset;

    /// @param command own writes of this command and of later ones are invisible
    MergedCursor(
            ByteCursor stored,
            WriteBuffer buffer,
            int command,
            byte[] from,
            byte @Nullable [] to,
            boolean isDescending) {
        this.stored = stored;
        this.buffer = buffer;
        this.command = command;
        this.isDescending = isDescending;
        // A descending scan begins below its exclusive upper bound.
        place = isDescending ? (to == null ? new byte[] {(byte) 0xFF} : to) : from;
        isPlaceIncluded = !isDescending;
        end = isDescending ? from : to;
        step();
    }

    private void step() {
        storedKey = stored.next() ? stored.key() : null;
    }

    @Override
    public boolean next() {
        while (true) {
            var own = nextOwn();
            int order = order(own == null ? null : own.getKey());
            if (order > 0 || own == null) {
                if (storedKey == null) {
                    return false;
                }
                return takeStored(storedKey);
            }
            place = own.getKey();
            isPlaceIncluded = false;
            var seen = own.getValue().seenBy(command);
            if (seen == null) {
                // The write is not visible to this command yet, so the stored row counts, if there
                // is one.
                if (order == 0 && storedKey != null) {
                    return takeStored(storedKey);
                }
                continue;
            }
            if (order == 0) {
                step();
            }
            if (seen.value() != null) {
                key = place;
                value = seen.value();
                offset = 0;
                return true;
            }
        }
    }

    private boolean takeStored(byte[] found) {
        key = found;
        value = stored.value();
        offset = VersionRecords.SQL_HEADER;
        step();
        return true;
    }

    private Map.@Nullable Entry<byte[], Written> nextOwn() {
        if (buffer.isEmpty()) {
            return null;
        }
        var own = buffer.next(place, isPlaceIncluded, isDescending);
        if (own == null || end == null) {
            return own;
        }
        int order = Arrays.compareUnsigned(own.getKey(), end);
        return (isDescending ? order >= 0 : order < 0) ? own : null;
    }

    /// Compares an own key with the next stored key in scan order; negative if the own key comes
    /// first.
    private int order(byte @Nullable [] own) {
        if (own == null) {
            return 1;
        }
        if (storedKey == null) {
            return -1;
        }
        int order = Arrays.compareUnsigned(own, storedKey);
        return isDescending ? -order : order;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public int valueOffset() {
        return offset;
    }

    @Override
    public long revision() {
        return offset == 0 ? 0 : VersionRecords.modRevision(value);
    }

    @Override
    public void close() {
        stored.close();
    }
}
