package dev.mainstay.sql.type;

import static dev.mainstay.sql.type.BinaryJsonFormat.afterVarint;
import static dev.mainstay.sql.type.BinaryJsonFormat.end;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes the text of a jsonb value straight from its binary form. The text equals that of
/// `JsonWriter`.
final class BinaryJsonPrinter {

    private static final byte[] NULL = ascii("null");
    private static final byte[] FALSE = ascii("false");
    private static final byte[] TRUE = ascii("true");

    /// The escape sequence of each ASCII character, or null if it needs none.
    private static final byte[][] ESCAPES = new byte[128][];

    static {
        for (int c = 0; c < ' '; c++) {
            ESCAPES[c] =
                    ascii(
                            "\\u00"
                                    + Character.forDigit(c >> 4, 16)
                                    + Character.forDigit(c & 15, 16));
        }
        var characters = "\"\\\b\f\n\r\t";
        for (int i = 0; i < characters.length(); i++) {
            ESCAPES[characters.charAt(i)] = ascii("\\" + "\"\\bfnrt".charAt(i));
        }
    }

    private final byte[] bytes;
    private byte[] text;
    private int length;

    private BinaryJsonPrinter(byte[] bytes, int at) {
        this.bytes = bytes;
        int size = end(bytes, at) - at;
        ValueLimit.check(size);
        text = new byte[size + size / 2 + 8];
        value(at);
        ValueLimit.check(length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static String print(byte[] bytes, int at) {
        var printer = new BinaryJsonPrinter(bytes, at);
        return CheckedText.decode(printer.text, 0, printer.length, StandardCharsets.UTF_8);
    }

    /// Throws 53200 if the text exceeds the [ValueLimit].
    static void checkPrintable(byte[] bytes, int at) {
        var _ = new BinaryJsonPrinter(bytes, at);
    }

    private void value(int at) {
        switch (BinaryJsonFormat.kind(bytes, at)) {
            case BinaryJsonFormat.STRING -> string(at);
            case BinaryJsonFormat.NUMBER -> append(bytes, afterVarint(bytes, at), end(bytes, at));
            case BinaryJsonFormat.ARRAY -> container(at, '[', ']');
            case BinaryJsonFormat.OBJECT -> container(at, '{', '}');
            case BinaryJsonFormat.FALSE -> append(FALSE);
            case BinaryJsonFormat.TRUE -> append(TRUE);
            default -> append(NULL);
        }
    }

    private void container(int at, char open, char close) {
        append(open);
        int first = BinaryJsonFormat.firstEntry(bytes, at);
        for (int next = first, end = end(bytes, at); next < end; next = end(bytes, next)) {
            Interrupts.check();
            if (next > first) {
                append(',');
                append(' ');
            }
            if (open == '{') {
                string(next);
                append(':');
                append(' ');
                next = end(bytes, next);
            }
            value(next);
        }
        append(close);
    }

    private void string(int at) {
        append('"');
        int from = afterVarint(bytes, at);
        int to = end(bytes, at);
        for (int i = from; i < to; i++) {
            byte c = bytes[i];
            if (c >= 0 && ESCAPES[c] != null) {
                append(bytes, from, i);
                append(ESCAPES[c]);
                from = i + 1;
            }
        }
        append(bytes, from, to);
        append('"');
    }

    private void append(char c) {
        reserve(1);
        text[length++] = (byte) c;
    }

    private void append(byte[] word) {
        append(word, 0, word.length);
    }

    private void append(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, text, length, to - from);
        length += to - from;
    }

    private void reserve(int more) {
        if (more > text.length - length) {
            long wanted = (long) length + more;
            ValueLimit.check(wanted);
            text = Arrays.copyOf(text, (int) (wanted + wanted / 2));
        }
    }
}
