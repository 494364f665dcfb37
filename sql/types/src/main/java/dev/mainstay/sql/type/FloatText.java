package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/// Reads and writes floating point numbers as PostgreSQL does.
///
/// Output has the fewest digits that read back as the same number. Java's output differs in two
/// ways: it prefers two digits to one, and it accepts a decimal that lies exactly between two
/// floats, which a reader may round the other way.
public final class FloatText {

    /// A float type. Numbers with more than `plainDigits` digits before the point are written with
    /// an exponent.
    private enum Kind {
        REAL("real", 6, 0x1p20),
        DOUBLE("double precision", 15, 0x1p50);

        private final String type;
        private final int plainDigits;

        /// From this magnitude on, a short decimal can lie exactly between two floats.
        private final double mayLieBetween;

        Kind(String type, int plainDigits, double mayLieBetween) {
            this.type = type;
            this.plainDigits = plainDigits;
            this.mayLieBetween = mayLieBetween;
        }
    }

    private FloatText() {}

    static double readDouble(String text) {
        return read(text, Kind.DOUBLE);
    }

    static float readReal(String text) {
        return (float) read(text, Kind.REAL);
    }

    private static double read(String text, Kind kind) {
        var word = Ascii.trim(text);
        int first = word.startsWith("-") || word.startsWith("+") ? 1 : 0;
        if (word.length() == first) {
            throw InputErrors.invalidSyntax(kind.type, text);
        }
        if (Character.isLetter(word.charAt(first))) {
            return special(word, first, text, kind);
        }
        var number = word;
        boolean isHex = word.regionMatches(true, first, "0x", 0, 2);
        if (isHex) {
            number = word.toLowerCase(Locale.ROOT).contains("p") ? word : word + "p0";
        } else if (!isDecimal(word)) {
            throw InputErrors.invalidSyntax(kind.type, text);
        }
        double value;
        try {
            value = kind == Kind.REAL ? Float.parseFloat(number) : Double.parseDouble(number);
        } catch (NumberFormatException e) {
            throw InputErrors.invalidSyntax(kind.type, text);
        }
        if (Double.isInfinite(value) || (value == 0 && !isZero(word, isHex))) {
            throw outOfRange(word, kind);
        }
        return value;
    }

    private static SqlException outOfRange(String number, Kind kind) {
        return SqlErrors.numberOutOfRange(
                "\"" + number + "\" is out of range for type " + kind.type);
    }

    /// Java would also take `1d` and `1f`.
    private static boolean isDecimal(String word) {
        char last = word.charAt(word.length() - 1);
        return Ascii.isDigit(last) || last == '.';
    }

    private static boolean isZero(String word, boolean isHex) {
        for (int i = isHex ? word.indexOf('x') + word.indexOf('X') + 2 : 0;
                i < word.length();
                i++) {
            char c = word.charAt(i);
            if (c == 'e' || c == 'E' || c == 'p' || c == 'P') {
                return true;
            }
            if (c != '0' && c != '.' && c != '-' && c != '+') {
                return false;
            }
        }
        return true;
    }

    private static double special(String word, int first, String text, Kind kind) {
        var name = word.substring(first);
        if (name.equalsIgnoreCase("infinity") || name.equalsIgnoreCase("inf")) {
            return word.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        if (name.equalsIgnoreCase("nan")) {
            return Double.NaN;
        }
        throw InputErrors.invalidSyntax(kind.type, text);
    }

    static String write(double value, int extraDigits) {
        double size = Math.abs(value);
        if (extraDigits > 0 && size >= 1e-3 && size < 1e7) {
            return withoutZero(Double.toString(value));
        }
        return write(value, Double.toString(value), extraDigits, Kind.DOUBLE);
    }

    static String write(float value, int extraDigits) {
        float size = Math.abs(value);
        if (extraDigits > 0 && size >= 1e-3f && size < 1e6f) {
            return withoutZero(Float.toString(value));
        }
        return write(value, Float.toString(value), extraDigits, Kind.REAL);
    }

    /// Formats a number for an error message, like C's `%g` except for NaN and the infinities.
    public static String forMessage(double value) {
        return write(value + 0.0, "", 0, Kind.REAL);
    }

    private static String withoutZero(String number) {
        return number.endsWith(".0") ? number.substring(0, number.length() - 2) : number;
    }

    private static String write(double value, String shortest, int extraDigits, Kind kind) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "Infinity" : "-Infinity";
        }
        if (value == 0) {
            return 1 / value < 0 ? "-0" : "0";
        }
        if (extraDigits <= 0) {
            int digits = Math.max(1, kind.plainDigits + extraDigits);
            return layOut(rounded(value, digits), digits);
        }
        var decimal = new BigDecimal(shortest);
        if (Math.abs(value) >= kind.mayLieBetween) {
            decimal = inside(value, decimal, kind);
        } else if (decimal.precision() == 2) {
            var single = decimal.round(new MathContext(1, RoundingMode.HALF_EVEN));
            decimal = isSame(value, single, kind) ? single : decimal;
        }
        return layOut(decimal.stripTrailingZeros(), kind.plainDigits);
    }

    /// Rounds as C's `%.*g` does.
    static BigDecimal rounded(double value, int digits) {
        return new BigDecimal(value)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
    }

    private static boolean isSame(double value, BigDecimal decimal, Kind kind) {
        return kind == Kind.REAL
                ? decimal.floatValue() == (float) value
                : decimal.doubleValue() == value;
    }

    /// Adds digits to `decimal` if it lies exactly between `value` and the adjacent float.
    private static BigDecimal inside(double value, BigDecimal decimal, Kind kind) {
        var exact = new BigDecimal(value);
        boolean isAbove = decimal.abs().compareTo(exact.abs()) > 0;
        double size = Math.abs(value);
        double neighbour;
        if (kind == Kind.REAL) {
            neighbour = isAbove ? Math.nextUp((float) size) : Math.nextDown((float) size);
        } else {
            neighbour = isAbove ? Math.nextUp(size) : Math.nextDown(size);
        }
        if (Double.isInfinite(neighbour)) {
            return decimal;
        }
        var middle = exact.abs().add(new BigDecimal(neighbour)).divide(BigDecimal.TWO);
        if (decimal.abs().compareTo(middle) != 0) {
            return decimal;
        }
        for (int digits = decimal.stripTrailingZeros().precision() + 1; ; digits++) {
            var next = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (next.abs().compareTo(middle) != 0 && isSame(value, next, kind)) {
                return next;
            }
        }
    }

    private static String layOut(BigDecimal decimal, int plainDigits) {
        int exponent = decimal.precision() - decimal.scale() - 1;
        if (exponent >= -4 && exponent < plainDigits) {
            return decimal.toPlainString();
        }
        var digits = decimal.unscaledValue().abs().toString();
        var text = new StringBuilder(decimal.signum() < 0 ? "-" : "").append(digits.charAt(0));
        if (digits.length() > 1) {
            text.append('.').append(digits, 1, digits.length());
        }
        int size = Math.abs(exponent);
        return text.append(exponent < 0 ? "e-" : "e+")
                .append(size < 10 ? "0" : "")
                .append(size)
                .toString();
    }
}
