package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.memory.NodeHeap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// bytea, read and written as hex (`\x01ff`) or with escapes (`\001a`).
public final class BytesCodec implements Codec {

    private static final HexFormat HEX = HexFormat.of();

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return text.startsWith("\\x") ? hex(text, 2) : escaped(text);
    }

    /// Parses pairs of hexadecimal digits. White space may stand between pairs.
    public static Bytes hex(String text, int start) {
        NodeHeap.OF_PROCESS.need(text.length() / 2);
        var bytes = new byte[(text.length() - start) / 2];
        int count = 0;
        for (int i = start; i < text.length(); ) {
            char c = text.charAt(i);
            if (c == ' ' || c == '\n' || c == '\t' || c == '\r') {
                i++;
                continue;
            }
            int high = digit(text, i);
            if (i + 1 == text.length()) {
                throw SqlErrors.invalidParameter("invalid hexadecimal data: odd number of digits");
            }
            bytes[count++] = (byte) (high << 4 | digit(text, i + 1));
            i += 2;
        }
        return first(bytes, count);
    }

    private static Bytes first(byte[] bytes, int count) {
        if (count == bytes.length) {
            return Bytes.wrap(bytes);
        }
        NodeHeap.OF_PROCESS.need(count);
        return Bytes.wrap(Arrays.copyOf(bytes, count));
    }

    private static int digit(String text, int at) {
        char c = text.charAt(at);
        if (!HexFormat.isHexDigit(c)) {
            throw SqlErrors.invalidParameter(
                    "invalid hexadecimal digit: \""
                            + Character.toString(text.codePointAt(at))
                            + "\"");
        }
        return HexFormat.fromHexDigit(c);
    }

    /// `\\` is a backslash, `\ooo` a byte in octal, anything else itself.
    private static Bytes escaped(String text) {
        var in = CheckedText.encode(text, StandardCharsets.UTF_8);
        int count = 0;
        for (int i = 0; i < in.length; i++) {
            if (in[i] != '\\') {
                in[count++] = in[i];
            } else if (i + 1 < in.length && in[i + 1] == '\\') {
                in[count++] = '\\';
                i++;
            } else if (isOctal(in, i + 1)) {
                in[count++] =
                        (byte)
                                ((in[i + 1] - '0') << 6
                                        | (in[i + 2] - '0') << 3
                                        | (in[i + 3] - '0'));
                i += 3;
            } else {
                throw SqlErrors.invalidText("invalid input syntax for type bytea");
            }
        }
        return first(in, count);
    }

    private static boolean isOctal(byte[] in, int at) {
        return at + 2 < in.length
                && in[at] >= '0'
                && in[at] <= '3'
                && in[at + 1] >= '0'
                && in[at + 1] <= '7'
                && in[at + 2] >= '0'
                && in[at + 2] <= '7';
    }

    @Override
    public String format(Object value, Formats formats) {
        var bytes = ((Bytes) value).bytes();
        // A byte takes up to two or four characters, which are copied on their way into the string.
        NodeHeap.OF_PROCESS.need(bytes.length, formats.isByteaHex() ? 4 : 12);
        return formats.isByteaHex() ? "\\x" + HEX.formatHex(bytes) : escape(bytes);
    }

    /// Writes the escape format, in which bytes other than printable ASCII are in octal.
    public static String escape(byte[] bytes) {
        var text = new StringBuilder(bytes.length);
        for (byte b : bytes) {
            if (b == '\\') {
                text.append("\\\\");
            } else if (b >= 0x20 && b <= 0x7E) {
                text.append((char) b);
            } else {
                text.append('\\')
                        .append((char) ('0' + (b >> 6 & 3)))
                        .append((char) ('0' + (b >> 3 & 7)))
                        .append((char) ('0' + (b & 7)));
            }
        }
        return text.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return Bytes.wrap(binary);
    }

    @Override
    public byte[] encode(Object value) {
        return ((Bytes) value).bytes();
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Bytes) a).compareTo((Bytes) b);
    }
}
