package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteCursor;
import org.jspecify.annotations.Nullable;

/// A cursor over committed rows only, for a scan that needs nothing else of its transaction.
public final class CommittedCursor implements KeyCursor {

    private final ByteCursor stored;
    private byte @Nullable [] key;
    private byte @Nullable [] value;

    public CommittedCursor(ByteCursor stored) {
        this.stored = stored;
    }

    /// Returns the snapshot's view if reading a range there equals [Transaction#scan], else null:
    /// the transaction must not have written in the range, and must keep no read set.
    public static @Nullable ReadView view(Transaction transaction, byte[] from, byte[] to) {
        boolean isPlain =
                (transaction.isolation() != Isolation.SERIALIZABLE || transaction.isReadOnly())
                        && !transaction.privateRanges.contains(from)
                        && (transaction.buffer.isEmpty()
                                || transaction.buffer.cursor(from, to, false).peek() == null);
        return isPlain ? transaction.snapshots().view() : null;
    }

    @Override
    public boolean next() {
        key = null;
        value = null;
        return stored.next();
    }

    @Override
    public byte[] key() {
        if (key == null) {
            key = stored.key();
        }
        return key;
    }

    @Override
    public byte[] value() {
        if (value == null) {
            value = stored.value();
        }
        return value;
    }

    @Override
    public int valueOffset() {
        return VersionRecords.SQL_HEADER;
    }

    @Override
    public byte[] sharedBytes() {
        return stored.sharedBytes();
    }

    @Override
    public int sharedOffset() {
        return stored.sharedOffset() + VersionRecords.SQL_HEADER;
    }

    @Override
    public long revision() {
        return VersionRecords.modRevision(value());
    }

    @Override
    public void close() {
        stored.close();
    }
}
