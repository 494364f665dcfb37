package dev.mainstay.server.movein;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.sql.setting.SettingList;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The settings that the source's server gives to all sessions: by its files, its command line, or
/// its defaults. They are read with psql, because our driver sets the time zone, the date style and
/// the encoding of each session, and so hides the server's values.
///
/// @param carried the values that the target's database needs, for its sessions to behave alike
/// @param hidden the settings that may be needed too, and whose value cannot be read
/// @param others the configured settings that a database cannot have, or that change no result
record ServerSettings(
        SortedMap<String, String> carried, SortedSet<String> hidden, SortedSet<String> others) {

    static final String DATE_STYLE = "datestyle";

    /// The session has the encoding of its database, so the values travel as hexadecimal UTF-8.
    private static final String QUERY =
            """
            SELECT name, source, context, encode(convert_to(setting, 'UTF8'), 'hex'),
                encode(convert_to(CASE name WHEN 'client_encoding' THEN getdatabaseencoding()::text
                    ELSE coalesce(boot_val, setting) END, 'UTF8'), 'hex')
            FROM pg_catalog.pg_settings
            """;

    private static final Pattern ARGUMENT =
            Pattern.compile("\"(?:-c\" \"|-c|--)([^=\"]+)=(.*?)\"(?= \"|$)");

    private static final Pattern CARRIED_CATEGORIES =
            Pattern.compile("(Client Connection Defaults|Version and Platform Compatibility).*");

    /// The limits and protections of other categories.
    private static final Set<String> CARRIED_TOO = Set.of("temp_file_limit", "scram_iterations");

    /// The settings of those categories and of modules that only tune, place files or word
    /// messages.
    private static final Pattern HARMLESS =
            Pattern.compile(
                    "vacuum_.*|gin_pending_list_limit|default_toast_compression|.*_tablespaces?"
                            + "|dynamic_library_path|extension_control_path|synchronize_seqscans"
                            + "|lc_messages|escape_string_warning|icu_validation_level"
                            + "|(auto_explain|pg_stat_statements|ha)\\..*");

    /// A row of `pg_settings`.
    ///
    /// @param origin its column `source`
    private record Row(String origin, boolean isOfSession, String value, String initial) {
        boolean isDefault() {
            return origin.equals("default");
        }

        /// Returns whether the value is only that of the user who has asked.
        boolean isOfUser() {
            return Set.of("user", "database user", "client", "session").contains(origin);
        }

        /// Returns whether the value says nothing of the server, and all sessions have it.
        boolean overridesServer() {
            return Set.of("override", "database", "global").contains(origin);
        }
    }

    /// Returns whether the user may read the source's files, which alone name custom settings.
    static boolean canReadFiles(SqlConnection source) {
        return source.isTrue("SELECT current_setting('is_superuser')::boolean");
    }

    /// @param target any database of the target, which shows the defaults of its cluster
    static ServerSettings read(SqlConnection source, ServerAddress target) {
        var settings = new ServerSettings(new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
        boolean canReadFiles = canReadFiles(source);
        var configured = canReadFiles ? configured(source) : Map.<String, String>of();
        var rows = rows(source.address(), source.majorVersion());
        // A custom setting has no row until a module defines it.
        configured.forEach((name, value) -> {
            if (name.contains(".")) {
                rows.putIfAbsent(name, new Row("configuration file", true, value, ""));
            }
        });
        var onTarget = rows(target, source.majorVersion());
        rows.forEach((name, row) -> {
            // A database's date style may take its order from the server's.
            if (row.overridesServer() && !name.equals(DATE_STYLE)) {
                return;
            }
            boolean isConfigured = row.isOfUser() ? configured.containsKey(name) : !row.isDefault();
            var value = row.isOfUser() ? configured.getOrDefault(name, row.initial) : row.value;
            var there = onTarget.get(name);
            if (!row.isOfSession || !isCarried(name, value)) {
                if (isConfigured) {
                    settings.others.add(name);
                }
            } else if (row.isOfUser() && !canReadFiles) {
                settings.hidden.add(name);
            } else if (there == null ? isConfigured : isNeeded(name, value, there)) {
                settings.carried.put(name, value);
            }
        });
        return settings;
    }

    /// Returns whether the target's database must set a value to be sure of having it.
    private static boolean isNeeded(String name, String value, Row onTarget) {
        // The move itself keeps the target read-only.
        return name.equals(SourceAccess.READ_ONLY)
                ? value.equals("on")
                : !onTarget.isDefault() || !onTarget.value.equals(value);
    }

    /// Returns whether a setting can change a result or a protection. An unknown setting can.
    private static boolean isCarried(String name, String value) {
        if (HARMLESS.matcher(name).matches()
                || name.matches("transaction_(isolation|read_only|deferrable)")
                || (name.equals("client_encoding") && value.equals("SQL_ASCII"))) {
            return false;
        }
        var known = SettingList.find(name);
        return known == null
                || name.contains(".")
                || CARRIED_TOO.contains(name)
                || CARRIED_CATEGORIES.matcher(known.category()).matches();
    }

    /// Returns the values of the configuration files, and of the command line, which overrides
    /// them.
    private static Map<String, String> configured(SqlConnection source) {
        var values = new HashMap<String, String>();
        for (var row : source.rows("SELECT name, setting FROM pg_file_settings WHERE applied")) {
            values.put(key(row.get(0)), row.get(1));
        }
        ARGUMENT.matcher(source.value("SELECT pg_read_file('postmaster.opts', 0, 1000000, true)"))
                .results()
                .forEach(
                        found -> values.put(key(found.group(1).replace('-', '_')), found.group(2)));
        return values;
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static Map<String, Row> rows(ServerAddress server, int version) {
        var command = ClientProgram.command("psql", version, server, List.of("-XqAt", "-c", QUERY));
        var rows = new HashMap<String, Row>();
        try {
            for (var line : ClientProgram.run(command).lines().toList()) {
                var cells = Arrays.asList(line.split("\\|", -1));
                boolean isOfSession = Set.of("user", "superuser").contains(cells.get(2));
                rows.put(
                        key(cells.get(0)),
                        new Row(cells.get(1), isOfSession, text(cells.get(3)), text(cells.get(4))));
            }
        } catch (IOException e) {
            throw new MoveInFailure(
                    "psql cannot read the settings of the "
                            + server.side()
                            + ": "
                            + e.getMessage());
        }
        return rows;
    }

    private static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), UTF_8);
    }
}
