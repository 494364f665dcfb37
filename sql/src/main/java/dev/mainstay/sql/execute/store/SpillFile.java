package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Rows in a temporary file: appended at the end, and read from any row's offset. The file is
/// unlinked once it is open, so that a crash leaves nothing behind.
public final class SpillFile implements AutoCloseable {

    private static final int BLOCK = 1 << 15;
    private static final int LENGTH_BYTES = 4;

    private static final LongAdder FILES = new LongAdder();
    private static final LongAdder BYTES = new LongAdder();

    private final InternedObjects interned = new InternedObjects();
    private final SpillWriter packer = new SpillWriter(interned);
    private final ByteBuffer length = ByteBuffer.allocate(LENGTH_BYTES);
    private @Nullable FileChannel file;
    private ByteBuffer pending = ByteBuffer.allocate(BLOCK);
    private long written;

    /// Returns how many files this process has created, for `pg_stat_database`.
    public static long filesCreated() {
        return FILES.sum();
    }

    public static long bytesWritten() {
        return BYTES.sum();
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
        if (pending.position() == 0) {
            return;
        }
        try {
            if (file == null) {
                file = create();
                FILES.increment();
            }
            pending.flip();
            BYTES.add(pending.remaining());
            while (pending.hasRemaining()) {
                written += file.write(pending, written);
            }
            pending.clear();
        } catch (IOException e) {
            throw failure("write", e);
        }
    }

    private static FileChannel create() throws IOException {
        var path = Files.createTempFile("mainstay-", ".tmp");
        try {
            return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } finally {
            Files.delete(path);
        }
    }

    private static SqlException failure(String action, IOException e) {
        var state = action.equals("write") ? SqlState.DISK_FULL : SqlState.IO_ERROR;
        return new SqlException(
                state, "could not " + action + " temporary file: " + e.getMessage());
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException _) {
            // It has no name: the system frees it with the process at the latest.
        }
        file = null;
    }

    /// A cursor over a range of the file.
    public final class Reader {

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
            var into = ByteBuffer.wrap(block, 0, (int) Math.min(wanted, written - at));
            try {
                while (into.hasRemaining() && file != null) {
                    if (file.read(into, at + into.position()) < 0) {
                        throw new IOException("it ends too early");
                    }
                }
            } catch (IOException e) {
                throw failure("read", e);
            }
            blockStart = at;
            blockLength = into.position();
        }
    }
}
