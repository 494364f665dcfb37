package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// macaddr and macaddr8: six or eight bytes, held as a `Long`, the first byte highest.
public final class MacCodec implements Codec {

    /// The forms of a macaddr, in the order in which PostgreSQL tries them.
    private static final List<Pattern> FORMS =
            Stream.of(
                            "x:x:x:x:x:x",
                            "x-x-x-x-x-x",
                            "222:222",
                            "222-222",
                            "22.22.22",
                            "22-22-22",
                            "222222")
                    .map(MacCodec::form)
                    .toList();

    private final int size;

    MacCodec(int size) {
        this.size = size;
    }

    private String type() {
        return size == 6 ? "macaddr" : "macaddr8";
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        if (size == 6) {
            return parseSix(text);
        }
        var word = Ascii.trim(text);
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
        return digits == 12 ? widen(value) : value;
    }

    private static long parseSix(String text) {
        for (var form : FORMS) {
            var match = form.matcher(text);
            if (!match.matches()) {
                continue;
            }
            long value = 0;
            for (int i = 1; i <= 6; i++) {
                var octet = new BigInteger(match.group(i).replaceFirst("0[xX]", "0"), 16);
                if (octet.signum() < 0 || octet.bitLength() > Byte.SIZE) {
                    throw SqlErrors.numberOutOfRange(
                            "invalid octet value in \"macaddr\" value: \"" + text + "\"");
                }
                value = value << 8 | octet.intValue();
            }
            return value;
        }
        throw InputErrors.invalidSyntax("macaddr", text);
    }

    /// Compiles a form in which `x` is a number as C's `sscanf` reads it for `%x`, and `2` for
    /// `%2x`.
    private static Pattern form(String form) {
        var regex = new StringBuilder();
        for (int i = 0; i < form.length(); i++) {
            char c = form.charAt(i);
            regex.append(
                    switch (c) {
                        case 'x' -> "\\s*+([-+]?+(?:0[xX])?+\\p{XDigit}{1,16}+)";
                        case '2' -> "\\s*+((?>[-+]\\p{XDigit}|\\p{XDigit}{1,2}))";
                        default -> "\\" + c;
                    });
        }
        return Pattern.compile(regex + "\\s*+");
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
        if (binary.length != size && binary.length != 6) {
            throw binary.length < size
                    ? StatementErrors.messageTooShort()
                    : BinaryInput.malformed();
        }
        long value = 0;
        for (byte b : binary) {
            value = value << 8 | (b & 0xFF);
        }
        return binary.length < size ? widen(value) : value;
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
}
