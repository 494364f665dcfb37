package dev.mainstay.sql.function.regex;

import org.jspecify.annotations.Nullable;

/// Parses a bracket expression `[…]`, starting after the opening bracket.
final class BracketParser {

    private static final CharSet NONE = CharSet.of(_ -> false);

    private final String pattern;
    private final RegexOptions options;
    private int at;
    private CharSet set = NONE;

    BracketParser(String pattern, int start, RegexOptions options) {
        this.pattern = pattern;
        this.at = start;
        this.options = options;
    }

    int end() {
        return at;
    }

    CharSet parse() {
        boolean isNegative = skip("^");
        // A closing bracket in the first position is a literal.
        boolean isFirst = true;
        while (isFirst || !sees("]")) {
            if (at >= pattern.length()) {
                throw RegexErrors.brackets();
            }
            readItem(isFirst);
            isFirst = false;
        }
        at++;
        var found = options.isAnyCase() ? set.inAnyCase(options.isAscii()) : set;
        if (!isNegative) {
            return found;
        }
        return options.isDotLimited() ? found.not().without('\n') : found.not();
    }

    private boolean sees(String text) {
        return pattern.startsWith(text, at);
    }

    private boolean skip(String text) {
        boolean isThere = sees(text);
        at += isThere ? text.length() : 0;
        return isThere;
    }

    private void readItem(boolean isFirst) {
        var named = namedSet();
        if (named != null) {
            set = set.or(named);
            if (sees("-") && !pattern.startsWith("-]", at)) {
                throw RegexErrors.range();
            }
            return;
        }
        if (sees("-") && !isFirst && !pattern.startsWith("-]", at)) {
            throw RegexErrors.range();
        }
        int from = character();
        if (!sees("-") || pattern.startsWith("-]", at)) {
            set = set.or(CharSet.of(from));
            return;
        }
        at++;
        if (at >= pattern.length()) {
            throw RegexErrors.brackets();
        }
        if (sees("[:") || sees("[=")) {
            throw RegexErrors.range();
        }
        int to = character();
        if (to < from) {
            throw RegexErrors.range();
        }
        set = set.or(CharSet.of(c -> c >= from && c <= to));
    }

    /// Reads a character class, an equivalence class or an escape such as `\d`. Returns null if
    /// none follows.
    private @Nullable CharSet namedSet() {
        if (skip("[:")) {
            var name = name(":]");
            boolean isCase = name.equals("upper") || name.equals("lower");
            var found =
                    CharClass.named(
                            isCase && options.isAnyCase() ? "alpha" : name, options.isAscii());
            if (found == null) {
                throw RegexErrors.characterClass();
            }
            return found;
        }
        if (skip("[=")) {
            return CharSet.of(element(name("=]")));
        }
        if (options.dialect() == 'a' && sees("\\") && at + 1 < pattern.length()) {
            var found = RegexEscapes.set(pattern.charAt(at + 1), options.isAscii());
            at += found == null ? 0 : 2;
            return found;
        }
        return null;
    }

    private String name(String end) {
        int close = pattern.indexOf(end, at);
        if (close < 0) {
            throw RegexErrors.brackets();
        }
        var name = pattern.substring(at, close);
        at = close + 2;
        return name;
    }

    private static int element(String name) {
        if (name.isEmpty() || name.codePointCount(0, name.length()) != 1) {
            throw RegexErrors.collation();
        }
        return name.codePointAt(0);
    }

    private int character() {
        if (skip("[.")) {
            return element(name(".]"));
        }
        if (options.dialect() == 'a' && skip("\\")) {
            return escaped();
        }
        int c = pattern.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }

    private int escaped() {
        if (at >= pattern.length()) {
            throw RegexErrors.escape();
        }
        int c = pattern.codePointAt(at);
        if (c >= 0x80 || !Character.isLetterOrDigit(c)) {
            at += Character.charCount(c);
            return c;
        }
        var escapes = new RegexEscapes(pattern, at);
        int found = escapes.character();
        at = escapes.end();
        return found;
    }
}
