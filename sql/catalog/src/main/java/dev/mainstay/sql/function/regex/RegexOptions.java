package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.Copyable;

/// The options of a pattern, set by the letters of a flags argument or of `(?…)`.
///
/// @param dialect `a` advanced, `e` extended, `b` basic, `q` literal text
/// @param isExpanded true if white space and comments are ignored
/// @param isDotLimited true if `.` and `[^…]` do not match a newline
/// @param hasLines true if `^` and `$` also match at newlines
/// @param isAscii true if only the characters of ASCII have a case and a class
@Copyable
record RegexOptions(
        char dialect,
        boolean isAnyCase,
        boolean isExpanded,
        boolean isDotLimited,
        boolean hasLines,
        boolean isGlobal,
        boolean isAscii)
        implements RegexOptionsBuilder.With {

    static final RegexOptions DEFAULT =
            new RegexOptions('a', false, false, false, false, false, false);

    static RegexOptions of(String flags) {
        var options = DEFAULT;
        for (int i = 0; i < flags.length(); i++) {
            char c = flags.charAt(i);
            if (c == 'g') {
                options = options.withGlobal(true);
            } else if ("becimnpqstwx".indexOf(c) < 0) {
                throw invalid(Character.toString(flags.codePointAt(i)));
            } else {
                options = options.with(c);
            }
        }
        return options;
    }

    static SqlException invalid(String flag) {
        return SqlErrors.invalidParameter("invalid regular expression option: \"" + flag + "\"");
    }

    RegexOptions asAdvanced() {
        return withDialect('a');
    }

    RegexOptions with(char flag) {
        return switch (flag) {
            case 'b', 'e', 'q' -> withDialect(flag);
            case 'c', 'i' -> withIsAnyCase(flag == 'i');
            case 't', 'x' -> withIsExpanded(flag == 'x');
            case 'm', 'n' -> withLines(true, true);
            case 'p' -> withLines(true, false);
            case 's' -> withLines(false, false);
            case 'w' -> withLines(false, true);
            default -> throw new IllegalArgumentException("no option " + flag);
        };
    }

    private RegexOptions withLines(boolean limitsDot, boolean anchors) {
        return new RegexOptions(
                dialect, isAnyCase, isExpanded, limitsDot, anchors, isGlobal, isAscii);
    }

    RegexOptions withAscii(boolean ascii) {
        return ascii == isAscii ? this : withIsAscii(ascii);
    }

    RegexOptions withGlobal(boolean global) {
        return withIsGlobal(global);
    }
}
