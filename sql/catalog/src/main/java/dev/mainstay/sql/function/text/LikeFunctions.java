package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Bytes;
import java.nio.charset.StandardCharsets;

/// LIKE and ILIKE: `_` matches one character, `%` any number of characters, and `\` escapes the
/// next character.
public final class LikeFunctions {

    private LikeFunctions() {}

    public static void register(Builtins builtins) {
        for (var type : new String[] {"text", "name"}) {
            builtins.two(type + "like", (_, a, b) -> isLike(text(a), text(b)))
                    .two(type + "nlike", (_, a, b) -> !isLike(text(a), text(b)))
                    .two(type + "iclike", (call, a, b) -> isLikeInAnyCase(call, text(a), text(b)))
                    .two(
                            type + "icnlike",
                            (call, a, b) -> !isLikeInAnyCase(call, text(a), text(b)));
        }
        builtins.two("bytealike", (_, a, b) -> isLike(latin(bytes(a)), latin(bytes(b))))
                .two("byteanlike", (_, a, b) -> !isLike(latin(bytes(a)), latin(bytes(b))))
                .two("like_escape", (_, a, b) -> withBackslash(text(a), text(b)))
                .two(
                        "like_escape_bytea",
                        (_, a, b) ->
                                Bytes.wrap(
                                        withBackslash(latin(bytes(a)), latin(bytes(b)))
                                                .getBytes(StandardCharsets.ISO_8859_1)));
    }

    /// Maps each byte to one character, so that bytea can be matched as text.
    private static String latin(Bytes value) {
        return new String(value.bytes(), StandardCharsets.ISO_8859_1);
    }

    private static boolean isLikeInAnyCase(CallSite call, String text, String pattern) {
        return isLike(
                CaseFunctions.lower(text, call.isAscii()),
                CaseFunctions.lower(pattern, call.isAscii()));
    }

    /// Matches a pattern. It backtracks only to the last `%`, which can absorb whatever an earlier
    /// one could.
    public static boolean isLike(String text, String pattern) {
        int t = 0;
        int p = 0;
        int retryText = -1;
        int retryPattern = -1;
        while (t < text.length()) {
            char wanted = p < pattern.length() ? pattern.charAt(p) : '\0';
            if (wanted == '%' && p < pattern.length()) {
                retryPattern = ++p;
                retryText = t;
                continue;
            }
            if (p < pattern.length()) {
                if (wanted == '_') {
                    p++;
                    t += Character.charCount(text.codePointAt(t));
                    continue;
                }
                int escape = wanted == '\\' ? 1 : 0;
                checkEscape(p + escape, pattern);
                if (pattern.charAt(p + escape) == text.charAt(t)) {
                    p += 1 + escape;
                    t++;
                    continue;
                }
            }
            if (retryPattern < 0) {
                return false;
            }
            retryText = retry(text, retryText, pattern, retryPattern);
            if (retryText < 0) {
                return false;
            }
            t = retryText;
            p = retryPattern;
        }
        while (p < pattern.length() && pattern.charAt(p) == '%') {
            p++;
        }
        return p == pattern.length();
    }

    /// Returns the next index at which the pattern after the last `%` could match, or -1.
    private static int retry(String text, int last, String pattern, int p) {
        Interrupts.check();
        char wanted = p < pattern.length() ? pattern.charAt(p) : '_';
        return wanted == '_' || wanted == '%' || wanted == '\\'
                ? last + Character.charCount(text.codePointAt(last))
                : text.indexOf(wanted, last + 1);
    }

    private static void checkEscape(int at, String pattern) {
        if (at == pattern.length()) {
            throw new SqlException(
                    SqlState.INVALID_ESCAPE_SEQUENCE,
                    "LIKE pattern must not end with escape character");
        }
    }

    /// Rewrites a pattern to use `\` as its escape character. An empty `escape` means that the
    /// pattern has no escape character.
    private static String withBackslash(String pattern, String escape) {
        if (escape.equals("\\")) {
            return pattern;
        }
        if (escape.isEmpty()) {
            return pattern.replace("\\", "\\\\");
        }
        if (escape.codePointCount(0, escape.length()) != 1) {
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
                    .withHint("Escape string must be empty or one character.");
        }
        var result = new StringBuilder(pattern.length());
        boolean isEscaped = false;
        for (int i = 0; i < pattern.length(); ) {
            int c = pattern.codePointAt(i);
            i += Character.charCount(c);
            if (c == escape.codePointAt(0) && !isEscaped) {
                result.append('\\');
                isEscaped = true;
            } else {
                if (c == '\\' && !isEscaped) {
                    result.append('\\');
                }
                result.appendCodePoint(c);
                isEscaped = false;
            }
        }
        return result.toString();
    }
}
