package dev.mainstay.statemachine.storage.sst;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Steps through the entries of one block at a time, and reuses its arrays for the next block.
/// Belongs to one thread.
///
/// The form, from RocksDB's `block_builder.cc`: each entry has the varints *shared*, *own* and the
/// value's length, then its own key bytes and the value. Its key begins with the *shared* bytes of
/// the previous key. The block ends with offsets for searching and with their count, 32 bits each.
final class SstBlock {
    static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// The bits above these in the count announce other layouts.
    private static final int COUNT_BITS = 28;

    /// This bit only says that the keys are spread evenly.
    private static final int UNIFORM = 1 << 29;

    byte[] bytes = {};
    byte[] key = new byte[64];
    int keyLength;
    int valueOffset;
    int valueLength;

    /// Where the next entry begins, and where the last one ends.
    private int at;

    private int end;

    /// The place of a block in its file, without the block's trailer.
    record Handle(long offset, long size) {}

    /// Returns the memory for a new block, which the caller fills before it calls [#begin].
    MemorySegment reserve(int size) {
        clear();
        if (bytes.length < size) {
            bytes = new byte[size + size / 8];
        }
        return MemorySegment.ofArray(bytes).asSlice(0, size);
    }

    void begin(int size) throws IOException {
        int count = (int) INT.get(bytes, size - Integer.BYTES) & ~UNIFORM;
        if (count >>> COUNT_BITS != 0) {
            throw new IOException("a block has the unknown layout " + (count >>> COUNT_BITS));
        }
        end = size - (count + 1) * Integer.BYTES;
    }

    void clear() {
        at = 0;
        end = 0;
    }

    boolean next() {
        if (at >= end) {
            return false;
        }
        int shared = (int) varint();
        int own = (int) varint();
        valueLength = (int) varint();
        readKey(shared, own);
        valueOffset = at;
        at += valueLength;
        return true;
    }

    boolean hasNext() {
        return at < end;
    }

    /// Reads the next entry of an index, which has no length before its value.
    Handle nextHandle() throws IOException {
        if (varint() != 0) {
            throw new IOException("an index has differences in place of its handles");
        }
        readKey(0, (int) varint());
        return new Handle(varint(), varint());
    }

    private void readKey(int shared, int own) {
        keyLength = shared + own;
        if (keyLength > key.length) {
            key = Arrays.copyOf(key, 2 * keyLength);
        }
        System.arraycopy(bytes, at, key, shared, own);
        at += own;
    }

    String name() {
        return new String(key, 0, keyLength, StandardCharsets.US_ASCII);
    }

    Handle valueAsHandle() {
        at = valueOffset;
        var handle = new Handle(varint(), varint());
        at = valueOffset + valueLength;
        return handle;
    }

    /// Compares the first `length` bytes of the entry's key with another key.
    int compareKey(int length, byte[] other) {
        return Arrays.compareUnsigned(key, 0, length, other, 0, other.length);
    }

    private long varint() {
        long value = bytes[at++];
        if (value >= 0) {
            return value;
        }
        value &= 0x7F;
        for (int shift = 7; ; shift += 7) {
            long part = bytes[at++];
            value |= (part & 0x7F) << shift;
            if (part >= 0) {
                return value;
            }
        }
    }
}
