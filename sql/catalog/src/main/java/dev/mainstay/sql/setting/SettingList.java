package dev.mainstay.sql.setting;

import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The definitions of all settings, by name.
public final class SettingList {

    /// The settings that clients receive at login and on every change (`GUC_REPORT`), in
    /// PostgreSQL's order.
    public static final List<String> REPORTED =
            List.of(
                    "application_name",
                    "client_encoding",
                    "DateStyle",
                    "default_transaction_read_only",
                    "in_hot_standby",
                    "integer_datetimes",
                    "IntervalStyle",
                    "is_superuser",
                    "server_encoding",
                    "server_version",
                    "session_authorization",
                    "standard_conforming_strings",
                    "TimeZone");

    /// The settings that PostgreSQL 18 reports too. Drivers and pools cache by `search_path`.
    static final List<String> REPORTED_IN_18 = List.of("scram_iterations", "search_path");

    /// Values in which Mainstay differs from the PostgreSQL server that the seed data was taken
    /// from.
    private static final Map<String, String> OWN =
            Map.ofEntries(
                    Map.entry("application_name", ""),
                    Map.entry("data_checksums", "on"),
                    Map.entry("fsync", "on"),
                    Map.entry("server_version", ServerVersion.V15.shown()),
                    Map.entry("server_version_num", ServerVersion.V15.number()),
                    Map.entry("icu_validation_level", "disabled"),
                    Map.entry("jit", "off"),
                    Map.entry("ssl_library", "JSSE"),
                    Map.entry("stats_fetch_consistency", "none"),
                    Map.entry("wal_level", "logical"),
                    Map.entry("log_checkpoints", "off"),
                    Map.entry("log_timezone", "Etc/UTC"),
                    Map.entry("port", "7400"),
                    Map.entry("archive_command", ""),
                    Map.entry("archive_timeout", "60"),
                    Map.entry("max_standby_archive_delay", "-1"),
                    Map.entry("max_standby_streaming_delay", "-1"));

    /// PostgreSQL's replication settings that can be read but have no effect.
    private static final Pattern IGNORED_REPLICATION =
            Pattern.compile(
                    "archive_(?!mode).*|recovery_.*|restore_command|max_standby_.*"
                            + "|hot_standby_feedback"
                            + "|log_recovery_conflict_waits|.*_slots?(_.*)?|max_wal_senders"
                            + "|wal_(keep_size|receiver_.*|retrieve_.*)"
                            + "|max_(logical_replication_workers|sync_workers_per_subscription)"
                            + "|promote_trigger_file|vacuum_defer_cleanup_age");

    /// The settings of the whole server that the cluster obeys. ALTER SYSTEM sets them.
    static final Set<String> CLUSTER_WIDE =
            Set.of(
                    "archive_timeout",
                    "autovacuum",
                    "autovacuum_analyze_scale_factor",
                    "autovacuum_analyze_threshold",
                    "autovacuum_naptime",
                    "idle_replication_slot_timeout",
                    "log_autovacuum_min_duration",
                    "log_connections",
                    "log_disconnections",
                    "log_line_prefix",
                    "log_timezone",
                    "max_connections",
                    "max_replication_slots",
                    "max_slot_wal_keep_size",
                    "recovery_min_apply_delay",
                    "reserved_connections",
                    "shared_preload_libraries",
                    "superuser_reserved_connections",
                    "synchronous_standby_names",
                    "wal_receiver_timeout",
                    "wal_retrieve_retry_interval");

    /// The settings that only superusers and members of `pg_read_all_settings` may read.
    public static final Set<String> RESTRICTED =
            Set.of(
                    "config_file",
                    "data_directory",
                    "dynamic_library_path",
                    "extension_destdir",
                    "external_pid_file",
                    "hba_file",
                    "ident_file",
                    "jit_provider",
                    "krb_server_keyfile",
                    "log_directory",
                    "log_filename",
                    "oauth_validator_libraries",
                    "primary_conninfo",
                    "session_preload_libraries",
                    "shared_preload_libraries",
                    "ssl_ciphers",
                    "ssl_dh_params_file",
                    "ssl_ecdh_curve",
                    "ssl_groups",
                    "ssl_max_protocol_version",
                    "ssl_min_protocol_version",
                    "ssl_passphrase_command",
                    "ssl_tls13_ciphers",
                    "unix_socket_directories");

    /// Settings that exist but are not listed in `pg_settings`.
    private static final Set<String> HIDDEN =
            Set.of("default_with_oids", "is_superuser", "role", "seed", "session_authorization");

