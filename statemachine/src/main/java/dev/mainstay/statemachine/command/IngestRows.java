package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.storage.SortedRows;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// One or more rows of [Keyspace#TABLE] in strictly ascending key order. They are packed into one
/// array, as a blob for each key and value, so that a run of megabytes is a single object on its
/// way through the log. Immutable.
public final class IngestRows {
    private final byte[] packed;
    private final Key first;
    private final Key last;

    private IngestRows(byte[] packed, byte[] first, byte[] last) {
        this.packed = packed;
        this.first = Key.wrap(first);
        this.last = Key.wrap(last);
    }

    /// Collects the rows of a run. Belongs to one thread.
    public static final class Builder {
        private final ByteSink sink = new ByteSink(256);
        private byte[] first = {};
        private byte[] last = {};
        private int count;

        /// Adds a row whose key is above all earlier ones. The caller must not change the key.
        public void add(byte[] key, byte[] value) {
            assert canFollow(last, key) : Key.wrap(key) + " after " + Key.wrap(last);
            first = count == 0 ? key : first;
            last = key;
            count++;
            sink.blob(key).blob(value);
        }

        public int count() {
            return count;
        }

        public int bytes() {
            return sink.size();
        }

        /// Returns the rows so far, at least one, and starts the next run.
        public IngestRows take() {
            assert count > 0 : "a run has rows";
            var run = new IngestRows(sink.toByteArray(), first, last);
            sink.clear();
            last = new byte[0];
            count = 0;
            return run;
        }
    }

    private static boolean canFollow(byte[] earlier, byte[] key) {
        return Arrays.compareUnsigned(earlier, key) < 0 && key[0] == Keyspace.TABLE;
    }

    public Key first() {
        return first;
    }

    public Key last() {
        return last;
    }

    /// Returns the smallest range that holds all keys.
    public KeyRange range() {
        return new KeyRange(first, last.successor());
    }

    public int bytes() {
        return packed.length;
    }

    /// Passes each key and its value to the consumer, which may keep the arrays.
    public void forEach(BiConsumer<byte[], byte[]> consumer) {
        forEachSlice((bytes, keyAt, keyLength, valueAt, valueLength) ->
                consumer.accept(
                        Arrays.copyOfRange(bytes, keyAt, keyAt + keyLength),
                        Arrays.copyOfRange(bytes, valueAt, valueAt + valueLength)));
    }

    /// Passes each row without copying it.
    public void forEachSlice(SortedRows.SliceConsumer consumer) {
        for (int at = 0; at < packed.length; ) {
            int keyLength = lengthAt(at);
            int keyAt = at + lengthBytes(keyLength);
            int valueLength = lengthAt(keyAt + keyLength);
            int valueAt = keyAt + keyLength + lengthBytes(valueLength);
            consumer.accept(packed, keyAt, keyLength, valueAt, valueLength);
            at = valueAt + valueLength;
        }
    }

    /// Reads a varint that a [Builder] has written or [#decode] has checked.
    private int lengthAt(int offset) {
        int length = packed[offset] & 0x7F;
        for (int at = offset, shift = 7; packed[at] < 0; shift += 7) {
            length |= (packed[++at] & 0x7F) << shift;
        }
        return length;
    }

    private static int lengthBytes(int length) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(length | 1) + 6) / 7;
    }

    void encode(ByteSink sink) {
        sink.blob(packed);
    }

    static IngestRows decode(ByteSource source) {
        var packed = source.blob();
        var rows = new ByteSource(packed);
        var first = new ByteSource(packed).blob();
        int lastAt = 0;
        int lastEnd = 0;
        do {
            int length = rows.count(1);
            int at = rows.offset();
            rows.skip(length);
            if (Arrays.compareUnsigned(packed, lastAt, lastEnd, packed, at, at + length) >= 0
                    || packed[at] != Keyspace.TABLE) {
                throw source.malformedBehind(rows.remaining(), "no next key of a run");
            }
            lastAt = at;
            lastEnd = at + length;
            rows.skip(rows.count(1));
        } while (rows.remaining() > 0);
        return new IngestRows(packed, first, Arrays.copyOfRange(packed, lastAt, lastEnd));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IngestRows run && Arrays.equals(packed, run.packed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packed);
    }

    @Override
    public String toString() {
        return first + ".." + last + " (" + packed.length + " bytes)";
    }
}
