package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.SubstringSearch;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.ValueLimit;

/// Functions of text: lengths, substrings and repetition.
public final class TextFunctions {

    private TextFunctions() {}

    public static void register(Builtins builtins) {
        registerLengths(builtins);
        registerParts(builtins);
        builtins.two("textcat", (_, a, b) -> concat(text(a), text(b)))
                .two("text_larger", (_, a, b) -> Texts.compare(text(a), text(b)) > 0 ? a : b)
                .two("text_smaller", (_, a, b) -> Texts.compare(text(a), text(b)) < 0 ? a : b)
                .two("bpchar_larger", (_, a, b) -> comparePadded(text(a), text(b)) >= 0 ? a : b)
                .two("bpchar_smaller", (_, a, b) -> comparePadded(text(a), text(b)) <= 0 ? a : b)
                .two("text_starts_with", (_, a, b) -> text(a).startsWith(text(b)))
                .two("textpos", (_, a, b) -> position(text(a), text(b)))
                .many("replace_text", (_, a) -> replace(text(a[0]), text(a[1]), text(a[2])))
                .many("translate", (_, a) -> translate(text(a[0]), text(a[1]), text(a[2])))
                .one("text_reverse", (_, a) -> new StringBuilder(text(a)).reverse().toString())
                .two("repeat", (_, a, b) -> repeat(text(a), int4(b)))
                .one("ascii", (_, a) -> text(a).isEmpty() ? 0 : text(a).codePointAt(0))
                .one("chr", (_, a) -> character(int4(a)))
                .one("to_bin32", (_, a) -> Integer.toBinaryString(int4(a)))
                .one("to_bin64", (_, a) -> Long.toBinaryString(int8(a)))
                .one("to_oct32", (_, a) -> Integer.toOctalString(int4(a)))
                .one("to_oct64", (_, a) -> Long.toOctalString(int8(a)))
                .one("to_hex32", (_, a) -> Integer.toHexString(int4(a)))
                .one("to_hex64", (_, a) -> Long.toHexString(int8(a)));
    }

    private static String concat(String a, String b) {
        ValueLimit.checkExact((long) a.length() + b.length(), a, b);
        return a.concat(b);
    }

    private static int comparePadded(String a, String b) {
        return Texts.compare(Texts.trimBlanks(a), Texts.trimBlanks(b));
    }

    private static void registerLengths(Builtins builtins) {
        builtins.one("textlen", (_, a) -> Texts.length(text(a)))
                .one("bpcharlen", (_, a) -> Texts.length(Texts.trimBlanks(text(a))))
                .one("textoctetlen", (_, a) -> Texts.byteLength(text(a)))
                .one("bpcharoctetlen", (_, a) -> Texts.byteLength(text(a)))
                .one("#1811", (_, a) -> 8 * Texts.byteLength(text(a)));
    }

    private static void registerParts(Builtins builtins) {
        builtins.many("text_substr", (_, a) -> substring(text(a[0]), int4(a[1]), int4(a[2])))
                .two("text_substr_no_len", (_, a, b) -> substring(text(a), int4(b)))
                .many(
                        "textoverlay",
                        (_, a) -> overlay(text(a[0]), text(a[1]), int4(a[2]), int4(a[3])))
                .many(
                        "textoverlay_no_len",
                        (_, a) ->
                                overlay(
                                        text(a[0]),
                                        text(a[1]),
                                        int4(a[2]),
                                        Texts.length(text(a[1]))))
                .two("text_left", (_, a, b) -> left(text(a), int4(b)))
                .two("text_right", (_, a, b) -> right(text(a), int4(b)))
                .many("split_part", (_, a) -> splitPart(text(a[0]), text(a[1]), int4(a[2])));
    }

    /// Returns a substring, with `start` and `end` counted in code points.
    static String slice(String text, int start, int end) {
        // The JDK counts a Latin-1 string without reading it, but finds offsets one by one.
        int checked = Math.min(text.length(), end + 1);
        if (text.codePointCount(0, checked) == checked) {
            return text.substring(start, end);
        }
        int from = text.offsetByCodePoints(0, start);
        return text.substring(from, text.offsetByCodePoints(from, end - start));
    }

    private static String substring(String text, int from, int count) {
        var slice = SubstringRange.of(from, count, lengthUpTo(text, (long) from + count));
        return slice(text, slice.start(), slice.end());
    }

    private static String substring(String text, int from) {
        var slice = SubstringRange.of(from, Texts.length(text));
        return slice(text, slice.start(), slice.end());
    }

    /// Counts the characters of a text, but may stop once it has found `enough`.
    private static int lengthUpTo(String text, long enough) {
        return text.codePointCount(0, Math.clamp(2 * enough, 0, text.length()));
    }

