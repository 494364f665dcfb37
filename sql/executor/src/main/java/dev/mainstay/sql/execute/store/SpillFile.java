package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.spill.RunMerge;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Rows in a temporary file: appended at the end, and read from any row's offset.
public final class SpillFile implements AutoCloseable {

    private static final int BLOCK = Thresholds.of(1 << 15, 256);
    private static final int LENGTH_BYTES = 4;

    private final InternedObjects interned = new InternedObjects();
    private final SpillWriter packer = new SpillWriter(interned);
    private final ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES);
    private final TempFile file;
    private ByteBuffer pending = ByteBuffer.allocate(BLOCK);
    private long written;

    /// Creates a file that counts against the session's `temp_file_limit`.
    public SpillFile() {
        this(TempFile.ofSession());
    }

    SpillFile(TempFile file) {
        this.file = file;
    }

    /// Returns the offset at which the next row will begin.
    public long end() {
        return written + pending.position();
    }

    public void write(@Nullable Object[] row) {
        packer.clear();
        packer.row(row);
        if (pending.remaining() < packer.length() + LENGTH_BYTES) {
            flush();
            if (pending.remaining() < packer.length() + LENGTH_BYTES) {
                pending = ByteBuffer.allocate(packer.length() + LENGTH_BYTES);
            }
        }
        pending.putInt(packer.length()).put(packer.bytes(), 0, packer.length());
    }

    /// Reads the rows between two offsets that [#end] returned.
    public Reader read(long from, long to) {
        return new Reader(from, to);
    }

    private void flush() {
        if (pending.position() > 0) {
            file.append(pending.array(), pending.position());
            written += pending.position();
            pending.clear();
        }
    }

    @Override
    public void close() {
        file.close();
    }

    /// A cursor over a range of the file.
    public final class Reader implements RunMerge.Run<@Nullable Object[]> {

        private final SpillReader unpacker = new SpillReader(interned);
        private byte[] block = {};
        private long blockStart;
        private int blockLength;
        private long at;
        private long to;

        private Reader(long from, long to) {
            this.at = from;
            this.to = to;
        }

        /// Returns the next row in a new array, or null at the end.
        @Override
        public @Nullable Object @Nullable [] next() {
            if (at >= to) {
                return null;
            }
            int size = length(load(LENGTH_BYTES));
            int start = load(LENGTH_BYTES + size) + LENGTH_BYTES;
            unpacker.reset(block, start);
            at += LENGTH_BYTES + size;
            return unpacker.row();
        }

        /// Returns the offset of the next row.
        public long offset() {
            return at;
        }

        /// Extends the range to rows that were written since.
        public void extend(long newEnd) {
            to = newEnd;
        }

        private int length(int offset) {
            length.clear().put(block, offset, LENGTH_BYTES).flip();
            return length.getInt();
        }

        /// Loads the next `bytes` bytes, and returns their offset in `block`.
        private int load(int bytes) {
            if (at < blockStart || at + bytes > blockStart + blockLength) {
                fill(bytes);
            }
            return (int) (at - blockStart);
        }

        private void fill(int bytes) {
            // A row is either wholly in the file or wholly in the write buffer.
            if (at >= written) {
                int from = (int) (at - written);
                block = Arrays.copyOfRange(pending.array(), from, pending.position());
                blockStart = at;
                blockLength = block.length;
                return;
            }
            int wanted = (int) Math.max(bytes, Math.min(BLOCK, to - at));
            if (block.length < wanted) {
                block = new byte[wanted];
            }
            int available = (int) Math.min(wanted, written - at);
            file.read(at, block, available);
            blockStart = at;
            blockLength = available;
        }
    }
}
