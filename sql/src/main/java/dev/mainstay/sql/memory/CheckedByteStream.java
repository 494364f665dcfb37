package dev.mainstay.sql.memory;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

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

    private void reserve(int more) {
        if (more > buf.length - count) {
            buf = grow(buf, (long) count + more);
        }
    }
}
