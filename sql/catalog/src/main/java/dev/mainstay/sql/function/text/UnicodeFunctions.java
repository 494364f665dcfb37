package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.Normalizer2;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.CheckedChars;
import java.util.HexFormat;
import java.util.Locale;

/// Unicode escapes and normal forms.
public final class UnicodeFunctions {

    private UnicodeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("unicode_version", (_, _) -> version())
                .many("icu_unicode_version", (_, _) -> version())
                .one(
                        "unicode_assigned",
                        (_, a) -> text(a).codePoints().allMatch(UCharacter::isDefined))
                .one("unistr", (_, a) -> new Escapes(text(a)).decode())
                .two("unicode_normalize_func", (_, a, b) -> normalize(text(a), form(text(b))))
                .two(
                        "unicode_is_normalized",
                        (_, a, b) -> form(text(b)).isNormalized(CheckedChars.of(text(a))));
    }

    private static String version() {
        var version = UCharacter.getUnicodeVersion();
        return version.getMajor() + "." + version.getMinor();
    }

    private static String normalize(String text, Normalizer2 form) {
        return form.normalize(CheckedChars.of(text));
    }

    /// Returns a normalizer of ICU. Ordering a run of combining marks takes quadratic time, and the
    /// JDK's normalizer cannot be interrupted.
    private static Normalizer2 form(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "NFC" -> Normalizer2.getNFCInstance();
            case "NFD" -> Normalizer2.getNFDInstance();
            case "NFKC" -> Normalizer2.getNFKCInstance();
            case "NFKD" -> Normalizer2.getNFKDInstance();
            default -> throw SqlErrors.invalidParameter("invalid normalization form: " + name);
        };
    }

    /// Decodes the escapes of `unistr`. A backslash is followed by four hex digits, by `+` and six,
    /// by `u` and four, or by `U` and eight. Two backslashes stand for one.
    private static final class Escapes {

        private final String text;
        private final StringBuilder result = new StringBuilder();
        private int at;

        /// A high surrogate that still awaits its low surrogate, or 0.
        private int high;

        Escapes(String text) {
            this.text = text;
        }

        String decode() {
            while (at < text.length()) {
                char c = text.charAt(at);
                if (c == '\\' && !text.startsWith("\\\\", at)) {
                    append(escape());
                } else {
                    at += c == '\\' ? 2 : 1;
                    checkPair(high == 0);
                    result.append(c);
                }
            }
            checkPair(high == 0);
            return result.toString();
        }

        private int escape() {
            if (text.startsWith("u", at + 1)) {
                return hex(2, 4);
            }
            if (text.startsWith("U", at + 1)) {
                return hex(2, 8);
            }
            return text.startsWith("+", at + 1) ? hex(2, 6) : hex(1, 4);
        }

        private int hex(int skip, int digits) {
            int start = at + skip;
            int end = start + digits;
            for (int i = start; i < end; i++) {
                if (i >= text.length() || !HexFormat.isHexDigit(text.charAt(i))) {
                    throw SqlErrors.syntax("invalid Unicode escape")
                            .withHint(
                                    "Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or"
                                            + " \\UXXXXXXXX.");
                }
            }
            at = end;
            return (int) HexFormat.fromHexDigitsToLong(text, start, end);
        }

        private void append(int code) {
            if (code <= 0 || code > Character.MAX_CODE_POINT) {
                throw SqlErrors.invalidParameter(
                        "invalid Unicode code point: " + "%04X".formatted(code));
            }
            boolean isLow = code >= Character.MIN_LOW_SURROGATE && code <= Character.MAX_SURROGATE;
            checkPair(isLow == (high != 0));
            if (isLow) {
                result.appendCodePoint(Character.toCodePoint((char) high, (char) code));
                high = 0;
            } else if (code >= Character.MIN_SURROGATE && code <= Character.MAX_HIGH_SURROGATE) {
                high = code;
            } else {
                result.appendCodePoint(code);
            }
        }

        private static void checkPair(boolean isRight) {
            if (!isRight) {
                throw SqlErrors.syntax("invalid Unicode surrogate pair");
            }
        }
    }
}
