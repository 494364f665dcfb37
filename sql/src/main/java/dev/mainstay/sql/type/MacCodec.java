package dev.mainstay.sql.type;

import java.util.HexFormat;

/// macaddr and macaddr8: six or eight bytes, held as a `Long`, the first byte highest.
final class MacCodec implements Codec {

    private final int size;

    MacCodec(int size) {
        this.size = size;
    }

    private String type() {
        return size == 6 ? "macaddr" : "macaddr8";
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var word = size == 6 ? withZeros(Ascii.trim(text)) : Ascii.trim(text);
        long value = 0;
        int digits = 0;
        char separator = 0;
        int group = 0;
        for (int i = 0; i < word.length(); i++) {
            char c = word.charAt(i);
            if (c == ':' || c == '-' || c == '.') {
                // One kind of separator, after whole bytes.
                if (group == 0 || group % 2 != 0 || (separator != 0 && separator != c)) {
                    throw InputErrors.invalidSyntax(type(), text);
                }
                separator = c;
                group = 0;
                continue;
            }
            if (!HexFormat.isHexDigit(c) || digits == 2 * size) {
                throw InputErrors.invalidSyntax(type(), text);
            }
            value = value << 4 | HexFormat.fromHexDigit(c);
            digits++;
            group++;
        }
        if (group == 0 || (digits != 2 * size && digits != 12)) {
            throw InputErrors.invalidSyntax(type(), text);
        }
        return size == 8 && digits == 12 ? widen(value) : value;
    }

    /// Checks the grouping of a macaddr and pads single digits. It may have six groups of one byte
    /// (no dots), three groups (no colons), or one or two groups (no dots). Returns an invalid text
    /// otherwise.
    private static String withZeros(String text) {
        if (text.indexOf(':') >= 0 && text.indexOf('-') >= 0) {
            return "";
        }
        var parts = ValueLimit.split(text, "[:.-]");
        if (parts.length == 6 && text.indexOf('.') < 0) {
            var all = new StringBuilder();
            for (var part : parts) {
                all.append(part.length() == 1 ? "0" : "").append(part);
                all.append(part.length() > 2 ? "?" : "");
            }
            return all.toString();
        }
        char refused = parts.length == 3 ? ':' : '.';
        return parts.length <= 3 && text.indexOf(refused) < 0 ? text : "";
    }

    /// Converts a macaddr to a macaddr8 by inserting FF FE in the middle.
    public static long widen(long six) {
        return (six >>> 24) << 40 | 0xFFFEL << 24 | (six & 0xFF_FFFFL);
    }

    @Override
    public String format(Object value, Formats formats) {
        return HexFormat.ofDelimiter(":").formatHex(encode(value));
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length != size) {
            throw binary.length < size ? BinaryInput.tooShort() : BinaryInput.malformed();
        }
        long value = 0;
        for (byte b : binary) {
            value = value << 8 | (b & 0xFF);
        }
        return value;
    }

    @Override
    public byte[] encode(Object value) {
        long rest = (long) value;
        var binary = new byte[size];
        for (int i = size - 1; i >= 0; i--) {
            binary[i] = (byte) rest;
            rest >>>= 8;
        }
        return binary;
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compareUnsigned((long) a, (long) b);
    }

    @Override
    public int hash(Object value) {
        return value.hashCode();
    }
}
