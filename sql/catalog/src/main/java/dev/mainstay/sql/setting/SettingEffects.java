package dev.mainstay.sql.setting;

import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records which of PostgreSQL's settings have an effect in Mainstay. A setting that a session can
/// change is either obeyed, or fixed at the one value that describes what Mainstay does, or
/// ignored. Settings in neither list are ignored, and `pg_settings` says so.
final class SettingEffects {

    static final String NO_EFFECT = "Has no effect in Mainstay.";

    private static final Set<String> OBEYED =
            Set.of(
                    "DateStyle",
                    "IntervalStyle",
                    "TimeZone",
                    "application_name",
                    "bytea_output",
                    "check_function_bodies",
                    "client_connection_check_interval",
                    "client_encoding",
                    "client_min_messages",
                    "compute_query_id",
                    "createrole_self_grant",
                    "cursor_tuple_fraction",
                    "deadlock_timeout",
                    "default_text_search_config",
                    "default_transaction_deferrable",
                    "default_transaction_isolation",
                    "default_transaction_read_only",
                    "enable_bitmapscan",
                    "enable_hashagg",
                    "enable_hashjoin",
                    "enable_incremental_sort",
                    "enable_indexonlyscan",
                    "enable_memoize",
                    "enable_mergejoin",
                    "enable_nestloop",
                    "enable_seqscan",
                    "enable_sort",
                    "extra_float_digits",
                    "hnsw.ef_search",
                    "idle_in_transaction_session_timeout",
                    "idle_session_timeout",
                    "ivfflat.probes",
                    "lo_compat_privileges",
                    "lock_timeout",
                    "log_duration",
                    "log_error_verbosity",
                    "log_lock_waits",
                    "log_min_duration_sample",
                    "log_min_duration_statement",
                    "log_min_error_statement",
                    "log_min_messages",
                    "log_parameter_max_length",
                    "log_parameter_max_length_on_error",
                    "log_replication_commands",
                    "log_statement",
                    "log_statement_sample_rate",
                    "log_temp_files",
                    "log_transaction_sample_rate",
                    "logical_decoding_work_mem",
                    "maintenance_work_mem",
                    "max_parallel_maintenance_workers",
                    "max_parallel_workers",
                    "max_parallel_workers_per_gather",
                    "min_parallel_index_scan_size",
                    "min_parallel_table_scan_size",
                    "parallel_leader_participation",
                    "pg_stat_statements.track",
                    "pg_stat_statements.track_utility",
                    "pg_trgm.similarity_threshold",
                    "pg_trgm.strict_word_similarity_threshold",
                    "pg_trgm.word_similarity_threshold",
                    "plan_cache_mode",
                    "plpgsql.check_asserts",
                    "plpgsql.variable_conflict",
                    "row_security",
                    "search_path",
                    "session_preload_libraries",
                    "session_replication_role",
                    "statement_timeout",
                    "synchronous_commit",
                    "tcp_keepalives_count",
                    "tcp_keepalives_idle",
                    "tcp_keepalives_interval",
                    "temp_file_limit",
                    "track_functions",
                    "transaction_deferrable",
                    "transaction_isolation",
                    "transaction_read_only",
                    "transaction_timeout",
                    "wal_sender_timeout",
                    "work_mem");

    /// Settings for which any other value would promise different results or a protection that
    /// Mainstay does not give. Dumps and drivers set some of them, so SET warns and keeps the value
    /// instead of failing.
    private static final Map<String, String> FIXED =
            Map.ofEntries(
                    Map.entry("array_nulls", "on"),
                    Map.entry("backslash_quote", "safe_encoding"),
                    Map.entry("backtrace_functions", ""),
                    Map.entry("debug_pretty_print", "on"),
                    Map.entry("debug_print_parse", "off"),
                    Map.entry("debug_print_plan", "off"),
                    Map.entry("debug_print_rewritten", "off"),
                    Map.entry("exit_on_error", "off"),
                    Map.entry("local_preload_libraries", ""),
                    Map.entry("log_executor_stats", "off"),
                    Map.entry("log_lock_failures", "off"),
                    Map.entry("log_parser_stats", "off"),
                    Map.entry("log_planner_stats", "off"),
                    Map.entry("log_statement_stats", "off"),
                    Map.entry("password_encryption", "scram-sha-256"),
                    Map.entry("pg_stat_statements.track_planning", "off"),
                    Map.entry("plpgsql.extra_errors", "none"),
                    Map.entry("plpgsql.extra_warnings", "none"),
                    Map.entry("plpgsql.print_strict_params", "off"),
                    Map.entry("quote_all_identifiers", "off"),
                    Map.entry("scram_iterations", "4096"),
                    Map.entry("standard_conforming_strings", "on"),
                    Map.entry("tcp_user_timeout", "0"),
                    Map.entry("timezone_abbreviations", "Default"),
                    Map.entry("trace_notify", "off"),
                    Map.entry("trace_sort", "off"),
                    Map.entry("track_activities", "on"),
                    Map.entry("track_cost_delay_timing", "off"),
                    Map.entry("track_counts", "on"),
                    Map.entry("track_io_timing", "off"),
                    Map.entry("track_wal_io_timing", "off"),
                    Map.entry("transform_null_equals", "off"));

    private static final Set<String> PRELOADS =
            Set.of("session_preload_libraries", "shared_preload_libraries");

    private static final String TRACKED_STATEMENTS = "pg_stat_statements.track";

    private SettingEffects() {}

    /// Returns whether a setting takes only some of the values that PostgreSQL takes.
    static boolean isRestricted(String name) {
        return FIXED.containsKey(name)
                || PRELOADS.contains(name)
                || name.equals(TRACKED_STATEMENTS);
    }

    /// Returns the only value that the setting can have, or null if it is not fixed.
    static @Nullable String fixedValue(String name) {
        return FIXED.get(name);
    }

    /// Returns the value that the setting takes when it is given `value`, and warns if a fixed
    /// setting keeps another one.
    static String supportedValue(String name, String value, Consumer<String> warn) {
        if (PRELOADS.contains(name)) {
            return BuiltInLibraries.retain(value, warn);
        }
        if (name.equals(TRACKED_STATEMENTS) && value.equals("all")) {
            warn.accept("parameter \"" + name + "\" becomes \"top\": \"all\" is not supported");
            return "top";
        }
        var fixed = FIXED.get(name);
        if (fixed != null && !fixed.equalsIgnoreCase(value.replace("\"", ""))) {
            warn.accept(
                    "parameter \"%s\" stays \"%s\": \"%s\" is not supported"
                            .formatted(name, fixed, value));
        }
        return fixed == null ? value : fixed;
    }

    /// Returns the text that replaces PostgreSQL's in `pg_settings.extra_desc`, or null.
    static @Nullable String remark(String name, Setting.Context context) {
        if (FIXED.containsKey(name)) {
            return "Cannot be changed in Mainstay: SET warns and keeps the value.";
        }
        boolean isSettable =
                context == Setting.Context.USER || context == Setting.Context.SUPERUSER;
        boolean isObeyed =
                OBEYED.contains(name) || name.startsWith("ha.") || name.startsWith("auto_explain.");
        return isSettable && !isObeyed ? NO_EFFECT : null;
    }
}