    private static String overlay(String text, String by, int from, int count) {
        int length = Texts.length(text);
        var slice = SubstringRange.ofOverlay(from, count, length);
        return slice(text, 0, slice.start()) + by + slice(text, slice.end(), length);
    }

    /// Returns the first `count` characters, or all but the last `-count` if `count` is negative.
    private static String left(String text, int count) {
        int length = count < 0 ? Texts.length(text) : lengthUpTo(text, count);
        return slice(text, 0, count < 0 ? Math.max(length + count, 0) : Math.min(count, length));
    }

    private static String right(String text, int count) {
        int length = Texts.length(text);
        // As in PostgreSQL, the lowest integer overflows here and gives the whole text.
        long start = count < 0 ? -count : (long) length - count;
        return slice(text, Math.clamp(start, 0, length), length);
    }

    /// Returns the position of `part` in characters, counted from 1, or 0 if it is not found.
    private static int position(String text, String part) {
        int at = SubstringSearch.indexOf(text, part, 0);
        return at < 0 ? 0 : text.codePointCount(0, at) + 1;
    }

    private static String replace(String text, String from, String to) {
        int count = from.isEmpty() ? 0 : count(text, from);
        if (count == 0) {
            return text;
        }
        long length = text.length() + count * (long) (to.length() - from.length());
        ValueLimit.checkExact(length, text, to);
        var result = new StringBuilder((int) length);
        int start = 0;
        for (int i = 0; i < count; i++) {
            int end = SubstringSearch.indexOf(text, from, start);
            result.append(text, start, end).append(to);
            start = end + from.length();
        }
        return result.append(text, start, text.length()).toString();
    }

    /// Counts the occurrences of a part that is not empty, from the left and without overlaps.
    private static int count(String text, String part) {
        int count = 0;
        for (int at = SubstringSearch.indexOf(text, part, 0); at >= 0; count++) {
            at = SubstringSearch.indexOf(text, part, at + part.length());
        }
        return count;
    }

    /// Replaces each character of `from` with the one at the same index in `to`, or removes it if
    /// `to` is shorter.
    private static String translate(String text, String from, String to) {
        var result = new StringBuilder(text.length());
        ValueLimit.check((long) from.length() + to.length());
        int[] source = from.codePoints().toArray();
        int[] target = to.codePoints().toArray();
        for (int i = 0; i < text.length(); ) {
            Interrupts.check();
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            int at = 0;
            while (at < source.length && source[at] != c) {
                at++;
            }
            if (at == source.length) {
                result.appendCodePoint(c);
            } else if (at < target.length) {
                result.appendCodePoint(target[at]);
            }
        }
        return result.toString();
    }

    private static String repeat(String text, int times) {
        if (times <= 0) {
            return "";
        }
        TextErrors.checkLength((long) Texts.byteLength(text) * times);
        ValueLimit.checkExact((long) text.length() * times, text);
        return text.repeat(times);
    }

    private static String character(int code) {
        if (code <= 0) {
            throw code == 0
                    ? SqlErrors.limitExceeded("null character not permitted")
                    : SqlErrors.invalidParameter("character number must be positive");
        }
        if (code > Character.MAX_CODE_POINT) {
            throw SqlErrors.limitExceeded("requested character too large for encoding: " + code);
        }
        if (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE) {
            throw SqlErrors.limitExceeded("requested character not valid for encoding: " + code);
        }
        return Character.toString(code);
    }

    /// Returns field `number`, counted from 1. A negative number counts from the end.
    private static String splitPart(String text, String delimiter, int number) {
        if (number == 0) {
            throw SqlErrors.invalidParameter("field position must not be zero");
        }
        if (text.isEmpty() || delimiter.isEmpty()) {
            return number == 1 || number == -1 ? text : "";
        }
        return number > 0
                ? fieldFromStart(text, delimiter, number)
                : fieldFromEnd(text, delimiter, number);
    }

    private static String fieldFromStart(String text, String delimiter, int number) {
        int start = 0;
        for (int i = 1; ; i++) {
            int end = SubstringSearch.indexOf(text, delimiter, start);
            if (i == number) {
                return end < 0 ? text.substring(start) : text.substring(start, end);
            }
            if (end < 0) {
                return "";
            }
            start = end + delimiter.length();
        }
    }

    /// Delimiters are found from the left, which matters when they overlap.
    private static String fieldFromEnd(String text, String delimiter, int number) {
        int fields = count(text, delimiter) + 1;
        int fromStart = fields + number + 1;
        return fromStart < 1 ? "" : fieldFromStart(text, delimiter, fromStart);
    }
}
