package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads and writes lists such as `MaxWords=5, StartSel='<i>'`: the options of `ts_headline` and of
/// dictionaries.
public final class OptionList {

    /// An option.
    ///
    /// @param isNumber true if the value is written without quotes
    public record Option(String name, String value, boolean isNumber) {}

    private final String text;
    private int at;

    private OptionList(String text) {
        this.text = text;
    }

    public static List<Option> parse(@Nullable String text) {
        return text == null ? List.of() : new OptionList(text).options();
    }

    /// Returns the text of a list, or null if the list is empty.
    public static @Nullable String format(List<Option> options) {
        var texts =
                options.stream()
                        .map(option ->
                                IdentifierQuoting.quote(option.name) + " = " + literal(option));
        return options.isEmpty() ? null : texts.collect(Collectors.joining(", "));
    }

    private static String literal(Option option) {
        var quoted = "'" + option.value.replace("'", "''").replace("\\", "\\\\") + "'";
        return option.isNumber ? option.value : option.value.contains("\\") ? "E" + quoted : quoted;
    }

    private List<Option> options() {
        var options = new CheckedList<Option>();
        while (skip(c -> c == ',' || isSpace(c))) {
            var name = text.charAt(at) == '"' ? quoted() : plain('=');
            if (!skip(OptionList::isSpace)
                    || text.charAt(at++) != '='
                    || !skip(OptionList::isSpace)) {
                throw invalid();
            }
            at += text.startsWith("E'", at) ? 1 : 0;
            boolean isQuoted = text.charAt(at) == '"' || text.charAt(at) == '\'';
            options.add(new Option(name, isQuoted ? quoted() : plain(','), !isQuoted));
        }
        return options;
    }

    private String plain(char delimiter) {
        int start = at++;
        skip(c -> c != delimiter && !isSpace(c));
        return text.substring(start, at);
    }

    private String quoted() {
        char quote = text.charAt(at++);
        var value = new StringBuilder();
        while (at < text.length()) {
            char c = text.charAt(at++);
            boolean isDoubled = WordCharacters.at(text, at) == c;
            if (c == quote && !isDoubled) {
                return value.toString();
            }
            at += isDoubled && (c == quote || (c == '\\' && quote == '\'')) ? 1 : 0;
            value.append(c);
        }
        throw invalid();
    }

    /// Skips characters, and returns true unless the text ends.
    private boolean skip(IntPredicate isSkipped) {
        at = WordCharacters.skip(text, at, isSkipped);
        return at < text.length();
    }

    private static boolean isSpace(int c) {
        return c < 0x80 && Ascii.isSpace((char) c);
    }

    private SqlException invalid() {
        return SqlErrors.syntax("invalid parameter list format: \"" + text + "\"");
    }
}
