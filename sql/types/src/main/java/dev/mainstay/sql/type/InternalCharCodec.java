package dev.mainstay.sql.type;

import java.nio.charset.StandardCharsets;

/// "char": one byte, held as a string of one character up to U+00FF; the byte 0 is the empty
/// string.
final class InternalCharCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        if (text.length() == 4 && text.charAt(0) == '\\') {
            int code = 0;
            for (int i = 1; i < 4 && code >= 0; i++) {
                int digit = text.charAt(i) - '0';
                code = digit < 0 || digit > 7 ? -1 : code << 3 | digit;
            }
            if (code >= 0) {
                return ofByte(code & 0xFF);
            }
        }
        return text.isEmpty() ? text : ofByte(firstByte(text));
    }

    static String ofByte(int code) {
        return code == 0 ? "" : String.valueOf((char) code);
    }

    private static int firstByte(String text) {
        char c = text.charAt(0);
        if (c < 0x80) {
            return c;
        }
        return text.substring(0, text.offsetByCodePoints(0, 1)).getBytes(StandardCharsets.UTF_8)[0]
                & 0xFF;
    }

    @Override
    public String format(Object value, Formats formats) {
        var text = (String) value;
        if (text.isEmpty() || text.charAt(0) < 0x80) {
            return text;
        }
        char c = text.charAt(0);
        return "\\"
                + (char) ('0' + (c >> 6))
                + (char) ('0' + (c >> 3 & 7))
                + (char) ('0' + (c & 7));
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return ofByte(BinaryInput.fixed(binary, 1).get() & 0xFF);
    }

    @Override
    public byte[] encode(Object value) {
        var text = (String) value;
        return new byte[] {text.isEmpty() ? 0 : (byte) text.charAt(0)};
    }

    @Override
    public int compare(Object a, Object b) {
        return ((String) a).compareTo((String) b);
    }
}
