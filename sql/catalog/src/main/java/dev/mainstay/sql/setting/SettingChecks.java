package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Encodings;
import java.time.DateTimeException;
import java.util.List;

/// The check hooks of individual settings: they validate a value beyond its type, and normalize it
/// as PostgreSQL does.
final class SettingChecks {

    private SettingChecks() {}

    /// Parses a value and returns it normalized, in the setting's base unit. Throws 22023 if the
    /// value is invalid, and 0A000 if it would not work. Every way to give a setting a value leads
    /// here.
    ///
    /// @param name the setting's name as the user wrote it
    /// @param current the setting's current value
    static String check(Setting setting, String name, String text, String current) {
        var value = normalize(setting, name, SettingValueParser.read(setting, name, text), current);
        SettingEffects.checkSupported(setting, value);
        return value;
    }

    private static String normalize(Setting setting, String name, String value, String current) {
        return switch (setting.name()) {
            case "DateStyle" -> DateStyles.read(setting.name(), value, current);
            case "TimeZone", "log_timezone" -> zone(setting, value);
            case AsOfSetting.NAME ->
                    throw SqlErrors.notSupported(
                            "parameter \"ha.as_of\" can be set only for a session");
            case "ha.idempotency_key" -> withoutKey(value);
            case "ha.archive" -> archive(name, value);
            case "ha.min_lsn" -> position(name, value);
            case "synchronous_standby_names" -> {
                StandbyNames.parse(value);
                yield value;
            }
            case "client_encoding" -> encoding(name, value);
            case "application_name", "cluster_name" -> printable(value);
            case "search_path" -> {
                var _ = names(name, value);
                yield value;
            }
            case "createrole_self_grant" -> words(name, value, "set|inherit");
            case "default_with_oids" -> withoutOids(value);
            case "default_tablespace" -> tablespace(name, value);
            case "temp_tablespaces" -> {
                names(name, value).forEach(one -> tablespace(name, one));
                yield value;
            }
            case "restrict_nonsystem_relation_kind" -> words(name, value, "view|foreign-table");
            case "local_preload_libraries",
                    "session_preload_libraries",
                    "shared_preload_libraries" ->
                    BuiltInLibraries.checkAll(value);
            case "default_table_access_method" -> accessMethod(name, value);
            case "lc_messages", "lc_monetary", "lc_numeric", "lc_time" -> locale(name, value);
            default -> value;
        };
    }

    private static String zone(Setting setting, String value) {
        try {
            var zone = TimeZones.canonical(value);
            if (zone != null) {
                return zone;
            }
        } catch (DateTimeException e) {
            throw SettingValueParser.invalidValue(setting.name(), value)
                    .withDetail(String.valueOf(e.getMessage()));
        }
        throw SettingValueParser.invalidValue(setting.name(), value);
    }

    /// The error omits the value, which may hold a password.
    private static String archive(String name, String value) {
        try {
            return value.isEmpty() ? value : ArchiveUrl.parse(value).toString();
        } catch (IllegalArgumentException e) {
            throw SqlErrors.invalidParameter(
                    "invalid value for parameter \"" + name + "\": " + e.getMessage());
        }
    }

    private static String position(String name, String value) {
        try {
            return LsnSetting.show(LsnSetting.parse(value));
        } catch (SqlException e) {
            throw SettingValueParser.invalidValue(name, value);
        }
    }

    /// Checks a list of key words, each of which must match `pattern`.
    private static String words(String name, String value, String pattern) {
        for (var word : names(name, value)) {
            if (!word.matches("(?i)" + pattern)) {
                throw SettingValueParser.invalidValue(name, value)
                        .withDetail("Unrecognized key word: \"" + word + "\".");
            }
        }
        return value;
    }

    private static String encoding(String name, String value) {
        var canonical = Encodings.supported(value);
        if (canonical == null) {
            throw SettingValueParser.invalidValue(name, value);
        }
        return canonical;
    }

    /// Replaces each byte that is not printable ASCII with a question mark.
    private static String printable(String value) {
        var clean = new StringBuilder();
        value.codePoints()
                .forEach(c -> {
                    if (c >= 32 && c < 127) {
                        clean.appendCodePoint(c);
                    } else {
                        clean.repeat('?', c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4);
                    }
                });
        return clean.toString();
    }

    private static List<String> names(String name, String value) {
        var names = NameList.parse(value);
        if (names == null) {
            throw SettingValueParser.invalidValue(name, value)
                    .withDetail("List syntax is invalid.");
        }
        return names;
    }

    /// Checks a default. A session's own SET does not come here.
    private static String withoutKey(String value) {
        if (!value.isEmpty()) {
            throw SettingRules.keyOutsideTransaction();
        }
        return value;
    }

    private static String withoutOids(String value) {
        if (!Boolean.FALSE.equals(SettingUnits.parseBoolean(value))) {
            throw SqlErrors.notSupported("tables declared WITH OIDS are not supported");
        }
        return "off";
    }

    private static String tablespace(String name, String value) {
        if (value.isEmpty() || value.equals("pg_default") || value.equals("pg_global")) {
            return value;
        }
        throw SettingValueParser.invalidValue(name, value)
                .withDetail("Tablespace \"" + value + "\" does not exist.");
    }

    private static String accessMethod(String name, String value) {
        if (value.equals("heap")) {
            return value;
        }
        throw SettingValueParser.invalidValue(name, value)
                .withDetail("Table access method \"" + value + "\" does not exist.");
    }

    private static String locale(String name, String value) {
        return switch (value) {
            case "", "C", "POSIX", "C.UTF-8", "C.utf8", "en_US.UTF-8", "en_US.utf8" -> value;
            default -> throw SettingValueParser.invalidValue(name, value);
        };
    }
}
