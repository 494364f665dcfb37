package dev.mainstay.sql.function.format;

import static dev.mainstay.sql.function.StrictArguments.float4;
import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.numeric;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Numeric;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// `to_char` of numbers, and `to_number`.
final class NumberFunctions {

    private static final int FLOAT4_DIGITS = 6;
    private static final int FLOAT8_DIGITS = 15;

    private NumberFunctions() {}

    static void register(Builtins builtins) {
        builtins.two(
                        "int4_to_char",
                        (call, a, b) -> integer(int4(a), template(call, b), RoundingMode.HALF_EVEN))
                .two(
                        "int8_to_char",
                        (call, a, b) -> integer(int8(a), template(call, b), RoundingMode.HALF_UP))
                .two(
                        "float4_to_char",
                        (call, a, b) -> real(float4(a), template(call, b), FLOAT4_DIGITS))
                .two(
                        "float8_to_char",
                        (call, a, b) -> real(float8(a), template(call, b), FLOAT8_DIGITS))
                .two("numeric_to_char", (call, a, b) -> number(numeric(a), template(call, b)))
                .two(
                        "numeric_to_number",
                        (_, a, b) ->
                                text(b).isEmpty() ? null : NumberScanner.scan(text(a), text(b)));
    }

    private static NumberTemplate template(CallSite call, @Nullable Object format) {
        var template = NumberTemplate.of(text(format));
        return template.hasCurrency
                        && String.valueOf(call.env().setting("lc_monetary")).startsWith("en_US")
                ? NumberTemplate.inDollars(text(format))
                : template;
    }

    /// Formats an integer.
    ///
    /// @param mode the rounding of the exponential form, which differs for int4 because PostgreSQL
    ///   converts it to float8
    private static String integer(long value, NumberTemplate template, RoundingMode mode) {
        if (template.isRoman) {
            return roman(template, (double) value);
        }
        return write(template, BigDecimal.valueOf(value), template.after, mode);
    }

    /// Writes a Roman numeral, or `#` signs for a number that has none.
    private static String roman(NumberTemplate template, double value) {
        return NumberFormatter.roman(template, CalendarNames.roman((int) Math.rint(value)));
    }

    private static String number(Numeric value, NumberTemplate template) {
        if (template.isRoman) {
            return roman(
                    template,
                    value.isFinite()
                            ? value.toBigDecimal().setScale(0, RoundingMode.HALF_UP).doubleValue()
                            : Double.NaN);
        }
        if (!value.isFinite()) {
            boolean isNegative = value.signum() < 0 && !value.isNaN();
            return special(
                    template, value.isNaN() ? "NaN" : "Infinity", isNegative, template.after);
        }
        return write(template, value.toBigDecimal(), template.after, RoundingMode.HALF_UP);
    }

    private static String real(double value, NumberTemplate template, int significant) {
        if (template.isRoman) {
            return roman(template, value);
        }
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            var name = Double.isNaN(value) ? "NaN" : "Infinity";
            int after = Math.clamp(significant - (long) name.length(), 0, template.after);
            return special(template, name, value < 0, after);
        }
        // A float keeps its sign when it is rounded to zero.
        boolean isNegative = Math.copySign(1, value) < 0;
        if (template.isExponential) {
            var text = exponential(new BigDecimal(value), template.after, RoundingMode.HALF_EVEN);
            return isNegative ? "-" + text.substring(1) : text;
        }
        var shifted = new BigDecimal(value * Math.pow(10, template.shift));
        int before = shifted.abs().setScale(0, RoundingMode.HALF_EVEN).toPlainString().length();
        int after = Math.clamp(significant - (long) before, 0, template.after);
        var rounded = shifted.setScale(after, RoundingMode.HALF_EVEN);
        return fill(template, rounded.abs().toPlainString(), isNegative, after);
    }

    private static String write(
            NumberTemplate template, BigDecimal value, int after, RoundingMode exponentMode) {
        if (template.isExponential) {
            return exponential(value, after, exponentMode);
        }
        var shifted = value.scaleByPowerOfTen(template.shift);
        var rounded = shifted.setScale(after, RoundingMode.HALF_UP);
        return fill(template, rounded.abs().toPlainString(), rounded.signum() < 0, after);
    }

    /// Formats the digits. A number that is too large for the template is written as `#` signs.
    private static String fill(
            NumberTemplate template, String digits, boolean isNegative, int after) {
        int before = template.before + template.shift;
        int point = digits.indexOf('.');
        int present = point < 0 ? digits.length() : point;
        var shown = present > before ? "#".repeat(before) + "." + "#".repeat(after) : digits;
        return new NumberFormatter(template, shown, isNegative, before, after).format();
    }

    private static String special(
            NumberTemplate template, String name, boolean isNegative, int after) {
        if (template.isExponential) {
            return " " + "#".repeat(template.before) + "." + "#".repeat(template.after + 4);
        }
        return fill(template, name, isNegative, after);
    }

    private static String exponential(BigDecimal value, int after, RoundingMode mode) {
        var rounded = value.round(new MathContext(after + 1, mode));
        var digits = new StringBuilder(rounded.unscaledValue().abs().toString());
        int exponent = value.signum() == 0 ? 0 : digits.length() - 1 - rounded.scale();
        digits.repeat('0', Math.max(0, after + 1 - digits.length())).setLength(after + 1);
        if (after > 0) {
            digits.insert(1, '.');
        }
        int size = Math.abs(exponent);
        return (value.signum() < 0 ? "-" : " ")
                + digits
                + (exponent < 0 ? "e-" : "e+")
                + (size < 10 ? "0" : "")
                + size;
    }
}
