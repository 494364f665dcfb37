package dev.mainstay.server.config;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rewrites the text of a `node.conf` as plain HOCON with the same line numbers.
///
/// The file is HOCON, and may also use the spellings of `postgresql.conf`. HOCON would refuse or
/// misread a value in single quotes, and an unquoted value with `//`, `:` or the like. Such a value
/// becomes a HOCON string that holds the value as written, between two [WrittenValue#MARK]s. Its
/// meaning is decided later, when the setting's type is known.
final class ConfigSyntax {

    private static final Pattern BLANKS = Pattern.compile("[\\h\\f\\x{FEFF}]+");
    private static final Pattern COMMENT = Pattern.compile("(#|//)[^\\n]*");
    private static final Pattern STRING_OR_SUBSTITUTION =
            Pattern.compile("(?s)\"\"\".*?\"{3,}|\"(?:[^\"\\\\\\n]|\\\\.)*+\"|\\$\\{[^}\\n]*}");
    private static final Pattern INCLUDE =
            Pattern.compile("(?i)include(_if_exists)?\\h*=?\\h*(" + WrittenValue.QUOTED + ")");

    /// A name that its value follows without `=`, as PostgreSQL allows.
    private static final Pattern NAME_BEFORE_VALUE =
            Pattern.compile("(?i)(?!include\\b)[\\w.]++(?=\\h++(?![=:{#\\n]|\\+=|//)\\S)");

    private static final Pattern NAME = Pattern.compile("[\\w.(-]+");
    private static final Pattern QUOTED =
            Pattern.compile(WrittenValue.QUOTED + "(?=\\h*+(?:[\\n,}\\]#]|//|\\z))");

    /// Unquoted text up to a comment or to HOCON's punctuation, without blanks at its end.
    private static final Pattern UNQUOTED =
            Pattern.compile("(?:\\h*+(?:[^\\h\\n\"#,{}\\[\\]$/]|/(?!/)))*+");

    /// The rest of an unquoted value from a `//` or `#` that has no blank on either side. It ends
    /// where its block or the next setting evidently begins, and otherwise with the line.
    private static final Pattern AFTER_COMMENT_SIGN =
            Pattern.compile(
                    "(?://|#)(?=\\S)(?:[^\\s,{}]*+(?=\\h*+(?:}|,\\h*(?:[\\w.]+\\h*[=:{]|\\n)))"
                            + "|[^\\n]*?(?=\\h+(?:#|//)|\\h*(?:\\n|\\z)))");

    /// An absolute path that begins with two slashes, and so looks like a comment.
    private static final Pattern DOUBLED_ROOT = Pattern.compile("//[^\\s/]+/");

    /// Text that HOCON refuses or misreads, unless it looks like a second setting: a value that
    /// runs into a setting is a mistake, which HOCON reports.
    private static final Pattern NOT_HOCON =
            Pattern.compile(
                    "(?![\\w.]*=|.*\\h.*=|.*:\\h)(?:"
                            + WrittenValue.ANY_QUOTE
                            + "|.*[:@=+?!*&^]).*");

    /// The end of a line after `=`, if no value follows on a later line either.
    private static final Pattern NO_VALUE =
            Pattern.compile("(?:\\h*+(?:(?:#|//\\h)[^\\n]*+)?\\n)++\\h*+(?:[\\w.]+\\h*[={]|}|\\z)");

    private enum Position {
        NAME,
        VALUE_START,
        IN_VALUE
    }

    private final String text;
    private final StringBuilder hocon = new StringBuilder();
    private final Deque<Character> brackets = new ArrayDeque<>();
    private Position position = Position.NAME;
    private int at;

    private ConfigSyntax(String text) {
        this.text = text;
    }

    static String toHocon(String text) {
        var syntax = new ConfigSyntax(text + "\n");
        while (syntax.at < syntax.text.length()) {
            syntax.next();
        }
        return syntax.hocon.toString();
    }

    private void next() {
        if (copy(BLANKS) || (position == Position.NAME ? name() : value()) || copy(COMMENT)) {
            return;
        }
        if (copy(STRING_OR_SUBSTITUTION)) {
            position = position == Position.NAME ? position : Position.IN_VALUE;
            return;
        }
        char sign = text.charAt(at++);
        hocon.append(sign);
        if (sign == '=' && matcher(NO_VALUE, at).lookingAt()) {
            // HOCON would take the next line for the value. No setting accepts an empty one.
            hocon.append("\"\"");
            position = Position.IN_VALUE;
            return;
        }
        if (sign == '{' || sign == '[') {
            brackets.push(sign);
        } else if (sign == '}' || sign == ']') {
            brackets.poll();
        }
        var nextItem = isInList() ? Position.VALUE_START : Position.NAME;
        position =
                switch (sign) {
                    case '{', '[', ',' -> nextItem;
                    case '}', ']' -> Position.IN_VALUE;
                    case '=', ':' -> Position.VALUE_START;
                    case '\n' -> position == Position.IN_VALUE ? nextItem : position;
                    default -> position;
                };
    }

    private boolean name() {
        var include = matcher(INCLUDE, at);
        if (include.lookingAt()) {
            // The mark tells ConfigFile that the name is complete.
            var file =
                    ConfigUtil.quoteString(
                            WrittenValue.MARK + WrittenValue.unescape(include.group(2)));
            hocon.append("include ")
                    .append(include.group(1) == null ? "required(" + file + ")" : file);
            at = include.end();
            return true;
        }
        int start = at;
        boolean lacksEquals = end(NAME_BEFORE_VALUE, at) > at;
        at = end(NAME, at);
        hocon.append(text.substring(start, at).toLowerCase(Locale.ROOT));
        if (lacksEquals) {
            hocon.append('=');
            position = Position.VALUE_START;
        }
        return at > start;
    }

    private boolean value() {
        int end = position == Position.VALUE_START ? end(QUOTED, at) : at;
        boolean isMarked = end > at;
        if (!isMarked) {
            end = end(UNQUOTED, at);
            int plainEnd = end;
            if (!isInList() && (end > at || continuesPath())) {
                end = end(AFTER_COMMENT_SIGN, end);
            }
            isMarked = end > plainEnd || NOT_HOCON.matcher(text.substring(at, end)).matches();
        }
        if (end == at) {
            return false;
        }
        var written = text.substring(at, end);
        hocon.append(
                isMarked
                        ? ConfigUtil.quoteString(WrittenValue.MARK + written + WrittenValue.MARK)
                        : written);
        at = end;
        position = Position.IN_VALUE;
        return true;
    }

    /// Returns whether a `//` here belongs to a path, as in `//srv/data` and `${BASE}//data`.
    private boolean continuesPath() {
        return position == Position.VALUE_START
                ? end(DOUBLED_ROOT, at) > at
                : text.startsWith("}//", at - 1)
                        && text.lastIndexOf("${", at) > text.lastIndexOf('}', at - 2);
    }

    private boolean isInList() {
        return !brackets.isEmpty() && brackets.peek() == '[';
    }

    private boolean copy(Pattern token) {
        int start = at;
        at = end(token, at);
        hocon.append(text, start, at);
        return at > start;
    }

    /// Returns the end of the token that begins at `start`, or `start` if there is none.
    private int end(Pattern token, int start) {
        var matcher = matcher(token, start);
        return matcher.lookingAt() ? matcher.end() : start;
    }

    private Matcher matcher(Pattern token, int start) {
        return token.matcher(text).region(start, text.length());
    }
}
