package dev.mainstay.sql.row;

import dev.mainstay.sql.memory.CheckedByteStream;
import java.util.Arrays;

/// A growing buffer in which a key is built. Belongs to one thread, and can be reused after
/// [#truncate].
public final class KeyBuilder {

    private byte[] bytes = new byte[64];
    private int length;

    public KeyBuilder int1(int value) {
        reserve(1);
        bytes[length++] = (byte) value;
        return this;
    }

    public KeyBuilder int4(int value) {
        return int1(value >>> 24).int1(value >>> 16).int1(value >>> 8).int1(value);
    }

    public KeyBuilder int8(long value) {
        return int4((int) (value >>> 32)).int4((int) value);
    }

    public KeyBuilder raw(byte[] more) {
        return raw(more, 0, more.length);
    }

    public KeyBuilder raw(byte[] more, int from, int count) {
        reserve(count);
        System.arraycopy(more, from, bytes, length, count);
        length += count;
        return this;
    }

    /// Appends bytes so that order is kept and no value is a prefix of another: 0 becomes `0 255`,
    /// and the terminator is `0 1`.
    KeyBuilder escaped(byte[] text) {
        reserve(2 * text.length + 2);
        for (byte b : text) {
            bytes[length++] = b;
            if (b == 0) {
                bytes[length++] = (byte) 0xFF;
            }
        }
        bytes[length++] = 0;
        bytes[length++] = 1;
        return this;
    }

    /// Inverts the bytes written since `from`, which reverses their sort order.
    public void complement(int from) {
        for (int i = from; i < length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
    }

    public int length() {
        return length;
    }

    public void truncate(int to) {
        length = to;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    private void reserve(int more) {
        if (length + more > bytes.length) {
            bytes = CheckedByteStream.grow(bytes, (long) length + more);
        }
    }
}
