package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.ValueErrors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Locale;

/// The codec of numeric.
public final class NumericCodec implements Codec {

    private static final int HEADER = 4;

    /// Longer than the text of any valid number, including sign and point.
    private static final int LONGEST = 150_000;

    private static final int QUICK_DIGITS = 2_000;

    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xC000;
    private static final int INFINITY = 0xD000;
    private static final int NEGATIVE_INFINITY = 0xF000;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var decimal = NumberSpelling.toDecimal(text);
        return fit(decimal == null ? read(text) : readRespelled(decimal, text), typmod);
    }

    private static Numeric readRespelled(String decimal, String written) {
        try {
            return read(decimal);
        } catch (SqlException e) {
            throw e.state() == SqlState.INVALID_TEXT_REPRESENTATION
                    ? InputErrors.invalidSyntax("numeric", written)
                    : e;
        }
    }

    /// Parses a number without applying a typmod.
    public static Numeric read(String text) {
        var word = Ascii.trim(text);
        int first = word.startsWith("-") || word.startsWith("+") ? 1 : 0;
        if (word.length() > first && Character.isLetter(word.charAt(first))) {
            return special(word, text);
        }
        int end = first;
        int point = -1;
        int digits = 0;
        for (; end < word.length(); end++) {
            char c = word.charAt(end);
            if (Ascii.isDigit(c)) {
                digits++;
            } else if (c == '.' && point < 0) {
                point = end;
            } else {
                break;
            }
        }
        if (digits == 0) {
            throw InputErrors.invalidSyntax("numeric", text);
        }
        int scale = point < 0 ? 0 : end - point - 1;
        if (end == word.length() && digits < PowersOfTen.COUNT) {
            return Numeric.of(small(word, first), scale);
        }
        return big(word.substring(0, end), exponent(word, end, text));
    }

    private static long small(String word, int first) {
        long value = 0;
        for (int i = first; i < word.length(); i++) {
            if (word.charAt(i) != '.') {
                value = value * 10 + word.charAt(i) - '0';
            }
        }
        return word.charAt(0) == '-' ? -value : value;
    }

    private static Numeric big(String mantissa, int exponent) {
        var text = mantissa.length() > LONGEST ? shortened(mantissa) : mantissa;
        int point = text.indexOf('.');
        var number = integer(text.replace(".", ""));
        long scale = (point < 0 ? 0L : text.length() - point - 1L) - exponent;
        // Zero has no digits before the point, however great its exponent.
        if (number.signum() == 0) {
            scale = Math.max(scale, 0);
        }
        if (Math.abs(scale) > Integer.MAX_VALUE / 2) {
            throw ValueErrors.numericOverflow();
        }
        return Numeric.of(new BigDecimal(number, (int) scale));
    }

    /// Parses digits with an optional sign. Long text is parsed in halves, because the constructor
    /// of `BigInteger` takes quadratic time and cannot be interrupted.
    private static BigInteger integer(String digits) {
        if (digits.length() <= QUICK_DIGITS) {
            return new BigInteger(digits);
        }
        Interrupts.check();
        int half = digits.length() / 2;
        var high = integer(digits.substring(0, half));
        var low = integer(digits.substring(half));
        return high.multiply(BigInteger.TEN.pow(digits.length() - half))
                .add(digits.charAt(0) == '-' ? low.negate() : low);
    }

    /// Strips leading zeros and rejects what is still too long: parsing as many digits as a
    /// statement can hold would take minutes.
    private static String shortened(String mantissa) {
        int first = Ascii.isDigit(mantissa.charAt(0)) ? 0 : 1;
        int begin = first;
        while (begin < mantissa.length() - 1 && mantissa.charAt(begin) == '0') {
            begin++;
        }
        if (mantissa.length() - begin > LONGEST) {
            throw ValueErrors.numericOverflow();
        }
        return mantissa.substring(0, first) + mantissa.substring(begin);
    }

    private static int exponent(String word, int start, String text) {
        if (start == word.length()) {
            return 0;
        }
        int i = Ascii.skipSpace(word, start + 1);
        if (Character.toLowerCase(word.charAt(start)) != 'e') {
            throw InputErrors.invalidSyntax("numeric", text);
        }
        boolean isNegative = word.startsWith("-", i);
        if (isNegative || word.startsWith("+", i)) {
            i++;
        }
        if (i == word.length()) {
            throw InputErrors.invalidSyntax("numeric", text);
        }
        long value = 0;
        for (; i < word.length(); i++) {
            if (!Ascii.isDigit(word.charAt(i))) {
                throw InputErrors.invalidSyntax("numeric", text);
            }
            value = Math.min(value * 10 + word.charAt(i) - '0', Integer.MAX_VALUE);
        }
        if (value >= Integer.MAX_VALUE / 2) {
            throw ValueErrors.numericOverflow();
        }
        return (int) (isNegative ? -value : value);
    }

    private static Numeric special(String word, String text) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "nan" -> Numeric.NAN;
            case "infinity", "+infinity", "inf", "+inf" -> Numeric.INFINITY;
            case "-infinity", "-inf" -> Numeric.NEGATIVE_INFINITY;
            default -> throw InputErrors.invalidSyntax("numeric", text);
        };
    }

    /// Rounds to the type's scale; 22003 if there is no room for the digits before the point.
    public static Numeric fit(Numeric value, int typmod) {
        if (typmod < HEADER || value.isNaN()) {
            return value;
        }
        int precision = ((typmod - HEADER) >> 16) & 0xFFFF;
        // A signed number of eleven bits.
        int scale = (((typmod - HEADER) & 0x7FF) ^ 1024) - 1024;
        var rounded = value.round(scale);
        int room = precision - scale;
        if (rounded.isInfinite()) {
            throw fieldOverflow(precision, scale, "cannot hold an infinite value.");
        }
        if (rounded.signum() != 0 && NumericScale.exponent(rounded) >= room) {
            throw fieldOverflow(
                    precision,
                    scale,
                    "must round to an absolute value less than "
                            + (room == 0 ? "1" : "10^" + room)
                            + ".");
        }
        return rounded;
    }

    private static SqlException fieldOverflow(int precision, int scale, String what) {
        return SqlErrors.numberOutOfRange("numeric field overflow")
                .withDetail(
                        "A field with precision %d, scale %d %s".formatted(precision, scale, what));
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length < 8) {
            throw StatementErrors.messageTooShort();
        }
        var in = ByteBuffer.wrap(binary);
        int groups = in.getShort() & 0xFFFF;
        int weight = in.getShort();
        int sign = in.getShort() & 0xFFFF;
        int scale = in.getShort() & 0xFFFF;
        if (in.remaining() != groups * 2) {
            throw in.remaining() < groups * 2
                    ? StatementErrors.messageTooShort()
                    : BinaryInput.malformed();
        }
        return switch (sign) {
            case NAN -> Numeric.NAN;
            case INFINITY -> Numeric.INFINITY;
            case NEGATIVE_INFINITY -> Numeric.NEGATIVE_INFINITY;
            case 0, NEGATIVE -> fit(decode(in, weight, sign == NEGATIVE, scale), typmod);
            default -> throw invalid("sign");
        };
    }

    /// Decodes numbers of up to 18 digits without a copy or a `BigInteger`.
    @Override
    public Object load(byte[] row, int from, int to) {
        int groups = shortAt(row, from);
        int sign = shortAt(row, from + 4);
        int scale = shortAt(row, from + 6);
        int shift = (shortAt(row, from + 2) - groups + 1) * NumericScale.GROUP + scale;
        boolean isSmall =
                groups >= 0
                        && shift > -NumericScale.GROUP
                        && groups * NumericScale.GROUP + Math.max(shift, 0) < PowersOfTen.COUNT;
        if (!isSmall || (sign != 0 && sign != NEGATIVE)) {
            return Codec.super.load(row, from, to);
        }
        long unscaled = 0;
        for (int at = from + 8; at < to; at += 2) {
            unscaled = unscaled * 10_000 + shortAt(row, at);
        }
        // A division by a constant is a multiplication, and several times as fast.
        unscaled =
                switch (shift) {
                    case -1 -> unscaled / 10;
                    case -2 -> unscaled / 100;
                    case -3 -> unscaled / 1000;
                    default -> unscaled * PowersOfTen.POWERS[shift];
                };
        return Numeric.of(sign == 0 ? unscaled : -unscaled, scale);
    }

    private static int shortAt(byte[] bytes, int at) {
        return (bytes[at] << 8) | (bytes[at + 1] & 0xFF);
    }

    private static SqlException invalid(String part) {
        return new SqlException(
                SqlState.INVALID_BINARY_REPRESENTATION,
                "invalid " + part + " in external \"numeric\" value");
    }

    private static Numeric decode(ByteBuffer in, int weight, boolean isNegative, int scale) {
        if (scale > Numeric.MAX_SCALE) {
            throw invalid("scale");
        }
        int shift = (weight - in.remaining() / 2 + 1) * NumericScale.GROUP + scale;
        if (in.remaining() <= 6 && Math.abs(shift) <= 6) {
            return decodeSmall(in, shift, isNegative, scale);
        }
        var digits = new StringBuilder(isNegative ? "-0" : "0");
        int groups = 0;
        for (; in.hasRemaining(); groups++) {
            int group = group(in);
            digits.append((char) ('0' + group / 1000))
                    .append((char) ('0' + group / 100 % 10))
                    .append((char) ('0' + group / 10 % 10))
                    .append((char) ('0' + group % 10));
        }
        int exponent = (weight - groups + 1) * NumericScale.GROUP;
        var unscaled = integer(digits.toString());
        // Digits beyond the scale are cut off, as PostgreSQL does.
        return unscaled.signum() == 0
                ? Numeric.of(0, scale)
                : Numeric.of(
                        new BigDecimal(unscaled, -exponent).setScale(scale, RoundingMode.DOWN));
    }

    /// Decodes at most three groups of digits, which fit a `long` after a shift by six places.
    private static Numeric decodeSmall(ByteBuffer in, int shift, boolean isNegative, int scale) {
        long unscaled = 0;
        while (in.hasRemaining()) {
            unscaled = unscaled * 10_000 + group(in);
        }
        for (int i = Math.abs(shift); i > 0; i--) {
            unscaled = shift > 0 ? unscaled * 10 : unscaled / 10;
        }
        return Numeric.of(isNegative ? -unscaled : unscaled, scale);
    }

    private static int group(ByteBuffer in) {
        int group = in.getShort();
        if (group < 0 || group >= 10_000) {
            throw invalid("digit");
        }
        return group;
    }

    @Override
    public byte[] encode(Object value) {
        var number = (Numeric) value;
        if (!number.isFinite()) {
            int sign = number.isNaN() ? NAN : number.signum() > 0 ? INFINITY : NEGATIVE_INFINITY;
            // PostgreSQL sends this value as the scale of an infinity.
            int scale = number.isNaN() ? 0 : 0x20;
            return ByteBuffer.allocate(8).putInt(0).putInt(sign << 16 | scale).array();
        }
        if (number.signum() == 0) {
            return ByteBuffer.allocate(8).putShort(6, (short) number.scale()).array();
        }
        // Pads the fraction to whole groups of four digits.
        int behind = (number.scale() + NumericScale.GROUP - 1) / NumericScale.GROUP;
        var unscaled = number.toBigDecimal().abs().setScale(behind * 4).unscaledValue();
        short[] groups = groups(unscaled);
        int end = groups.length;
        while (groups[end - 1] == 0) {
            end--;
        }
        var out = ByteBuffer.allocate(8 + end * 2);
        out.putShort((short) end)
                .putShort((short) (groups.length - behind - 1))
                .putShort((short) (number.signum() < 0 ? NEGATIVE : 0))
                .putShort((short) number.scale());
        for (int i = 0; i < end; i++) {
            out.putShort(groups[i]);
        }
        return out.array();
    }

    /// Splits a number into base-10,000 digits, most significant first.
    private static short[] groups(BigInteger unscaled) {
        if (unscaled.bitLength() >= 64) {
            return groups(unscaled.toString());
        }
        long rest = unscaled.longValue();
        var groups = new short[(PowersOfTen.digits(rest) + 3) / 4];
        for (int i = groups.length - 1; i >= 0; i--) {
            groups[i] = (short) (rest % 10_000);
            rest /= 10_000;
        }
        return groups;
    }

    private static short[] groups(String digits) {
        var groups = new short[(digits.length() + 3) / 4];
        int end = digits.length();
        for (int i = groups.length - 1; i >= 0; i--, end -= 4) {
            groups[i] = Short.parseShort(digits.substring(Math.max(0, end - 4), end));
        }
        return groups;
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Numeric) a).compareTo((Numeric) b);
    }
}
