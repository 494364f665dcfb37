package dev.mainstay.server.config;

import dev.mainstay.sql.setting.SettingUnits;
import java.time.Duration;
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
        PATH,
        /// Items that commas separate, which may also be written as `[a, b]`.
        LIST
    }

    record Whole(long min, long max) implements SettingType {}

    /// Bytes, written with a unit: `1.5 MiB`, `1GB`.
    record Bytes(long min, long max) implements SettingType {}

    /// A duration, written with a unit: `300ms`, `24h`.
    record Time(Duration min, Duration max) implements SettingType {}

    static Text flag() {
        return new Text("true|false", "true or false", Meaning.BOOLEAN);
    }

    static Text path(String range) {
        return new Text("[^\\x00\\n\\r\\uFFFD]+", range, Meaning.PATH);
    }

    static Text list(String pattern, String range) {
        return new Text(pattern, range, Meaning.LIST);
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

    default boolean means(Meaning meaning) {
        return this instanceof Text text && text.meaning == meaning;
    }

    /// Returns a [String], [Long] or [Duration], or null if `text` is no valid value.
    default @Nullable Object read(String text) {
        return switch (this) {
            case Text(var pattern, var _, var meaning) -> {
                var flag = meaning == Meaning.BOOLEAN ? SettingUnits.parseBoolean(text) : null;
                var value = flag == null ? text : flag.toString();
                yield value.matches(pattern) ? value : null;
            }
            case Whole(var min, var max) -> within(ConfigUnits.parseWhole(text), min, max);
            case Bytes(var min, var max) -> within(ConfigUnits.parseBytes(text), min, max);
            case Time(var min, var max) -> within(ConfigUnits.parseTime(text), min, max);
        };
    }

    private static <T extends Comparable<T>> @Nullable T within(T value, T min, T max) {
        return min.compareTo(value) <= 0 && value.compareTo(max) <= 0 ? value : null;
    }

    /// Returns what a refusal says of the valid values.
    default String requirement() {
        return switch (this) {
            case Text _ -> "must be " + range();
            case Whole _ -> "must be a whole number without a leading zero, " + range();
            case Bytes _ -> "must be a size with a unit such as MB or MiB, " + range();
            case Time _ -> "must be a duration with a unit such as ms, s, min or h, " + range();
        };
    }
}
