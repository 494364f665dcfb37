package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Ascii;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads and prints the values of settings as PostgreSQL spells them: Booleans, numbers, and sizes
/// and durations with units, such as `1.5GB` or `90s`.
public final class SettingUnits {

    private static final String MEMORY_HINT =
            "Valid units for this parameter are \"B\", \"kB\", \"MB\", \"GB\", and \"TB\".";
    private static final String TIME_HINT =
            "Valid units for this parameter are \"us\", \"ms\", \"s\", \"min\", \"h\", and \"d\".";

    private static final String[] MEMORY = {"TB", "GB", "MB", "kB", "B"};
    private static final double[] MEMORY_BYTES = {0x1p40, 0x1p30, 0x1p20, 0x1p10, 1};
    private static final String[] TIME = {"d", "h", "min", "s", "ms", "us"};
    private static final double[] TIME_MICROS = {86_400e6, 3_600e6, 60e6, 1e6, 1e3, 1};

    private SettingUnits() {}

    /// Parses a Boolean as PostgreSQL does, accepting any unambiguous prefix. Returns null if the
    /// text is invalid.
    public static @Nullable Boolean parseBoolean(String text) {
        var word = text.toLowerCase(Locale.ROOT);
        if (word.isEmpty()) {
            return null;
        }
        if ("true".startsWith(word) || "yes".startsWith(word) || word.equals("on")) {
            return true;
        }
        if ("false".startsWith(word) || "no".startsWith(word)) {
            return false;
        }
        return switch (word) {
            case "1" -> true;
            case "0", "of", "off" -> false;
            default -> null;
        };
    }

    /// Parses a number with an optional unit.
    ///
    /// @param base the unit of the result, such as `kB` or `ms`; null if the number takes none
    /// @param isWhole whether the number may be hexadecimal or octal
    /// @return NaN if the unit is unknown
    /// @throws NumberFormatException if the text is no number
    public static double parse(String text, @Nullable String base, boolean isWhole) {
        var trimmed = text.strip();
        int end = numberEnd(trimmed, isWhole);
        double value = parseNumber(trimmed.substring(0, end), isWhole);
        var unit = trimmed.substring(end).strip();
        if (unit.isEmpty()) {
            return value;
        }
        if (base == null) {
            throw new NumberFormatException(text);
        }
        return toBase(value, unit, base);
    }

    /// Returns the index after the number: digits, a point and an exponent. Integers may also be
    /// hexadecimal or octal.
    private static int numberEnd(String text, boolean isWhole) {
        int i = 0;
        if (i < text.length() && (text.charAt(i) == '-' || text.charAt(i) == '+')) {
            i++;
        }
        if (isWhole && text.regionMatches(true, i, "0x", 0, 2)) {
            i += 2;
            while (i < text.length() && Character.digit(text.charAt(i), 16) >= 0) {
                i++;
            }
            return i;
        }
        while (i < text.length() && (Ascii.isDigitAt(text, i) || text.charAt(i) == '.')) {
            i++;
        }
        if (i < text.length() && (text.charAt(i) == 'e' || text.charAt(i) == 'E')) {
            int sign = i + 1;
            if (sign < text.length() && (text.charAt(sign) == '-' || text.charAt(sign) == '+')) {
                sign++;
            }
            if (Ascii.isDigitAt(text, sign)) {
                i = sign;
                while (Ascii.isDigitAt(text, i)) {
                    i++;
                }
            }
        }
        return i;
    }

    private static double parseNumber(String number, boolean isWhole) {
        boolean isHex = number.toLowerCase(Locale.ROOT).contains("0x");
        if (isWhole && (isHex || number.chars().allMatch(c -> c != '.' && c != 'e' && c != 'E'))) {
            return Long.decode(number);
        }
        return Double.parseDouble(number);
    }

    static String hint(String base) {
        return isMemory(base) ? MEMORY_HINT : TIME_HINT;
    }

    private static boolean isMemory(String base) {
        return base.endsWith("B");
    }

    /// Returns the number of base units in one `unit`, or NaN if there is no such unit.
    private static double factor(String unit, String base) {
        var names = isMemory(base) ? MEMORY : TIME;
        var sizes = isMemory(base) ? MEMORY_BYTES : TIME_MICROS;
        for (int i = 0; i < names.length; i++) {
            if (names[i].equals(unit)) {
                return sizes[i] / size(base);
            }
        }
        return Double.NaN;
    }

    private static double size(String base) {
        if (base.equals("8kB")) {
            return 8192;
        }
        var names = isMemory(base) ? MEMORY : TIME;
        var sizes = isMemory(base) ? MEMORY_BYTES : TIME_MICROS;
        for (int i = 0; i < names.length; i++) {
            if (names[i].equals(base)) {
                return sizes[i];
            }
        }
        throw new IllegalArgumentException(base);
    }

    /// Converts a number of `unit` to base units, or returns NaN if there is no such unit. A
    /// fraction is rounded to the next smaller unit: 30.1GB becomes a whole number of megabytes.
    private static double toBase(double number, String unit, String base) {
        double value = number * factor(unit, base);
        var names = isMemory(base) ? MEMORY : TIME;
        for (int i = 0; i + 1 < names.length; i++) {
            if (names[i].equals(unit)) {
                double smaller = factor(names[i + 1], base);
                return smaller > 1 ? Math.rint(value / smaller) * smaller : value;
            }
        }
        return value;
    }

    static String show(long value, String base) {
        if (value <= 0) {
            return value == 0 ? "0" : Long.toString(value);
        }
        var names = isMemory(base) ? MEMORY : TIME;
        for (var name : names) {
            double factor = factor(name, base);
            if (factor <= 1 || value % (long) factor == 0) {
                return (long) Math.rint(value / factor) + name;
            }
        }
        return Long.toString(value);
    }

    static String show(double value, String base) {
        if (value <= 0) {
            return number(value);
        }
        var names = isMemory(base) ? MEMORY : TIME;
        for (var name : names) {
            double shown = value / factor(name, base);
            if (shown > 0 && Math.abs(Math.rint(shown) / shown - 1) <= 1e-8) {
                return number(shown) + name;
            }
        }
        return number(value) + base;
    }

    /// Formats a number with six significant digits, like C's `%g`.
    static String number(double value) {
        if (value == 0 || Double.isNaN(value) || Double.isInfinite(value)) {
            return value == 0 ? "0" : Double.toString(value);
        }
        var rounded =
                new BigDecimal(value)
                        .round(new MathContext(6, RoundingMode.HALF_EVEN))
                        .stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= -4 && exponent < 6) {
            return rounded.toPlainString();
        }
        var digits = rounded.unscaledValue().abs().toString();
        var text = new StringBuilder(value < 0 ? "-" : "").append(digits.charAt(0));
        if (digits.length() > 1) {
            text.append('.').append(digits, 1, digits.length());
        }
        text.append('e').append(exponent < 0 ? '-' : '+');
        return text.append(Math.abs(exponent) < 10 ? "0" : "")
                .append(Math.abs(exponent))
                .toString();
    }
}
