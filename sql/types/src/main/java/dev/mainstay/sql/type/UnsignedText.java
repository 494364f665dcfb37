package dev.mainstay.sql.type;

/// Parses unsigned numbers like C's `strtoul` with base 0. A prefix `0x` or `0` selects the base,
/// the first non-digit ends the number, and a text without digits is 0.
final class UnsignedText {

    private UnsignedText() {}

    static long lenient(String text) {
        int i = Ascii.skipSpace(text, 0);
        boolean isNegative = text.startsWith("-", i);
        if (isNegative || text.startsWith("+", i)) {
            i++;
        }
        int base = 10;
        if (text.regionMatches(true, i, "0x", 0, 2)) {
            base = 16;
            i += 2;
        } else if (text.startsWith("0", i)) {
            base = 8;
        }
        long value = 0;
        for (; i < text.length(); i++) {
            int digit = text.charAt(i) < 0x80 ? Character.digit(text.charAt(i), base) : -1;
            if (digit < 0) {
                break;
            }
            if (Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0) {
                return -1;
            }
            value = value * base + digit;
        }
        return isNegative ? -value : value;
    }
}
