package dev.mainstay.statemachine.storage.sst;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The versions that a snapshot can see in a key range of consecutive files, such as those of one
/// level. It has one file open at a time.
final class SstRun extends VersionCursor {
    /// A stored key ends with a byte for its type and seven for its sequence number.
    static final int TAG_BYTES = 8;

    private static final int DELETION = 0;
    private static final int PUT = 1;

    private final Iterator<LiveFile> files;
    private final byte[] from;
    private final byte[] to;
    private final long snapshot;

    /// The key of an index entry is at least the greatest key below that entry.
    private final SstBlock index = new SstBlock();

    private final SstBlock partition = new SstBlock();
    private final SstBlock rows = new SstBlock();
    private @Nullable SstFile file;
    private long fileSequence;
    private boolean hasReachedFrom;
    private boolean mayReachTo;

    /// @param snapshot the greatest visible sequence number
    SstRun(List<LiveFile> files, byte[] from, byte[] to, long snapshot) {
        this.files = files.iterator();
        this.from = from;
        this.to = to;
        this.snapshot = snapshot;
    }

    @Override
    boolean next() throws IOException {
        while (true) {
            if (!rows.next()) {
                if (!nextBlock()) {
                    return false;
                }
                continue;
            }
            keyLength = rows.keyLength - TAG_BYTES;
            if (mayReachTo && rows.compareKey(keyLength, to) >= 0) {
                return false;
            }
            hasReachedFrom = hasReachedFrom || rows.compareKey(keyLength, from) >= 0;
            long tag = (long) SstBlock.LONG.get(rows.key, keyLength);
            sequence = Math.max(tag >>> Byte.SIZE, fileSequence);
            if (hasReachedFrom && sequence <= snapshot) {
                take((int) tag & 0xFF);
                return true;
            }
        }
    }

    private void take(int type) throws IOException {
        if (type != PUT && type != DELETION) {
            throw new IOException("a table file has a record of type " + type);
        }
        isDeletion = type == DELETION;
        valueOffset = rows.valueOffset;
        valueLength = rows.valueLength;
        key = rows.key;
        bytes = rows.bytes;
    }

    private boolean nextBlock() throws IOException {
        while (true) {
            if (file != null && partition.hasNext()) {
                var handle = partition.nextHandle();
                if (isWanted(partition)) {
                    mayReachTo = partition.compareKey(partition.keyLength, to) >= 0;
                    file.read(handle, rows);
                    return true;
                }
            } else if (file != null && index.hasNext()) {
                var handle = index.nextHandle();
                if (isWanted(index)) {
                    file.read(handle, partition);
                }
            } else if (files.hasNext()) {
                open(files.next());
            } else {
                return false;
            }
        }
    }

    /// Returns false if all keys below an index entry precede the range. The entry's key may end
    /// with a tag, which can only make this method read a block too many.
    private boolean isWanted(SstBlock entries) {
        return hasReachedFrom || entries.compareKey(entries.keyLength, from) >= 0;
    }

    private void open(LiveFile next) throws IOException {
        close();
        file = new SstFile(next.path());
        fileSequence = next.sequence();
        file.readIndex(index, from, to);
    }

    @Override
    void close() {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
