package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.Ascii.isDigit;

import dev.mainstay.sql.type.Ascii;

/// Reads numbers inside a text the way C's library does.
final class NumberPrefixes {

    private static final int EXACT_DIGITS = 15;
    private static final double[] TENTHS = {
        1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
    };

    private NumberPrefixes() {}

    /// Parses the fraction from the point at `at` to the end of the text. A point alone is 0.
    static double fraction(String text, int at) {
        int end = Ascii.skipDigits(text, at + 1);
        if (end < text.length()) {
            throw DateTimeParseError.format();
        }
        int count = end - at - 1;
        if (count > EXACT_DIGITS) {
            return Double.parseDouble(text.substring(at, end));
        }
        long value = 0;
        for (int i = at + 1; i < end; i++) {
            value = value * 10 + text.charAt(i) - '0';
        }
        return value / TENTHS[count];
    }

    /// Returns the index after the floating-point number that begins at `from`, or `from` if there
    /// is no number.
    static int floatEnd(String text, int from) {
        int at = from;
        if (at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+')) {
            at++;
        }
        int digits = Ascii.skipDigits(text, at) - at;
        at += digits;
        if (at < text.length() && text.charAt(at) == '.') {
            int after = Ascii.skipDigits(text, at + 1);
            digits += after - at - 1;
            at = after;
        }
        if (digits == 0) {
            return from;
        }
        if (at < text.length() && (text.charAt(at) == 'e' || text.charAt(at) == 'E')) {
            int exponent = at + 1;
            if (exponent < text.length()
                    && (text.charAt(exponent) == '-' || text.charAt(exponent) == '+')) {
                exponent++;
            }
            if (exponent < text.length() && isDigit(text.charAt(exponent))) {
                at = Ascii.skipDigits(text, exponent);
            }
        }
        return at;
    }
}
