package dev.mainstay.sql.type;

import static dev.mainstay.sql.type.BinaryJsonFormat.STRIDE;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes the binary form of a jsonb value. It writes from the end to the beginning, so that each
/// header is written when the size of its contents is known. A part that is a [BinaryJson] already
/// is copied.
final class BinaryJsonEncoder {

    /// No text is more than so many times as large as its binary form: `false, ` takes one byte.
    private static final int TEXT_FACTOR_MAX = 7;

    private static final int[] NO_OFFSETS = {};

    /// What was written so far fills the last `size` bytes.
    private byte[] bytes;

    private int size;

    private BinaryJsonEncoder(int capacity) {
        ValueLimit.check(capacity);
        bytes = new byte[capacity];
    }

    /// Throws 53200 for a value whose text is too large to be printed, because a table with such a
    /// value could not be dumped.
    static byte[] encode(Json value) {
        var binary = value.binary();
        var encoder = new BinaryJsonEncoder(binary == null ? 256 : binary.length() + 1);
        encoder.value(value);
        var stored = encoder.finish();
        if (!ValueLimit.permits((long) TEXT_FACTOR_MAX * stored.length)) {
            BinaryJsonPrinter.checkPrintable(stored, 1);
        }
        return stored;
    }

    private byte[] finish() {
        int from = prepend(1);
        bytes[from] = BinaryJson.VERSION;
        return from == 0 ? bytes : Arrays.copyOfRange(bytes, from, bytes.length);
    }

    private void value(Json value) {
        Interrupts.check();
        var binary = value.binary();
        if (binary != null) {
            int from = prepend(binary.length());
            binary.copyTo(bytes, from);
            return;
        }
        switch (value) {
            case Json.Text text -> characters(BinaryJsonFormat.STRING, text.value());
            case Json.Numeral number ->
                    characters(BinaryJsonFormat.NUMBER, number.value().toString());
            case Json.Members members -> container(BinaryJsonFormat.OBJECT, members.entries());
            case Json.Array array -> container(BinaryJsonFormat.ARRAY, array.entries());
            case Json.Bool bool ->
                    header(bool.value() ? BinaryJsonFormat.TRUE : BinaryJsonFormat.FALSE, 0);
            case Json.Null _ -> header(BinaryJsonFormat.NULL, 0);
        }
    }

    private void characters(int kind, String text) {
        var utf8 = CheckedText.encode(text, StandardCharsets.UTF_8);
        int from = prepend(utf8.length);
        System.arraycopy(utf8, 0, bytes, from, utf8.length);
        header(kind, utf8.length);
    }

    private void container(int kind, JsonEntries entries) {
        var keys = entries.keys();
        var values = entries.values();
        int before = size;
        // The size that had been written when each indexed entry was complete.
        int[] sizes =
                values.length > STRIDE
                        ? new int[BinaryJsonFormat.offsets(values.length)]
                        : NO_OFFSETS;
        for (int i = values.length - 1; i >= 0; i--) {
            value(values[i]);
            if (kind == BinaryJsonFormat.OBJECT) {
                characters(BinaryJsonFormat.STRING, keys[i]);
            }
            if (i > 0 && i % STRIDE == 0) {
                sizes[i / STRIDE - 1] = size;
            }
        }
        int atFirstEntry = size;
        int index = prepend(Integer.BYTES * sizes.length);
        for (int i = 0; i < sizes.length; i++) {
            BinaryJsonFormat.OFFSET.set(bytes, index + Integer.BYTES * i, atFirstEntry - sizes[i]);
        }
        varint(entries.depth());
        varint(values.length);
        header(kind, size - before);
    }

    private void header(int kind, int length) {
        varint((long) length << BinaryJsonFormat.KIND_BITS | kind);
    }

    private void varint(long value) {
        int next = prepend((Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7);
        long rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            bytes[next++] = (byte) (rest | 0x80);
        }
        bytes[next] = (byte) rest;
    }

    /// Makes room in front of what was written, and returns its position. It may replace `bytes`.
    private int prepend(int length) {
        if (length > bytes.length - size) {
            grow((long) size + length);
        }
        size += length;
        return bytes.length - size;
    }

    private void grow(long wanted) {
        ValueLimit.check(wanted);
        // The headers that follow a long string should not double the buffer.
        var larger = new byte[(int) Math.max(2L * bytes.length, wanted + 256)];
        System.arraycopy(bytes, bytes.length - size, larger, larger.length - size, size);
        bytes = larger;
    }
}
