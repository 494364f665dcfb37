package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.Locale;

/// Parses `DateStyle`, which sets the output format of dates and the field order of ambiguous
/// input.
public final class DateStyles {

    private DateStyles() {}

    /// Parses a value such as `sql, dmy`. A part that the text omits keeps its current value,
    /// unless `german` or `default` implies another.
    public static String read(String name, String text, String current) {
        String style = "";
        String order = "";
        var old = List.of(current.split(", ", -1));
        var impliedStyle = old.getFirst();
        var impliedOrder = old.getLast();
        boolean isConflict = false;
        var words = NameList.parse(text);
        if (words == null) {
            throw SettingValueParser.invalidValue(name, text).withDetail("List syntax is invalid.");
        }
        for (var written : words) {
            var word = written.toLowerCase(Locale.ROOT);
            var newStyle = style(word);
            var newOrder = order(word);
            if (word.equals("default")) {
                impliedStyle = "ISO";
                impliedOrder = "MDY";
            } else if (newStyle.equals("German")) {
                impliedOrder = "DMY";
            } else if (newStyle.isEmpty() && newOrder.isEmpty()) {
                throw unknown(name, text, written);
            }
            isConflict |= !newStyle.isEmpty() && !style.isEmpty() && !style.equals(newStyle);
            isConflict |= !newOrder.isEmpty() && !order.isEmpty() && !order.equals(newOrder);
            style = newStyle.isEmpty() ? style : newStyle;
            order = newOrder.isEmpty() ? order : newOrder;
        }
        if (isConflict) {
            throw SettingValueParser.invalidValue(name, text)
                    .withDetail("Conflicting \"datestyle\" specifications.");
        }
        return (style.isEmpty() ? impliedStyle : style)
                + ", "
                + (order.isEmpty() ? impliedOrder : order);
    }

    private static SqlException unknown(String name, String text, String word) {
        return SettingValueParser.invalidValue(name, text)
                .withDetail("Unrecognized key word: \"" + word + "\".");
    }

    private static String style(String word) {
        return switch (word) {
            case "iso" -> "ISO";
            case "sql" -> "SQL";
            case "german" -> "German";
            default -> word.startsWith("postgres") ? "Postgres" : "";
        };
    }

    private static String order(String word) {
        if (word.startsWith("euro") || word.equals("dmy")) {
            return "DMY";
        }
        if (word.startsWith("noneuro") || word.equals("us") || word.equals("mdy")) {
            return "MDY";
        }
        return word.equals("ymd") ? "YMD" : "";
    }

    static Formats.DateStyle style(List<String> value) {
        return Formats.DateStyle.valueOf(value.getFirst().toUpperCase(Locale.ROOT));
    }

    static Formats.DateOrder order(List<String> value) {
        return Formats.DateOrder.valueOf(value.getLast());
    }
}
