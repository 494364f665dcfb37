package dev.mainstay.sql.row;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.StoredArray;
import dev.mainstay.sql.type.UnreadValue;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A value that is stored outside its row, as with PostgreSQL's TOAST. A decoded row has this
/// object in the value's place, and the value's chunks are read only by [#value]. Belongs to one
/// statement's thread.
///
/// **A chunk never changes, and no id is used twice.** So any state of the store that has a chunk
/// has the right one. Exactly one row refers to a value, and the row's lock protects the chunks.
public final class LargeValue extends UnreadValue {

    /// The keys of all chunks begin with this storage number, which no relation has.
    private static final int STORAGE = 1;

    /// After so many slices, reading the value once is likely to be cheaper than further ones.
    private static final int SLICES_MAX = 4;

    private final Reference reference;
    private final ValueFormat format;
    private final Chunks chunks;
    private @Nullable Object value;
    private int slices;

    /// What a row stores in place of a large value. Part of the disk format.
    ///
    /// @param storage the storage number of the row's table
    /// @param length the value's size in bytes
    /// @param count the number of chunks
    public record Reference(int storage, long id, int length, int count) {

        static final int BYTES = 20;

        /// Returns the key of a chunk: the table's [LargeValue#prefix], the id and the chunk's
        /// number.
        public byte[] key(int chunk) {
            var prefix = prefix(storage);
            return ByteBuffer.allocate(prefix.length + 12)
                    .put(prefix)
                    .putLong(id)
                    .putInt(chunk)
                    .array();
        }

        Reference in(int otherStorage) {
            return new Reference(otherStorage, id, length, count);
        }

        byte[] encode() {
            var bytes = ByteBuffer.allocate(BYTES);
            return bytes.putInt(storage).putLong(id).putInt(length).putInt(count).array();
        }

        static Reference decode(byte[] row, int at) {
            var bytes = ByteBuffer.wrap(row, at, BYTES);
            return new Reference(bytes.getInt(), bytes.getLong(), bytes.getInt(), bytes.getInt());
        }
    }

    /// Reads chunks from the store.
    @FunctionalInterface
    public interface Chunks {

        /// Returns the chunk with this key, or null if there is none.
        @Nullable ByteBuffer get(byte[] key);
    }

    LargeValue(Reference reference, ValueFormat format, Chunks chunks) {
        this.reference = reference;
        this.format = format;
        this.chunks = chunks;
    }

    /// Returns the prefix of the keys of all chunks of a table.
    public static byte[] prefix(int storage) {
        return ByteBuffer.allocate(9).put(Keyspace.TABLE).putInt(STORAGE).putInt(storage).array();
    }

    public Reference reference() {
        return reference;
    }

    public boolean isRead() {
        return value != null;
    }

    /// Frees the memory of the value. [#value] would read it again.
    public void forget() {
        value = null;
    }

    /// Fails with XX001 if a chunk is missing.
    @Override
    public Object value() {
        var found = find();
        if (found == null) {
            throw missingChunk();
        }
        return found;
    }

    private SqlException missingChunk() {
        return new SqlException(
                SqlState.DATA_CORRUPTED,
                "missing chunk for large value %d in storage %d"
                        .formatted(reference.id, reference.storage));
    }

    /// Like [#value], but returns null if a chunk is missing.
    public @Nullable Object find() {
        if (value == null) {
            NodeHeap.OF_PROCESS.need(reference.length, format.copiesToRead());
            var bytes = bytes(0, reference.length);
            value = bytes == null ? null : format.readOwned(bytes);
        }
        return value;
    }

    @Override
    public Object read() {
        return value == null ? copy().value() : value;
    }

    @Override
    public LargeValue copy() {
        return new LargeValue(reference, format, chunks);
    }

    @Override
    public int octetLength() {
        return format.isOctets() ? reference.length : -1;
    }

    @Override
    public boolean prefersSlices() {
        return value == null && slices < SLICES_MAX;
    }

    @Override
    public byte[] slice(int from, int to) {
        slices++;
        NodeHeap.OF_PROCESS.need(to - from);
        var bytes = from == to ? new byte[0] : bytes(from, to);
        if (bytes == null) {
            throw missingChunk();
        }
        return bytes;
    }

    @Override
    public @Nullable StoredArray array(int bytesMax) {
        var element = format.elementType();
        return element == null || !prefersSlices()
                ? null
                : new StoredArray(element, slice(0, Math.min(bytesMax, reference.length)));
    }

    /// Reads a range of the stored bytes, or returns null if a chunk is missing.
    private byte @Nullable [] bytes(int from, int to) {
        var bytes = new byte[to - from];
        // All chunks but the last have the size of the first, which no reference records.
        int number = 0;
        for (int start = 0; start < to; ) {
            Interrupts.check();
            var chunk = chunks.get(reference.key(number));
            if (chunk == null) {
                return null;
            }
            int size = chunk.remaining();
            if (start + size <= from) {
                assert number == 0 : reference;
                number = from / size;
                start = number * size;
                continue;
            }
            int first = Math.max(from, start);
            int length = Math.min(to, start + size) - first;
            chunk.get(chunk.position() + first - start, bytes, first - from, length);
            number++;
            start += size;
        }
        return bytes;
    }

    /// Returns a row in which the wanted columns have their values: a copy, if one of them is
    /// large.
    public static @Nullable Object[] resolve(@Nullable Object[] row, IntPredicate isWanted) {
        @Nullable Object[] resolved = row;
        boolean isCopy = false;
        for (int i = 0; i < row.length; i++) {
            if (row[i] instanceof LargeValue large && isWanted.test(i)) {
                resolved = isCopy ? resolved : row.clone();
                isCopy = true;
                resolved[i] = large.value();
            }
        }
        return resolved;
    }

    /// Returns whether a decoded row has a large value.
    public static boolean isAmong(@Nullable Object[] row) {
        for (var column : row) {
            if (column instanceof LargeValue) {
                return true;
            }
        }
        return false;
    }
}
