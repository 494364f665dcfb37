package dev.mainstay.statemachine.storage;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.DirectSlice;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes [SortedRows] as an SST file. Belongs to one thread.
///
/// Each row is copied into native memory that RocksDB reads in place. Passing arrays would cost as
/// much as all of RocksDB's own work on the row.
final class SortedFileWriter implements SortedRows.SliceConsumer {
    /// A larger key or value is passed as an array.
    private static final int SLICE_BYTES_MAX = 16 << 10;

    private final SstFileWriter file;
    private final byte[] header;
    private final NativeSlice key;
    private final NativeSlice value;
    private boolean isFirst = true;
    private int firstValueSum;

    private SortedFileWriter(
            SstFileWriter file, byte[] header, NativeSlice key, NativeSlice value) {
        this.file = file;
        this.header = header;
        this.key = key;
        this.value = value;
        value.set(0, header, 0, header.length);
    }

    /// Writes the file, and returns the [IngestJournal#checksum] of its first value.
    static int write(Path path, Options options, SortedRows rows) throws RocksDBException {
        try (var arena = Arena.ofConfined();
                var key = new NativeSlice(arena);
                var value = new NativeSlice(arena);
                var env = new EnvOptions();
                var file = new SstFileWriter(env, options)) {
            file.open(path.toString());
            var writer = new SortedFileWriter(file, rows.valueHeader(), key, value);
            rows.forEachSlice(writer);
            file.finish();
            return writer.firstValueSum;
        }
    }

    @Override
    public void accept(byte[] bytes, int keyAt, int keyLength, int valueAt, int valueLength) {
        if (isFirst) {
            isFirst = false;
            firstValueSum = IngestJournal.checksum(wholeValue(bytes, valueAt, valueLength));
        }
        try {
            if (Math.max(keyLength, header.length + valueLength) > SLICE_BYTES_MAX) {
                file.put(
                        Arrays.copyOfRange(bytes, keyAt, keyAt + keyLength),
                        wholeValue(bytes, valueAt, valueLength));
            } else {
                key.set(0, bytes, keyAt, keyLength);
                value.set(header.length, bytes, valueAt, valueLength);
                file.put(key.slice, value.slice);
            }
        } catch (RocksDBException e) {
            throw RocksDatabase.failure("cannot write a file of loaded rows", e);
        }
    }

    private byte[] wholeValue(byte[] bytes, int at, int length) {
        var whole = Arrays.copyOf(header, header.length + length);
        System.arraycopy(bytes, at, whole, header.length, length);
        return whole;
    }

    private static final class NativeSlice implements AutoCloseable {
        private final ByteBuffer memory;
        private final DirectSlice slice;
        private int length;

        NativeSlice(Arena arena) {
            memory = arena.allocate(SLICE_BYTES_MAX).asByteBuffer();
            slice = new DirectSlice(memory, 0);
        }

        /// Replaces what follows the first `kept` bytes.
        void set(int kept, byte[] bytes, int at, int count) {
            memory.put(kept, bytes, at, count);
            if (length != kept + count) {
                length = kept + count;
                slice.setLength(length);
            }
        }

        @Override
        public void close() {
            slice.close();
        }
    }
}
