package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.type.ValueLimit;

/// `regexp_replace`: `\1` to `\9` in the new text are the groups, `\&` is the match.
final class RegexReplacement {

    private RegexReplacement() {}

    /// Replaces one match or all matches.
    ///
    /// @param start the position at which the search begins, from 0
    /// @param which the number of the match to replace, from 1; 0 for all
    static String replace(String source, Regex regex, String with, int start, int which) {
        var text = new CodePoints(source);
        var matches = regex.in(text);
        var result = new StringBuilder(source.length());
        int copied = 0;
        int count = 0;
        for (int from = start; from <= text.length() && matches.find(from); ) {
            from = matches.end() + (matches.start() == matches.end() ? 1 : 0);
            if (which > 0 && ++count != which) {
                continue;
            }
            ValueLimit.check(result.length());
            result.append(text.slice(copied, matches.start()));
            append(result, with, matches);
            copied = matches.end();
            if (which > 0) {
                break;
            }
        }
        return copied == 0 && result.isEmpty()
                ? source
                : result.append(text.slice(copied, text.length())).toString();
    }

    private static void append(StringBuilder result, String with, Regex.Matches matches) {
        if (with.indexOf('\\') < 0) {
            result.append(with);
            return;
        }
        int[] places = matches.offsets();
        for (int i = 0; i < with.length(); i++) {
            char c = with.charAt(i);
            char next = c == '\\' && i + 1 < with.length() ? with.charAt(i + 1) : 0;
            if (next == '\\') {
                result.append(c);
                i++;
            } else if (next == '&' || (next >= '1' && next <= '9')) {
                int group = next == '&' ? 0 : next - '0';
                var part = 2 * group < places.length ? matches.group(places, group) : null;
                result.append(part == null ? "" : part);
                i++;
            } else {
                result.append(c);
            }
        }
    }
}
