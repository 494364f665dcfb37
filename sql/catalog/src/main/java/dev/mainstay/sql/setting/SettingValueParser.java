package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads the text of a new value by the parameter's type, unit and range.
final class SettingValueParser {

    private SettingValueParser() {}

    /// Returns the value in the setting's base unit. `name` is the setting's name as the user wrote
    /// it.
    static String read(Setting setting, String name, String text) {
        return switch (setting.kind()) {
            case BOOL -> bool(name, text);
            case INTEGER -> integer(setting, name, text);
            case REAL -> real(setting, name, text);
            case ENUM -> choice(setting, name, text);
            case STRING -> text;
        };
    }

    private static String bool(String name, String text) {
        var value = SettingUnits.parseBoolean(text);
        if (value == null) {
            throw SqlErrors.invalidParameter("parameter \"" + name + "\" requires a Boolean value");
        }
        return value ? "on" : "off";
    }

    private static String integer(Setting setting, String name, String text) {
        double value = Math.rint(number(setting, name, text, true));
        if (value > Integer.MAX_VALUE || value < Integer.MIN_VALUE) {
            throw invalidValue(name, text).withHint("Value exceeds integer range.");
        }
        long whole = (long) value;
        if (whole < setting.min() || whole > setting.max()) {
            throw outside(
                    setting,
                    name,
                    Long.toString(whole),
                    Long.toString((long) setting.min()),
                    Long.toString((long) setting.max()));
        }
        return Long.toString(whole);
    }

    private static String real(Setting setting, String name, String text) {
        double value = number(setting, name, text, false);
        if (!(value >= setting.min() && value <= setting.max())) {
            throw outside(
                    setting,
                    name,
                    SettingUnits.number(value),
                    SettingUnits.number(setting.min()),
                    SettingUnits.number(setting.max()));
        }
        return value == (long) value && Math.abs(value) < 1e6
                ? Long.toString((long) value)
                : SettingUnits.number(value);
    }

    private static SqlException outside(
            Setting setting, String name, String value, String min, String max) {
        var unit = setting.unit() == null ? "" : " " + setting.unit();
        return SqlErrors.invalidParameter(
                value
                        + unit
                        + " is outside the valid range for parameter \""
                        + name
                        + "\" ("
                        + min
                        + " .. "
                        + max
                        + ")");
    }

    private static double number(Setting setting, String name, String text, boolean isWhole) {
        var base = setting.unit();
        double value;
        try {
            value = SettingUnits.parse(text, base, isWhole);
        } catch (NumberFormatException e) {
            throw invalidValue(name, text);
        }
        if (Double.isNaN(value) && base != null) {
            throw invalidValue(name, text).withHint(SettingUnits.hint(base));
        }
        return value;
    }

    private static String choice(Setting setting, String name, String text) {
        var word = text.toLowerCase(Locale.ROOT);
        if (setting.choices().contains(word)) {
            return word;
        }
        for (var choice : setting.choices()) {
            if (choice.equalsIgnoreCase(text)) {
                return choice;
            }
        }
        var hidden = hidden(setting, word);
        if (hidden != null) {
            return hidden;
        }
        throw invalidValue(name, text)
                .withHint("Available values: " + String.join(", ", setting.choices()) + ".");
    }

    /// Resolves the enum values that PostgreSQL accepts but does not list.
    private static @Nullable String hidden(Setting setting, String word) {
        if (setting.name().endsWith("_messages")) {
            return switch (word) {
                case "debug" -> "debug2";
                case "info", "fatal", "panic" -> word;
                default -> null;
            };
        }
        if (!setting.choices().contains("on")) {
            return null;
        }
        return switch (word) {
            case "true", "yes", "1" -> "on";
            case "false", "no", "0" -> "off";
            default -> null;
        };
    }

    static SqlException invalidValue(String name, String value) {
        return SqlErrors.invalidParameter(
                "invalid value for parameter \"" + name + "\": \"" + value + "\"");
    }
}
