package dev.mainstay.sql.function.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Implements `format('%1$-10s', …)`. Each call needs a new instance.
public final class FormatFunction {

    private static final String HINT = "For a single \"%\" use \"%%\".";

    private final CallSite call;
    private final String format;

    /// The function's arguments; those for the format string start at index 1.
    private final @Nullable Object[] values;

    private final StringBuilder result = new StringBuilder();
    private int at;
    private int lastArgument;

    private FormatFunction(CallSite call, String format, @Nullable Object[] values) {
        this.call = call;
        this.format = format;
        this.values = values;
    }

    public static void register(Builtins builtins) {
        builtins.many("text_format", (call, a) -> format(call, a))
                .one("text_format_nv", (call, a) -> format(call, new @Nullable Object[] {a}));
    }

    private static @Nullable String format(CallSite call, @Nullable Object[] arguments) {
        var format = (String) arguments[0];
        if (format == null) {
            return null;
        }
        if (!call.isVariadic()) {
            return new FormatFunction(call, format, arguments).run();
        }
        var array = (PgArray) arguments[1];
        int count = array == null ? 0 : array.elements().length;
        @Nullable Object[] values = new @Nullable Object[count + 1];
        if (array != null) {
            System.arraycopy(array.elements(), 0, values, 1, count);
        }
        return new FormatFunction(call, format, values).run();
    }

    private PgType type(int argument) {
        return call.isVariadic()
                ? ((ArrayCodec) call.argumentType(1).codec()).element()
                : call.argumentType(argument);
    }

    private String run() {
        while (at < format.length()) {
            int percent = format.indexOf('%', at);
            if (percent < 0) {
                result.append(format, at, format.length());
                break;
            }
            result.append(format, at, percent);
            at = percent + 1;
            if (peek() == '%') {
                result.append('%');
                at++;
            } else {
                convert();
            }
        }
        return result.toString();
    }

    private char peek() {
        if (at >= format.length()) {
            throw SqlErrors.invalidParameter("unterminated format() type specifier").withHint(HINT);
        }
        return format.charAt(at);
    }

    /// Processes one specifier, `[position$][-][width]type`, where the width may be `*` or
    /// `*position$`.
    private void convert() {
        int argument = -1;
        int width = 0;
        boolean isLeft = false;
        int number = number();
        if (number >= 0 && peek() == '$') {
            argument = checkPosition(number);
            at++;
            number = -1;
        }
        if (number < 0) {
            while (peek() == '-') {
                isLeft = true;
                at++;
            }
            if (peek() == '*') {
                at++;
                width = widthArgument();
            } else {
                width = Math.max(number(), 0);
            }
        } else {
            width = number;
        }
        if (width < 0) {
            isLeft = true;
            width = -width;
        }
        char type = peek();
        at++;
        if (type != 's' && type != 'I' && type != 'L') {
            throw SqlErrors.invalidParameter(
                            "unrecognized format() type specifier \""
                                    + Character.toString(format.codePointAt(at - 1))
                                    + "\"")
                    .withHint(HINT);
        }
        append(text(type, next(argument)), width, isLeft);
    }

    /// Reads a number, or returns -1 if no digit follows.
    private int number() {
        int start = at;
        long value = 0;
        while (Ascii.isDigit(peek())) {
            value = value * 10 + format.charAt(at++) - '0';
            if (value > Integer.MAX_VALUE) {
                throw SqlErrors.numberOutOfRange("number is out of range");
            }
        }
        return at == start ? -1 : (int) value;
    }

    private static int checkPosition(int position) {
        if (position == 0) {
            throw SqlErrors.invalidParameter(
                    "format specifies argument 0, but arguments are numbered from 1");
        }
        return position;
    }

    private int widthArgument() {
        int position = number();
        if (position >= 0) {
            if (peek() != '$') {
                throw SqlErrors.invalidParameter("width argument position must be ended by \"$\"");
            }
            at++;
            checkPosition(position);
        }
        int argument = next(position);
        var value = values[argument];
        if (value == null) {
            return 0;
        }
        int oid = type(argument).oid();
        return oid == Oids.INT4 || oid == Oids.INT2
                ? ((Number) value).intValue()
                : (int) parseWidth(call.format(type(argument), value));
    }

    private static Object parseWidth(String text) {
        return Types.get(Oids.INT4).codec().parse(text, -1, Formats.DEFAULT);
    }

    /// Returns the index of the argument to use. A negative `argument` means the argument after the
    /// last one used.
    private int next(int argument) {
        lastArgument = argument < 0 ? lastArgument + 1 : argument;
        if (lastArgument >= values.length) {
            throw SqlErrors.invalidParameter("too few arguments for format()");
        }
        return lastArgument;
    }

    private String text(char conversion, int argument) {
        var value = values[argument];
        if (value == null) {
            if (conversion == 'I') {
                throw SqlErrors.nullNotAllowed(
                        "null values cannot be formatted as an SQL identifier");
            }
            return conversion == 'L' ? "NULL" : "";
        }
        var text = call.format(type(argument), value);
        return switch (conversion) {
            case 'I' -> QuoteFunctions.identifier(call, text);
            case 'L' -> QuoteFunctions.literal(text);
            default -> text;
        };
    }

    private void append(String text, int width, boolean isLeft) {
        int missing = width - Texts.length(text);
        if (missing <= 0) {
            result.append(text);
            return;
        }
        TextErrors.checkSize(width);
        var padding = " ".repeat(missing);
        result.append(isLeft ? text + padding : padding + text);
    }
}
