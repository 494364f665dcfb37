package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rules for settings that need no session: which names and values are valid, and who may set
/// them. DDL uses them for the settings of roles and functions.
public final class SettingRules {

    private SettingRules() {}

    /// Parses a duration, with a unit or in milliseconds. Throws 22023 if it is invalid or
    /// negative.
    public static long millis(String name, String value) {
        var like = SettingList.find("statement_timeout");
        if (like == null) {
            throw ObjectErrors.noSetting(name);
        }
        return Long.parseLong(SettingValueParser.read(like, name, value));
    }

    /// Returns an integer setting in its base unit, for callers without a session.
    ///
    /// @param systemValues the values set by ALTER SYSTEM
    public static long number(String name, Map<String, String> systemValues) {
        return Long.parseLong(value(name, systemValues));
    }

    /// Like [#number], for a setting of any type. A boolean is `on` or `off`.
    public static String value(String name, Map<String, String> systemValues) {
        var setting = SettingList.find(name);
        if (setting == null) {
            throw ObjectErrors.noSetting(name);
        }
        return SettingValueParser.read(
                setting, name, systemValues.getOrDefault(name, setting.initial()));
    }

    /// Returns whether a setting shows a value of the node's configuration file.
    ///
    /// @param systemValues supplies the values of ALTER SYSTEM, which override some of them
    public static boolean isOfNode(String name, Supplier<Map<String, String>> systemValues) {
        return switch (name) {
            case "config_file", "data_directory", "hba_file", "listen_addresses" -> true;
            case "shared_buffers" -> true;
            case "ssl", "ssl_ca_file", "ssl_cert_file", "ssl_crl_file", "ssl_key_file" -> true;
            case "ha.history_retention", "ha.history_retention_bytes", "ha.read_leases" ->
                    !systemValues.get().containsKey(name);
            default -> false;
        };
    }

    /// Validates a value that is to be stored. Throws 22023 if it is invalid for the setting, and
    /// 0A000 if it would not work.
    public static void check(String name, String value) {
        var setting = SettingList.find(name);
        if (setting == null) {
            checkCustom(name);
        } else {
            var _ = SettingChecks.check(setting, name, value, setting.initial());
        }
    }

    /// Returns whether a setting accepts every value and obeys none.
    public static boolean hasNoEffect(String name) {
        var setting = SettingList.find(name);
        return setting != null && SettingEffects.isHarmless(setting.name());
    }

    /// Returns a value of ALTER SYSTEM in the setting's base unit, or null if the value does not
    /// apply. An earlier release may have stored a value that is refused now.
    ///
    /// @param key the name under which the value is stored
    public static @Nullable String systemValue(String key, String value) {
        var setting = SettingList.find(key);
        if (setting == null || !setting.isSetByAlterSystem() || !key.equals(SettingList.key(key))) {
            return null;
        }
        // A cancel request is no verdict on the value, and the commit of the caller may be over.
        var handler = Interrupts.setHandler(null);
        try {
            return SettingChecks.check(setting, key, value, setting.initial());
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            return null;
        } finally {
            var _ = Interrupts.setHandler(handler);
        }
    }

    /// Returns whether a logging setting of the whole server cannot change, but has this value.
    public static boolean isAlready(Setting setting, String value) {
        return setting.name().startsWith("log")
                && !setting.isSetByAlterSystem()
                && setting.initial()
                        .equals(SettingValueParser.read(setting, setting.name(), value));
    }

    /// Throws 0A000 for a setting that every transaction or session begins anew, and that would
    /// therefore ignore a default of the role, the database or the connection.
    public static void checkTakesDefault(String name) {
        var setting = SettingList.find(name);
        if (setting != null && setting.isOfOneSession() && !setting.name().equals("role")) {
            var refusal =
                    SqlErrors.notSupported("parameter \"" + name + "\" cannot have a default");
            throw setting.name().startsWith("transaction_")
                    ? refusal.withHint("Set default_" + setting.name() + " instead.")
                    : refusal;
        }
    }

    /// Throws if the user may not SET this setting.
    public static void checkSettable(String name, boolean isSuperuser) {
        var setting = SettingList.find(name);
        if (setting != null) {
            checkContext(setting, name, isSuperuser);
        }
    }

    static void checkContext(Setting setting, String name, boolean isSuperuser) {
        var parameter = "parameter \"" + name + "\" ";
        switch (setting.context()) {
            case INTERNAL -> throw fixed(parameter + "cannot be changed");
            case POSTMASTER ->
                    throw fixed(parameter + "cannot be changed without restarting the server");
            case SIGHUP -> throw fixed(parameter + "cannot be changed now");
            case BACKEND, SUPERUSER_BACKEND ->
                    throw fixed(parameter + "cannot be set after connection start");
            case SUPERUSER -> checkSuperuser(name, isSuperuser);
            case USER -> {}
        }
    }

    /// Returns the error for an idempotency key that would outlast a transaction.
    public static SqlException keyOutsideTransaction() {
        return SqlErrors.invalidParameter("ha.idempotency_key names one transaction only")
                .withHint("Use SET LOCAL after BEGIN.");
    }

    static void checkSuperuser(String name, boolean isSuperuser) {
        if (!isSuperuser) {
            throw SqlErrors.denied("permission denied to set parameter \"" + name + "\"");
        }
    }

    private static SqlException fixed(String message) {
        return new SqlException(SqlState.CANT_CHANGE_RUNTIME_PARAM, message);
    }

    /// Checks the name of a custom setting. Applications may use any name with a dot, except under
    /// the prefix `ha.` and those of built-in libraries, where it would be a mistyped setting.
    static void checkCustom(String name) {
        if (name.indexOf('.') < 0) {
            throw ObjectErrors.noSetting(name);
        }
        var prefix = name.substring(0, name.indexOf('.')).toLowerCase(Locale.ROOT);
        if (prefix.equals("ha") || BuiltInLibraries.PREFIXES.contains(prefix)) {
            throw invalidName(name).withDetail("\"" + prefix + "\" is a reserved prefix.");
        }
        for (var part : ValueLimit.split(name, "\\.")) {
            boolean isIdentifier = !part.isEmpty() && !Character.isDigit(part.charAt(0));
            for (int i = 0; i < part.length() && isIdentifier; i++) {
                char c = part.charAt(i);
                isIdentifier = Character.isLetterOrDigit(c) || c == '_' || (i > 0 && c == '$');
            }
            if (!isIdentifier) {
                throw invalidName(name)
                        .withDetail(
                                "Custom parameter names must be two or more simple identifiers"
                                        + " separated by dots.");
            }
        }
    }

    private static SqlException invalidName(String name) {
        return new SqlException(
                SqlState.INVALID_NAME, "invalid configuration parameter name \"" + name + "\"");
    }
}
