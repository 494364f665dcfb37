package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Copies a binary value field by field, and converts the fields that are text.
public final class BinaryTranscoder {

    private final byte[] binary;
    private final UnaryOperator<byte[]> conversion;
    private final CheckedByteStream out = new CheckedByteStream(32);
    private int at;

    private BinaryTranscoder(byte[] binary, UnaryOperator<byte[]> conversion) {
        this.binary = binary;
        this.conversion = conversion;
    }

    /// Converts a value that consists of a count and so many items. `item` copies one item.
    public static byte[] convert(
            byte[] binary, UnaryOperator<byte[]> conversion, Consumer<BinaryTranscoder> item) {
        var fields = new BinaryTranscoder(binary, conversion);
        for (int count = fields.copy(Integer.BYTES); count > 0; count--) {
            Interrupts.check();
            item.accept(fields);
        }
        fields.copy(binary.length - fields.at);
        return fields.out.toByteArray();
    }

    /// Copies bytes unchanged, and returns them as a number.
    public int copy(int length) {
        var bytes = take(length);
        out.writeBytes(bytes);
        return CharacterMap.pack(bytes, 0, length);
    }

    /// Converts a text that ends with a zero byte.
    public void convertTerminated() {
        int end = at;
        while (end < binary.length && binary[end] != 0) {
            end++;
        }
        out.writeBytes(conversion.apply(take(end - at)));
        copy(1);
    }

    /// Converts a text that follows its length, which is negative for NULL.
    void convertCounted() {
        int length = CharacterMap.pack(take(Integer.BYTES), 0, Integer.BYTES);
        out.putCounted(length < 0 ? null : conversion.apply(take(length)));
    }

    private byte[] take(int length) {
        if (length > binary.length - at) {
            throw StatementErrors.messageTooShort();
        }
        at += length;
        return Arrays.copyOfRange(binary, at - length, at);
    }
}
