package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads the text of a new value by the parameter's type, unit and range.
final class SettingValueParser {

    private static final int UNIT_LENGTH_MAX = 3;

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
        var value = parseBoolean(text);
        if (value == null) {
            throw invalid("parameter \"" + name + "\" requires a Boolean value");
        }
        return value ? "on" : "off";
    }

    /// Parses a Boolean as PostgreSQL does, accepting any unambiguous prefix. Returns null if the
    /// text is invalid.
    static @Nullable Boolean parseBoolean(String text) {
        var word = text.toLowerCase(Locale.ROOT);
        if (word.isEmpty()) {
            return null;
        }
        if ("true".startsWith(word) || "yes".startsWith(word) || word.equals("on")) {
            return true;
        }
        if ("false".startsWith(word) || "no".startsWith(word)) {
            return false;
        }
        return switch (word) {
            case "1" -> true;
            case "0", "of", "off" -> false;
            default -> null;
        };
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
        return invalid(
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
        var trimmed = text.strip();
        int end = numberEnd(trimmed, isWhole);
        double value;
        try {
            value = parse(trimmed.substring(0, end), isWhole);
        } catch (NumberFormatException e) {
            throw invalidValue(name, text);
        }
        var unit = trimmed.substring(end).strip();
        if (unit.isEmpty()) {
            return value;
        }
        var base = setting.unit();
        if (base == null) {
            throw invalidValue(name, text);
        }
        var converted =
                unit.length() > UNIT_LENGTH_MAX ? null : SettingUnits.toBase(value, unit, base);
        if (converted == null) {
            throw invalidValue(name, text)
                    .withHint(
                            SettingUnits.isMemory(base)
                                    ? SettingUnits.MEMORY_HINT
                                    : SettingUnits.TIME_HINT);
        }
        return converted;
    }

    /// Returns the index after the number: digits, a point and an exponent. Integers may also be
    /// hexadecimal or octal.
    private static int numberEnd(String text, boolean isWhole) {
        int i = 0;
        if (i < text.length() && (text.charAt(i) == '-' || text.charAt(i) == '+')) {
            i++;
        }
        if (isWhole && text.regionMatches(true, i, "0x", 0, 2)) {
            i += 2;
            while (i < text.length() && Character.digit(text.charAt(i), 16) >= 0) {
                i++;
            }
            return i;
        }
        while (i < text.length() && (isDigit(text, i) || text.charAt(i) == '.')) {
            i++;
        }
        if (i < text.length() && (text.charAt(i) == 'e' || text.charAt(i) == 'E')) {
            int sign = i + 1;
            if (sign < text.length() && (text.charAt(sign) == '-' || text.charAt(sign) == '+')) {
                sign++;
            }
            if (isDigit(text, sign)) {
                i = sign;
                while (isDigit(text, i)) {
                    i++;
                }
            }
        }
        return i;
    }

    private static boolean isDigit(String text, int i) {
        return i < text.length() && text.charAt(i) >= '0' && text.charAt(i) <= '9';
    }

    private static double parse(String number, boolean isWhole) {
        boolean isHex = number.toLowerCase(Locale.ROOT).contains("0x");
        if (isWhole && (isHex || number.chars().allMatch(c -> c != '.' && c != 'e' && c != 'E'))) {
            return Long.decode(number);
        }
        return Double.parseDouble(number);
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
        return invalid("invalid value for parameter \"" + name + "\": \"" + value + "\"");
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
