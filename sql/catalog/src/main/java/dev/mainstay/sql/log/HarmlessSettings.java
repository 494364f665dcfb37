package dev.mainstay.sql.log;

import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import java.util.Set;
import java.util.regex.Pattern;

/// The settings whose values the journal, the audit log and `ha.events` may show: the built-in ones
/// that hold a number or a choice, and the texts that are listed here. Applications store keys and
/// tokens under any name, so every other value counts as a secret.
public final class HarmlessSettings {

    private static final Set<String> TEXTS =
            Set.of(
                    "DateStyle",
                    "TimeZone",
                    "application_name",
                    "client_encoding",
                    "createrole_self_grant",
                    "default_table_access_method",
                    "default_tablespace",
                    "default_text_search_config",
                    "ha.as_of",
                    "ha.idempotency_key",
                    "ha.min_lsn",
                    "lc_messages",
                    "lc_monetary",
                    "lc_numeric",
                    "lc_time",
                    "local_preload_libraries",
                    "log_line_prefix",
                    "log_timezone",
                    "plpgsql.extra_errors",
                    "plpgsql.extra_warnings",
                    "restrict_nonsystem_relation_kind",
                    "role",
                    "search_path",
                    "session_authorization",
                    "session_preload_libraries",
                    "shared_preload_libraries",
                    "synchronized_standby_slots",
                    "synchronous_standby_names",
                    "temp_tablespaces",
                    "timezone_abbreviations");

    /// White space and comments.
    private static final String GAP = "(?:\\s|/\\*.{0,999}?\\*/|--[^\\n]*+)*+";

    private static final String WORD = "(?:\"[^\"]*+\"|[\\w$\\P{ASCII}]++)";

    /// A SET with its name, and the words that tell the SET of an UPDATE from that of a setting.
    private static final Pattern SET =
            Pattern.compile(
                    "(?is)(?<update>\\bupdate\\b)|;|\\bset\\b_(?:(?:session|local)\\b(?!_\\.)_)?"
                            .concat("(?<name>@(?<dotted>(?:_\\._@)++)?+)(?<assigns>_(?:=|to\\b))?")
                            .replace("_", GAP)
                            .replace("@", WORD));

    /// A function that takes a setting's value, with the setting's name if that is a plain literal.
    private static final Pattern CALL =
            Pattern.compile(
                    "(?is)\\b(?:set_config\"?"
                            + GAP
                            + "\\(|alter_node\"?"
                            + GAP
                            + "\\([^,]{0,200}+,)\\s*+(?:'++(?<name>[\\w.]++)'++\\s*+,)?"
                            + "|\\bupdate\\s++(?:pg_catalog\\.)?pg_settings\\b");

    private static final Pattern READ =
            Pattern.compile("(?i)\\bcurrent_setting\"?\\s*+\\(\\s*+(?:'++([\\w.]++)')?");

    private HarmlessSettings() {}

    /// @param name a setting's name, which may end with the member that it is set for
    public static boolean contains(String name) {
        int member = name.indexOf(RoleSettings.ON_MEMBER);
        var setting = SettingList.find(member < 0 ? name : name.substring(0, member));
        return setting != null
                && (setting.kind() != Setting.Kind.STRING || TEXTS.contains(setting.name()));
    }

    /// Returns the position after which SQL may have the value of another setting, or -1. The SQL
    /// may be mistyped, or part of a string.
    static int secretAfter(String sql) {
        int bySet = afterSet(sql);
        for (var call = CALL.matcher(sql); call.find() && (bySet < 0 || call.start() < bySet); ) {
            var name = call.group("name");
            if (name == null || !contains(name)) {
                return call.end();
            }
        }
        return bySet;
    }

    /// Returns whether SQL may read the value of another setting.
    static boolean readsSecret(String sql) {
        return READ.matcher(sql)
                .results()
                .anyMatch(call -> call.group(1) == null || !contains(call.group(1)));
    }

    private static int afterSet(String sql) {
        boolean isInUpdate = false;
        for (var token = SET.matcher(sql); token.find(); ) {
            var name = token.group("name");
            if (name != null
                    && (token.group("dotted") != null
                            || (token.group("assigns") != null && !isInUpdate))
                    && !contains(name.replace("\"", ""))) {
                return token.end("name");
            }
            isInUpdate = token.group("update") != null;
        }
        return -1;
    }
}
