package dev.mainstay.server.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.mainstay.sql.setting.SettingUnits;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a setting's value may be: its type, unit and range.
sealed interface SettingType {

    /// @param pattern what the whole value must match
    /// @param range the pattern in words
    record Text(String pattern, String range, Meaning meaning) implements SettingType {
        Text(String pattern, String range) {
            this(pattern, range, Meaning.WORDS);
        }
    }

    enum Meaning {
        WORDS,
        /// Each of PostgreSQL's spellings of a Boolean is read as `true` or `false`.
        BOOLEAN,
        PATH
    }

    record Whole(long min, long max) implements SettingType {}

    /// Bytes, written with a unit: `1.5 MiB`, `1 GB`.
    record Bytes(long min, long max) implements SettingType {}

    /// A duration, written with a unit: `300ms`, `24h`.
    record Time(Duration min, Duration max) implements SettingType {}

    static Text flag() {
        return new Text("true|false", "true or false", Meaning.BOOLEAN);
    }

    static Text path(String range) {
        return new Text("[^\\x00\\n\\r]+", range, Meaning.PATH);
    }

    default String type() {
        return switch (this) {
            case Text _ -> "text";
            case Whole _ -> "number";
            case Bytes _ -> "bytes";
            case Time _ -> "duration";
        };
    }

    default String range() {
        return switch (this) {
            case Text text -> text.range;
            case Whole(var min, var max) -> min + " to " + max;
            case Bytes(var min, var max) ->
                    ConfigUnits.bytes(min) + " to " + ConfigUnits.bytes(max);
            case Time(var min, var max) -> ConfigUnits.time(min) + " to " + ConfigUnits.time(max);
        };
    }

    /// Returns a [String], [Long] or [Duration], or null if `text` is no valid value.
    ///
    /// HOCON and PostgreSQL disagree on `MB` and its like, which are powers of 1000 in HOCON. A
    /// number that is valid in both has HOCON's meaning, as in all earlier versions, unless it
    /// stood in PostgreSQL's single quotes.
    default @Nullable Object read(String text, boolean isQuoted) {
        if (this instanceof Text(var pattern, var _, var meaning)) {
            var flag = meaning == Meaning.BOOLEAN ? SettingUnits.parseBoolean(text) : null;
            var value = flag == null ? text : flag.toString();
            return value.matches(pattern) ? value : null;
        }
        if (!(this instanceof Whole) && lacksUnit(text)) {
            return null;
        }
        // HOCON takes Java's literals `7d`, `7f` and `NaN` for plain numbers.
        boolean isJava = !(this instanceof Time) && text.matches(".*([\\d.][dDfF]|NaN)\\s*");
        var hocon = isQuoted && isJava ? null : readNumber(text, false);
        var postgres = readNumber(text, true);
        return hocon == null || (isQuoted && postgres != null) ? postgres : hocon;
    }

    /// Returns whether the text is a bare number other than 0, whose unit would be a guess.
    private static boolean lacksUnit(String text) {
        return text.strip().matches("(?i)\\+?(?![0.]+$)(0x\\p{XDigit}+|[\\d.]+(e[-+]?\\d+)?)");
    }

    private @Nullable Object readNumber(String text, boolean asPostgres) {
        var hocon = ConfigFactory.parseMap(Map.of("value", text));
        try {
            return switch (this) {
                case Text _ -> null;
                case Whole(var min, var max) ->
                        within(asPostgres ? parse(text, null) : hocon.getLong("value"), min, max);
                case Bytes(var min, var max) ->
                        within(asPostgres ? parse(text, "B") : hocon.getBytes("value"), min, max);
                case Time(var min, var max) ->
                        within(
                                asPostgres
                                        ? Duration.ofMillis(parse(text, "ms"))
                                        : hocon.getDuration("value"),
                                min,
                                max);
            };
        } catch (ConfigException | IllegalArgumentException _) {
            return null;
        }
    }

    /// Returns -1, which is in no range, if the unit is unknown.
    private static long parse(String text, @Nullable String base) {
        double value = SettingUnits.parse(text, base, true);
        return Double.isNaN(value) ? -1 : (long) Math.rint(value);
    }

    private static <T extends Comparable<T>> @Nullable T within(T value, T min, T max) {
        return min.compareTo(value) <= 0 && value.compareTo(max) <= 0 ? value : null;
    }

    /// Returns what a refusal says of the valid values.
    default String requirement() {
        return switch (this) {
            case Text _ -> "must be " + range();
            case Whole _ -> "must be a number, " + range();
            case Bytes _ -> "must be a size with a unit such as MiB, " + range();
            case Time _ -> "must be a duration with a unit such as ms, s or h, " + range();
        };
    }
}
