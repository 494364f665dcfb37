package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Texts;
import java.util.Arrays;

/// Functions that pad and trim text.
public final class PaddingFunctions {

    private PaddingFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("lpad", (_, a) -> pad(text(a[0]), int4(a[1]), text(a[2]), true))
                .many("rpad", (_, a) -> pad(text(a[0]), int4(a[1]), text(a[2]), false))
                .two("#879", (_, a, b) -> pad(text(a), int4(b), " ", true))
                .two("#880", (_, a, b) -> pad(text(a), int4(b), " ", false))
                .two("btrim", (_, a, b) -> trim(text(a), text(b), true, true))
                .two("ltrim", (_, a, b) -> trim(text(a), text(b), true, false))
                .two("rtrim", (_, a, b) -> trim(text(a), text(b), false, true))
                .one("btrim1", (_, a) -> trim(text(a), " ", true, true))
                .one("ltrim1", (_, a) -> trim(text(a), " ", true, false))
                .one("rtrim1", (_, a) -> Texts.trimBlanks(text(a)))
                .two("byteatrim", (_, a, b) -> trim(bytes(a), bytes(b), true, true))
                .two("bytealtrim", (_, a, b) -> trim(bytes(a), bytes(b), true, false))
                .two("byteartrim", (_, a, b) -> trim(bytes(a), bytes(b), false, true));
    }

    private static String pad(String text, int wanted, String fill, boolean isLeft) {
        int length = Texts.length(text);
        int missing = Math.max(wanted, 0) - length;
        if (missing <= 0) {
            return TextFunctions.slice(text, 0, Math.max(wanted, 0));
        }
        TextErrors.checkSize(4L * wanted);
        if (fill.isEmpty()) {
            return text;
        }
        int fillLength = Texts.length(fill);
        var padding =
                fill.repeat(missing / fillLength)
                        + TextFunctions.slice(fill, 0, missing % fillLength);
        return isLeft ? padding + text : text + padding;
    }

    private static String trim(String text, String set, boolean isLeft, boolean isRight) {
        int start = 0;
        int end = text.length();
        while (isLeft && start < end) {
            Interrupts.check();
            int c = text.codePointAt(start);
            if (set.indexOf(c) < 0) {
                break;
            }
            start += Character.charCount(c);
        }
        while (isRight && start < end) {
            Interrupts.check();
            int c = text.codePointBefore(end);
            if (set.indexOf(c) < 0) {
                break;
            }
            end -= Character.charCount(c);
        }
        return text.substring(start, end);
    }

    private static Bytes trim(Bytes value, Bytes set, boolean isLeft, boolean isRight) {
        byte[] bytes = value.bytes();
        int start = 0;
        int end = bytes.length;
        while (isLeft && start < end && contains(set, bytes[start])) {
            start++;
        }
        while (isRight && start < end && contains(set, bytes[end - 1])) {
            end--;
        }
        return start == 0 && end == bytes.length
                ? value
                : Bytes.wrap(Arrays.copyOfRange(bytes, start, end));
    }

    private static boolean contains(Bytes set, byte wanted) {
        Interrupts.check();
        for (byte b : set.bytes()) {
            if (b == wanted) {
                return true;
            }
        }
        return false;
    }
}
