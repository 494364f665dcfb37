package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.CheckedList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A comma-separated list of identifiers, as in `search_path`. Unquoted names are folded to lower
/// case.
public final class NameList {

    private NameList() {}

    /// Returns the names, or null if the list's syntax is invalid.
    public static @Nullable List<String> parse(String text) {
        return parse(text, ',');
    }

    /// Like [#parse(String)], with another character between the names.
    public static @Nullable List<String> parse(String text, char separator) {
        var names = new CheckedList<String>();
        int i = skipBlanks(text, 0);
        if (i == text.length()) {
            return names;
        }
        while (true) {
            int end;
            if (text.charAt(i) == '"') {
                var name = new StringBuilder();
                end = quoted(text, i + 1, name);
                if (end < 0) {
                    return null;
                }
                names.add(name.toString());
            } else {
                end = i;
                while (end < text.length()
                        && text.charAt(end) != separator
                        && !isBlank(text, end)) {
                    end++;
                }
                if (end == i) {
                    return null;
                }
                names.add(text.substring(i, end).toLowerCase(Locale.ROOT));
            }
            i = skipBlanks(text, end);
            if (i == text.length()) {
                return names;
            }
            if (text.charAt(i) != separator) {
                return null;
            }
            i = skipBlanks(text, i + 1);
            if (i == text.length()) {
                return null;
            }
        }
    }

    private static int quoted(String text, int from, StringBuilder name) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '"') {
                name.append(c);
            } else if (i + 1 < text.length() && text.charAt(i + 1) == '"') {
                name.append('"');
                i++;
            } else {
                return i + 1;
            }
        }
        return -1;
    }

    private static int skipBlanks(String text, int from) {
        int i = from;
        while (i < text.length() && isBlank(text, i)) {
            i++;
        }
        return i;
    }

    private static boolean isBlank(String text, int i) {
        return Character.isWhitespace(text.charAt(i));
    }

    /// Quotes a name for use in a list, if it needs quotes.
    static String quote(String name) {
        boolean isPlain = !name.isEmpty() && !Character.isDigit(name.charAt(0));
        for (int i = 0; i < name.length() && isPlain; i++) {
            char c = name.charAt(i);
            isPlain = (c >= 'a' && c <= 'z') || c == '_' || (c >= '0' && c <= '9');
        }
        return isPlain ? name : '"' + name.replace("\"", "\"\"") + '"';
    }
}
