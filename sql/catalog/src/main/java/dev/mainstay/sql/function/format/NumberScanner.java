package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.format.NumberTemplate.SignPlace;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.math.BigDecimal;

/// Parses a number by a `to_number` template. Each text needs a new instance.
final class NumberScanner {

    private static final String NUMBER_CHARACTERS = "0123456789.,+-";
    private static final int TYPMOD_HEADER = 4;

    /// The scale of the factor that `V` applies.
    private static final int SHIFT_SCALE = 16;

    private final NumberTemplate template;
    private final String input;
    private final StringBuilder number = new StringBuilder();
    private char sign = ' ';
    private int at;
    private int before;
    private int after;
    private boolean hasPoint;

    private NumberScanner(String input, NumberTemplate template) {
        this.input = input;
        this.template = template;
    }

    static Numeric scan(String input, String format) {
        var template = NumberTemplate.of(format);
        if (template.isExponential) {
            throw notForInput("EEEE");
        }
        if (template.isRoman) {
            throw notForInput("RN");
        }
        var scanner = new NumberScanner(input, template);
        scanner.scan();
        return scanner.value();
    }

    private static SqlException notForInput(String field) {
        return SqlErrors.notSupported("\"" + field + "\" not supported for input");
    }

    private Numeric value() {
        if (!number.isEmpty() && number.charAt(number.length() - 1) == '.') {
            number.setLength(number.length() - 1);
        }
        int precision = template.before + template.shift + after;
        int typmod = ((precision << 16) | after) + TYPMOD_HEADER;
        Codec codec = Types.get(Oids.NUMERIC).codec();
        var value = (Numeric) codec.parse(sign + number.toString(), typmod, Formats.DEFAULT);
        if (!template.hasShift) {
            return value;
        }
        var factor = BigDecimal.ONE.scaleByPowerOfTen(-template.shift);
        return value.multiply(Numeric.of(factor.setScale(Math.max(SHIFT_SCALE, template.shift))));
    }

    private boolean isOver() {
        return at >= input.length();
    }

    private void scan() {
        for (var node : template.nodes) {
            if (isOver()) {
                return;
            }
            if (node.field() == null) {
                at += Character.charCount(input.codePointAt(at));
                continue;
            }
            switch (node.field()) {
                case NINE, ZERO -> {
                    digit(true);
                    at++;
                }
                case POINT, LOCAL_POINT -> {
                    digit(false);
                    at++;
                }
                case COMMA, GROUP -> {
                    if (!template.isFilled && input.charAt(at) == ',') {
                        at++;
                    }
                }
                case CURRENCY -> skip(1);
                case ORDINAL -> skip(2);
                case MINUS -> sign('-', '-');
                case PLUS -> sign('+', '+');
                case PLUS_MINUS -> sign('-', '+');
                case BLANK, CODE, EXPONENT, FILLED, BRACKETS, ROMAN, SPELLED, SIGN, SHIFT -> {}
            }
        }
    }

    private void sign(char one, char other) {
        char c = input.charAt(at);
        if (c == one || c == other) {
            sign = c;
            at++;
        } else {
            skip(1);
        }
    }

    /// Skips up to `count` characters, stopping at any character that can be part of a number.
    private void skip(int count) {
        for (int i = 0; i < count && !isOver(); i++) {
            if (NUMBER_CHARACTERS.indexOf(input.charAt(at)) >= 0) {
                return;
            }
            at += Character.charCount(input.codePointAt(at));
        }
    }

    /// Reads one character of the number, and leaves `at` on the last character read.
    private void digit(boolean isDigitField) {
        if (input.charAt(at) == ' ') {
            at++;
        }
        if (isOver()) {
            return;
        }
        if (sign == ' ' && isDigitField && before + after == 0) {
            leadingSign();
        }
        if (isOver()) {
            return;
        }
        boolean isRead = false;
        if (Ascii.isDigitAt(input, at)) {
            if (hasPoint && after == template.after) {
                return;
            }
            number.append(input.charAt(at));
            after += hasPoint ? 1 : 0;
            before += hasPoint ? 0 : 1;
            isRead = true;
        } else if (template.hasPoint && !hasPoint && input.charAt(at) == '.') {
            number.append('.');
            hasPoint = true;
            isRead = true;
        }
        if (sign == ' ' && before + after > 0) {
            trailingSign(isRead);
        }
    }

    private void leadingSign() {
        char c = input.charAt(at);
        boolean isLocal = template.sign == SignPlace.BEFORE;
        if (c == '-' || (!isLocal && template.hasBrackets && c == '<')) {
            sign = '-';
            at++;
        } else if (c == '+') {
            sign = '+';
            at++;
        }
    }

    private void trailingSign(boolean isRead) {
        boolean hasSign = template.sign != SignPlace.NONE;
        if (hasSign && isRead && at + 1 < input.length() && !Ascii.isDigitAt(input, at + 1)) {
            char next = input.charAt(at + 1);
            if (next == '-' || next == '+') {
                sign = next;
                at++;
            }
        } else if (!isRead && !hasSign && (template.hasPlus || template.hasMinus)) {
            char c = input.charAt(at);
            if (c == '-' || c == '+') {
                sign = c;
            }
        }
    }
}