    /// The settings that PostgreSQL 16 to 18 have removed, and those that they have added. A
    /// session can use all of them, and lists those of its version.
    private static final Set<String> ONLY_IN_15 =
            Set.of(
                    "db_user_namespace",
                    "extension_destdir",
                    "force_parallel_mode",
                    "lc_collate",
                    "lc_ctype",
                    "old_snapshot_threshold",
                    "promote_trigger_file",
                    "ssl_ecdh_curve",
                    "trace_recovery_messages",
                    "vacuum_defer_cleanup_age");

    private static final Set<String> ONLY_IN_18 =
            Seed.of("settings18").rows().stream()
                    .map(row -> row.text("name"))
                    .collect(Collectors.toSet());

    private static final Map<String, Setting> ALL = load();

    private SettingList() {}

    /// Returns the settings that `pg_settings` lists, sorted by name without regard to case.
    public static Collection<Setting> shown() {
        return ALL.values().stream()
                .filter(setting -> !HIDDEN.contains(setting.name()))
                .sorted((a, b) -> a.name().compareToIgnoreCase(b.name()))
                .toList();
    }

    /// Returns whether a session that reports this version lists a setting.
    public static boolean isListed(Setting setting, ServerVersion version) {
        return !(version == ServerVersion.V18 ? ONLY_IN_15 : ONLY_IN_18).contains(setting.name());
    }

    /// Returns the seeds' rows of all settings. A later row replaces an earlier one of its name.
    public static List<Seed.Row> seedRows() {
        return Stream.of("settings18", "pg_settings")
                .flatMap(seed -> Seed.of(seed).rows().stream())
                .toList();
    }

    public static @Nullable Setting find(String name) {
        var exact = ALL.get(name);
        return exact == null ? ALL.get(key(name)) : exact;
    }

    static String key(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c >= 'A' && c <= 'Z') {
                return name.toLowerCase(Locale.ROOT);
            }
        }
        return name;
    }

    private static Map<String, Setting> load() {
        var all = new HashMap<String, Setting>();
        for (var row : seedRows()) {
            var setting = of(row);
            all.put(key(setting.name()), setting);
        }
        add(all, text("is_superuser", Setting.Context.INTERNAL, "on"));
        // Dumps of old servers set it.
        add(all, text("default_with_oids", Setting.Context.USER, "off"));
        add(all, text("role", Setting.Context.USER, "none"));
        add(all, text("session_authorization", Setting.Context.USER, ""));
        add(
                all,
                new Setting(
                        "seed",
                        Setting.Kind.REAL,
                        null,
                        Setting.Context.USER,
                        -1,
                        1,
                        List.of(),
                        "0",
                        "0",
                        "Ungrouped",
                        "Sets the seed for random-number generation.",
                        null));
        return Map.copyOf(all);
    }

    private static void add(Map<String, Setting> all, Setting setting) {
        all.put(setting.name(), setting);
    }

    private static Setting text(String name, Setting.Context context, String value) {
        return new Setting(
                name,
                Setting.Kind.STRING,
                null,
                context,
                0,
                0,
                List.of(),
                value,
                value,
                "Ungrouped",
                "",
                null);
    }

    private static Setting of(Seed.Row row) {
        var name = row.text("name");
        var value = row.optional("setting");
        var boot = row.optional("boot_val");
        return new Setting(
                name,
                Setting.Kind.valueOf(row.text("vartype").toUpperCase(Locale.ROOT)),
                row.optional("unit"),
                Setting.Context.of(row.text("context")),
                bound(row.optional("min_val")),
                bound(row.optional("max_val")),
                choices(row.optional("enumvals")),
                OWN.getOrDefault(name, value == null ? "" : value),
                boot == null ? "" : boot,
                row.text("category"),
                row.text("short_desc"),
                extra(name, row));
    }

    private static @Nullable String extra(String name, Seed.Row row) {
        if (IGNORED_REPLICATION.matcher(name).matches() && !CLUSTER_WIDE.contains(name)) {
            return SettingEffects.NO_EFFECT;
        }
        var remark = SettingEffects.remark(name);
        return remark == null ? row.optional("extra_desc") : remark;
    }

    private static double bound(@Nullable String text) {
        return text == null
                ? 0
                : text.startsWith("1.79769e") ? Double.MAX_VALUE : Double.parseDouble(text);
    }

    private static List<String> choices(@Nullable String array) {
        if (array == null) {
            return List.of();
        }
        var choices = new ArrayList<String>();
        for (var choice : array.substring(1, array.length() - 1).split(",", -1)) {
            choices.add(choice.replace("\"", ""));
        }
        return List.copyOf(choices);
    }
}
