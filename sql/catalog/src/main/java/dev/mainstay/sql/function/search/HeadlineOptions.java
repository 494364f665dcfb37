package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The options of `ts_headline`.
///
/// @param shortWord a headline does not begin or end with a word of at most this many bytes
record HeadlineOptions(
        int maxWords,
        int minWords,
        int shortWord,
        int maxFragments,
        String startSel,
        String stopSel,
        String fragmentDelimiter,
        boolean highlightsAll) {

    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "maxwords",
                    "35",
                    "minwords",
                    "15",
                    "shortword",
                    "3",
                    "maxfragments",
                    "0",
                    "startsel",
                    "<b>",
                    "stopsel",
                    "</b>",
                    "fragmentdelimiter",
                    " ... ",
                    "highlightall",
                    "false");

    HeadlineOptions {
        if (!highlightsAll) {
            require(minWords < maxWords, "MinWords should be less than MaxWords");
            require(minWords > 0, "MinWords should be positive");
            require(shortWord >= 0, "ShortWord should be >= 0");
            require(maxFragments >= 0, "MaxFragments should be >= 0");
        }
    }

    static HeadlineOptions parse(String text) {
        var given = new HashMap<>(DEFAULTS);
        for (var option : OptionList.parse(text)) {
            require(
                    given.put(Ascii.lower(option.name()), option.value()) != null,
                    "unrecognized headline parameter: \"" + option.name() + "\"");
        }
        UnaryOperator<String> value = name -> Objects.requireNonNull(given.get(name));
        return new HeadlineOptions(
                integer(value.apply("maxwords")),
                integer(value.apply("minwords")),
                integer(value.apply("shortword")),
                integer(value.apply("maxfragments")),
                value.apply("startsel"),
                value.apply("stopsel"),
                value.apply("fragmentdelimiter"),
                Set.of("1", "on", "true", "t", "y", "yes")
                        .contains(Ascii.lower(value.apply("highlightall"))));
    }

    private static int integer(String text) {
        return (int) Types.get(Oids.INT4).codec().parse(text, -1, Formats.DEFAULT);
    }

    private static void require(boolean isValid, String message) {
        if (!isValid) {
            throw SqlErrors.invalidParameter(message);
        }
    }
}
