package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.List;
import java.util.Locale;

/// A parsed `synchronous_standby_names`: the members that must have a commit in addition to the
/// majority. The forms are `FIRST n (list)`, `n (list)`, `ANY n (list)`, and a plain list, which
/// means `FIRST 1`.
///
/// @param isAny true if any `count` members will do; otherwise the first `count` that respond are
///   required
/// @param names in order of priority; `*` matches every member
public record StandbyNames(boolean isAny, int count, List<String> names) {

    public static final StandbyNames NONE = new StandbyNames(false, 0, List.of());

    private static final String PARAMETER = "synchronous_standby_names";

    /// Parses the setting. An empty text is [#NONE], and invalid syntax is 22023.
    public static StandbyNames parse(String text) {
        return new Parser(text).parse();
    }

    public boolean isNone() {
        return count == 0;
    }

    /// Returns a member's priority, counted from 1, or 0 if the member is not listed.
    public int priority(String member) {
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equals("*") || names.get(i).equalsIgnoreCase(member)) {
                return i + 1;
            }
        }
        return 0;
    }

    private static final class Parser {

        private final String text;
        private final List<String> words = new CheckedList<>();
        private int at;

        private Parser(String text) {
            this.text = text;
        }

        private StandbyNames parse() {
            readWords();
            if (words.isEmpty()) {
                return NONE;
            }
            var first = words.getFirst().toLowerCase(Locale.ROOT);
            boolean isAny = first.equals("any");
            if (isAny || first.equals("first")) {
                at = 1;
                return counted(isAny);
            }
            if (isNumber(first) && words.size() > 1 && words.get(1).equals("(")) {
                return counted(false);
            }
            var names = list();
            if (at < words.size()) {
                throw error();
            }
            return new StandbyNames(false, 1, names);
        }

        private StandbyNames counted(boolean isAny) {
            var number = word();
            if (!isNumber(number)) {
                throw error();
            }
            at++;
            expect("(");
            var names = list();
            expect(")");
            if (at < words.size()) {
                throw error();
            }
            int count = number.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(number);
            if (count == 0) {
                throw SqlErrors.invalidParameter(
                        "number of synchronous standbys (0) must be greater than zero");
            }
            return new StandbyNames(isAny, count, names);
        }

        private List<String> list() {
            var names = new CheckedList<String>();
            while (true) {
                var word = word();
                if ("(),".contains(word)) {
                    throw error();
                }
                names.add(name(word));
                at++;
                if (at == words.size() || !words.get(at).equals(",")) {
                    return List.copyOf(names);
                }
                at++;
            }
        }

        private static String name(String word) {
            return word.startsWith("\"")
                    ? word.substring(1, word.length() - 1).replace("\"\"", "\"")
                    : word;
        }

        private static boolean isNumber(String word) {
            return !word.isEmpty() && word.chars().allMatch(c -> c >= '0' && c <= '9');
        }

        private String word() {
            if (at >= words.size()) {
                throw error();
            }
            return words.get(at);
        }

        private void expect(String word) {
            if (!word().equals(word)) {
                throw error();
            }
            at++;
        }

        private SqlException error() {
            return error(
                    at < words.size() ? "at or near \"" + words.get(at) + "\"" : "at end of input");
        }

        private SqlException error(String where) {
            return SettingValueParser.invalidValue(PARAMETER, text)
                    .withDetail("syntax error " + where);
        }

        private void readWords() {
            int i = 0;
            while (i < text.length()) {
                char c = text.charAt(i);
                int end = i + 1;
                if (c == '"') {
                    end = quoted(i + 1);
                } else if (isPartOfWord(c)) {
                    while (end < text.length() && isPartOfWord(text.charAt(end))) {
                        end++;
                    }
                } else if (!Character.isWhitespace(c) && "(),*".indexOf(c) < 0) {
                    throw error("at or near \"" + c + "\"");
                }
                if (!Character.isWhitespace(c)) {
                    words.add(text.substring(i, end));
                }
                i = end;
            }
        }

        private static boolean isPartOfWord(char c) {
            return Character.isLetterOrDigit(c) || c == '_' || c == '$' || c >= 128;
        }

        private int quoted(int from) {
            for (int i = from; i < text.length(); i++) {
                if (text.charAt(i) == '"') {
                    if (i + 1 == text.length() || text.charAt(i + 1) != '"') {
                        return i + 1;
                    }
                    i++;
                }
            }
            throw error("at end of input");
        }
    }
}
