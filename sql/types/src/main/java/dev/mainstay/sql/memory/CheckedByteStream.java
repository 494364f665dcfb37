package dev.mainstay.sql.memory;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A `ByteArrayOutputStream` that asks for room on the heap before it grows. A small value can have
/// a huge binary form, since an array may refer to one long text millions of times.
public final class CheckedByteStream extends ByteArrayOutputStream {

    public CheckedByteStream(int capacity) {
        super(0);
        buf = grow(buf, capacity);
    }

    /// Returns a copy of `bytes` with at least the `wanted` length. Fails with 53200 unless the
    /// heap has room for it and for one more copy of the finished content.
    public static byte[] grow(byte[] bytes, long wanted) {
        long length = Math.max(2L * bytes.length, wanted);
        NodeHeap.OF_PROCESS.need(length, 2);
        return Arrays.copyOf(bytes, (int) Math.min(length, Integer.MAX_VALUE));
    }

    @Override
    public synchronized void write(int b) {
        reserve(1);
        buf[count++] = (byte) b;
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
        reserve(length);
        System.arraycopy(bytes, from, buf, count, length);
        count += length;
    }

    /// Writes four bytes, big-endian. Unlike the inherited methods, it takes no lock.
    public void putInt(int value) {
        reserve(Integer.BYTES);
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            buf[count++] = (byte) (value >> shift);
        }
    }

    /// Writes bytes behind their length, or the length -1 for null, as the wire protocol does.
    public void putCounted(byte @Nullable [] bytes) {
        putInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            reserve(bytes.length);
            System.arraycopy(bytes, 0, buf, count, bytes.length);
            count += bytes.length;
        }
    }

    private void reserve(int more) {
        if (more > buf.length - count) {
            buf = grow(buf, (long) count + more);
        }
    }
}
