package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.spill.SpillCursor;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Merges stored rows with a transaction's own writes. The own writes are looked up again at each
/// step, because the transaction may write while it reads.
final class MergedCursor implements KeyCursor {

    private static final byte[] NOTHING = {};

    static final ByteCursor NO_ROWS =
            new ByteCursor() {
                @Override
                public boolean next() {
                    return false;
                }

                @Override
                public byte[] key() {
                    return NOTHING;
                }

                @Override
                public byte[] value() {
                    return NOTHING;
                }

                @Override
                public void close() {}
            };

    private final ByteCursor stored;
    private final SpillCursor own;
    private final LongPredicate isVisible;
    private final boolean isDescending;
    private final boolean isPrivate;
    private Runnable onClose = () -> {};
    private Consumer<byte[]> onHiding = _ -> {};

    private byte @Nullable [] storedKey;

    private byte[] key = NOTHING;
    private byte[] value = NOTHING;
    private int offset;

    /// @param command own writes of this command and of later ones are invisible
    /// @param isPrivate whether the stored rows are own writes too, which were sent ahead
    MergedCursor(
            ByteCursor stored,
            WriteBuffer buffer,
            int command,
            byte[] from,
            byte @Nullable [] to,
            boolean isDescending,
            boolean isPrivate) {
        this.isPrivate = isPrivate;
        this.stored = stored;
        own = buffer.cursor(from, to, isDescending);
        isVisible = WriteBuffer.writtenBefore(command);
        this.isDescending = isDescending;
        step();
    }

    /// Sets an action for [#close].
    MergedCursor onClose(Runnable action) {
        onClose = action;
        return this;
    }

    /// Sets an action for each key whose own write hides a stored row.
    MergedCursor onHiding(Consumer<byte[]> action) {
        onHiding = action;
        return this;
    }

    private void step() {
        storedKey = stored.next() ? stored.key() : null;
    }

    @Override
    public boolean next() {
        while (true) {
            var ownKey = own.peek();
            int order = order(ownKey);
            if (order > 0 || ownKey == null) {
                if (storedKey == null) {
                    return false;
                }
                return takeStored(storedKey);
            }
            Interrupts.check();
            var seen = own.take(ownKey, isVisible);
            if (seen == null) {
                // The write is not visible to this command yet, so the stored row counts, if there
                // is one.
                if (order == 0 && storedKey != null) {
                    return takeStored(storedKey);
                }
                continue;
            }
            if (order == 0) {
                onHiding.accept(ownKey);
                step();
            }
            if (seen.value() != null) {
                key = ownKey;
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

    /// Compares an own key with the next stored key in scan order; negative if the own key comes
    /// first.
    private int order(byte @Nullable [] ownKey) {
        if (ownKey == null) {
            return 1;
        }
        if (storedKey == null) {
            return -1;
        }
        int order = Arrays.compareUnsigned(ownKey, storedKey);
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
        return offset == 0 || isPrivate ? 0 : VersionRecords.modRevision(value);
    }

    @Override
    public void close() {
        onClose.run();
        stored.close();
    }
}
