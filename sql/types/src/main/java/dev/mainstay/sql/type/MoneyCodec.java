package dev.mainstay.sql.type;

/// money, in hundredths, as the locale "C" writes it: `-$1,234.50`.
final class MoneyCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return new Reader(text).read();
    }

    private static final class Reader {

        private final String text;
        private int at;
        private boolean isNegative;

        /// Accumulated negatively, because the negative range is larger by one.
        private long value;

        Reader(String text) {
            this.text = text;
        }

        long read() {
            skipSign();
            readDigits();
            readEnd();
            if (!isNegative && value == Long.MIN_VALUE) {
                throw InputErrors.outOfRange("money", text);
            }
            return isNegative ? value : -value;
        }

        private void skipSign() {
            skipSymbol();
            isNegative = text.startsWith("-", at) || text.startsWith("(", at);
            if (isNegative || text.startsWith("+", at)) {
                at++;
            }
            skipSymbol();
        }

        private void skipSymbol() {
            at = Ascii.skipSpace(text, at);
            if (text.startsWith("$", at)) {
                at = Ascii.skipSpace(text, at + 1);
            }
        }

        private void readDigits() {
            int decimals = -1;
            for (; at < text.length(); at++) {
                char c = text.charAt(at);
                if (Ascii.isDigit(c) && decimals < 2) {
                    add(c - '0');
                    decimals += decimals < 0 ? 0 : 1;
                } else if (c == '.' && decimals < 0) {
                    decimals = 0;
                } else if (c != ',') {
                    break;
                }
            }
            boolean isUp =
                    at < text.length() && Ascii.isDigit(text.charAt(at)) && text.charAt(at) >= '5';
            for (int i = Math.max(decimals, 0); i < 2; i++) {
                add(0);
            }
            if (isUp) {
                subtract(1);
            }
        }

        private void add(int digit) {
            if (value < Long.MIN_VALUE / 10) {
                throw InputErrors.outOfRange("money", text);
            }
            value *= 10;
            subtract(digit);
        }

        private void subtract(int digit) {
            if (value < Long.MIN_VALUE + digit) {
                throw InputErrors.outOfRange("money", text);
            }
            value -= digit;
        }

        private void readEnd() {
            while (at < text.length() && Ascii.isDigit(text.charAt(at))) {
                at++;
            }
            for (; at < text.length(); at++) {
                char c = text.charAt(at);
                if (c == '-') {
                    isNegative = true;
                } else if (!Ascii.isSpace(c) && c != ')' && c != '+' && c != '$') {
                    throw InputErrors.invalidSyntax("money", text);
                }
            }
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        long cents = (long) value;
        var digits = Long.toUnsignedString(Math.abs(cents));
        digits = "0".repeat(Math.max(0, 3 - digits.length())) + digits;
        int whole = digits.length() - 2;
        var text = new StringBuilder(cents < 0 ? "-$" : "$");
        for (int i = 0; i < whole; i++) {
            if (i > 0 && (whole - i) % 3 == 0) {
                text.append(',');
            }
            text.append(digits.charAt(i));
        }
        return text.append('.').append(digits, whole, digits.length()).toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return IntegerCodec.INT8.decode(binary, typmod);
    }

    @Override
    public byte[] encode(Object value) {
        return IntegerCodec.INT8.encode(value);
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compare((long) a, (long) b);
    }
}
