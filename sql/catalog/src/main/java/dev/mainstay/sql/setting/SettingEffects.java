package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The table of what each of PostgreSQL's settings does in Mainstay. No value is accepted and then
/// ignored, unless ignoring it can neither change a result nor weaken a protection.
///
/// The table has every setting that can be given a value in any way, except Mainstay's own, which
/// are all obeyed. A setting that the table lacks can only be read.
final class SettingEffects {

    static final String NO_EFFECT = "Has no effect in Mainstay.";

    sealed interface Effect {}

    /// Every valid value works.
    record Obeyed() implements Effect {}

    /// Only these values work, and any other is refused.
    record Limited(List<String> values) implements Effect {}

    /// Every valid value is accepted, and none does anything.
    ///
    /// @param reason why no result and no protection depends on the value
    record Harmless(String reason) implements Effect {}

    private static final Map<String, Effect> TABLE = new HashMap<>();

    static {
        add(
                new Obeyed(),
                """
                DateStyle IntervalStyle TimeZone bytea_output client_encoding extra_float_digits
                lc_monetary quote_all_identifiers

                application_name check_function_bodies client_min_messages createrole_self_grant
                default_text_search_config default_with_oids lo_compat_privileges
                restrict_nonsystem_relation_kind role row_security scram_iterations search_path
                seed session_authorization session_replication_role

                default_transaction_deferrable default_transaction_isolation
                default_transaction_read_only synchronous_commit transaction_deferrable
                transaction_isolation transaction_read_only

                deadlock_timeout idle_in_transaction_session_timeout idle_session_timeout
                lock_timeout maintenance_work_mem max_connections reserved_connections
                statement_timeout superuser_reserved_connections temp_file_limit
                transaction_timeout work_mem

                client_connection_check_interval tcp_keepalives_count tcp_keepalives_idle
                tcp_keepalives_interval

                cursor_tuple_fraction enable_bitmapscan enable_hashagg enable_hashjoin
                enable_incremental_sort enable_indexonlyscan enable_indexscan enable_memoize
                enable_mergejoin enable_nestloop enable_partition_pruning enable_seqscan
                enable_sort plan_cache_mode constraint_exclusion

                max_parallel_maintenance_workers max_parallel_workers
                max_parallel_workers_per_gather min_parallel_index_scan_size
                min_parallel_table_scan_size parallel_leader_participation

                autovacuum autovacuum_analyze_scale_factor autovacuum_analyze_threshold
                autovacuum_naptime compute_query_id track_functions

                archive_timeout idle_replication_slot_timeout logical_decoding_work_mem
                max_replication_slots max_slot_wal_keep_size recovery_min_apply_delay
                synchronous_standby_names wal_receiver_timeout wal_retrieve_retry_interval
                wal_sender_timeout

                log_autovacuum_min_duration log_connections log_disconnections log_duration
                log_error_verbosity log_line_prefix log_lock_waits log_min_duration_sample
                log_min_duration_statement log_min_error_statement log_min_messages
                log_parameter_max_length log_parameter_max_length_on_error
                log_replication_commands log_statement log_statement_sample_rate log_temp_files
                log_timezone log_transaction_sample_rate

                auto_explain.log_analyze auto_explain.log_buffers auto_explain.log_format
                auto_explain.log_level auto_explain.log_min_duration
                auto_explain.log_nested_statements auto_explain.log_parameter_max_length
                auto_explain.log_settings auto_explain.log_timing auto_explain.log_triggers
                auto_explain.log_verbose auto_explain.log_wal auto_explain.sample_rate

                local_preload_libraries session_preload_libraries shared_preload_libraries
                hnsw.ef_search ivfflat.probes pg_stat_statements.track_utility
                pg_trgm.similarity_threshold pg_trgm.strict_word_similarity_threshold
                pg_trgm.word_similarity_threshold plpgsql.check_asserts plpgsql.variable_conflict
                """);

        limit(
                """
                array_nulls pgcrypto.builtin_crypto_enabled standard_conforming_strings
                track_activities track_counts
                """,
                "on");
        limit(
                """
                debug_print_parse debug_print_plan debug_print_rewritten exit_on_error
                ignore_checksum_failure log_executor_stats log_lock_failures log_parser_stats
                log_planner_stats log_statement_stats pg_stat_statements.track_planning
                plpgsql.print_strict_params trace_notify trace_sort track_cost_delay_timing
                track_io_timing track_wal_io_timing transform_null_equals zero_damaged_pages
                """,
                "off");
        limit("backslash_quote", "safe_encoding", "on");
        limit("backtrace_functions extension_destdir", "");
        limit("default_tablespace", "", "pg_default");
        limit("gin_fuzzy_search_limit tcp_user_timeout", "0");
        limit("icu_validation_level", "disabled");
        limit("max_stack_depth", "2048");
        limit("password_encryption", "scram-sha-256");
        limit("pg_stat_statements.track", "top", "none");
        limit("plpgsql.extra_errors plpgsql.extra_warnings", "none");
        limit("stats_fetch_consistency", "none");
        limit("timezone_abbreviations", "Default");

        add(
                new Harmless("It only chooses among plans that give the same rows."),
                """
                cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost
                debug_parallel_query default_statistics_target effective_cache_size
                enable_async_append enable_distinct_reordering enable_gathermerge
                enable_group_by_reordering enable_material enable_parallel_append
                enable_parallel_hash enable_partitionwise_aggregate enable_partitionwise_join
                enable_presorted_aggregate enable_self_join_elimination enable_tidscan
                force_parallel_mode from_collapse_limit geqo geqo_effort geqo_generations
                geqo_pool_size geqo_seed geqo_selection_bias geqo_threshold join_collapse_limit
                parallel_setup_cost parallel_tuple_cost random_page_cost
                recursive_worktable_factor seq_page_cost
                """);
        add(
                new Harmless("It only changes the speed of PostgreSQL's executor."),
                """
                debug_discard_caches debug_logical_replication_streaming hash_mem_multiplier jit
                jit_above_cost jit_debugging_support jit_dump_bitcode jit_expressions
                jit_inline_above_cost jit_optimize_above_cost jit_profiling_support
                jit_tuple_deforming synchronize_seqscans temp_buffers update_process_title
                """);
        add(
                new Harmless("It only tunes PostgreSQL's storage."),
                """
                backend_flush_after commit_delay commit_siblings default_toast_compression
                effective_io_concurrency file_copy_method gin_pending_list_limit io_combine_limit
                maintenance_io_concurrency vacuum_buffer_usage_limit vacuum_cost_delay
                vacuum_cost_limit vacuum_cost_page_dirty vacuum_cost_page_hit
                vacuum_cost_page_miss vacuum_failsafe_age vacuum_freeze_min_age
                vacuum_freeze_table_age vacuum_max_eager_freeze_failure_rate
                vacuum_multixact_failsafe_age vacuum_multixact_freeze_min_age
                vacuum_multixact_freeze_table_age vacuum_truncate wal_compression
                wal_consistency_checking wal_init_zero wal_recycle wal_skip_threshold
                """);
        add(
                new Harmless("A vector search always goes on until its LIMIT is filled, in order."),
                """
                hnsw.iterative_scan hnsw.max_scan_tuples hnsw.scan_mem_multiplier
                ivfflat.iterative_scan ivfflat.max_probes
                """);
        add(
                new Harmless("It only concerns things that are refused."),
                """
                allow_in_place_tablespaces allow_system_table_mods debug_pretty_print
                dynamic_library_path escape_string_warning event_triggers md5_password_warnings
                xmlbinary xmloption
                """);
        add(
                new Harmless("All valid values mean the same."),
                "default_table_access_method lc_messages lc_numeric lc_time temp_tablespaces");
    }

    private SettingEffects() {}

    private static void limit(String names, String... values) {
        add(new Limited(List.of(values)), names);
    }

    private static void add(Effect effect, String names) {
        for (var name : names.strip().split("\\s+", -1)) {
            var earlier = TABLE.put(name, effect);
            assert earlier == null : name;
        }
    }

    /// Returns the table, by the names that `pg_settings` shows.
    static Map<String, Effect> table() {
        return Map.copyOf(TABLE);
    }

    /// Throws 0A000 if a setting does not work with a valid value, which is in its base unit.
    static void checkSupported(Setting setting, String value) {
        if (TABLE.get(setting.name()) instanceof Limited(var values)
                && values.stream().noneMatch(value::equalsIgnoreCase)) {
            throw SqlErrors.notSupported(
                            "value \"%s\" of parameter \"%s\" is not supported"
                                    .formatted(setting.show(value), setting.name()))
                    .withHint("Available values: " + quoted(values) + ".");
        }
    }

    /// Returns the text that replaces PostgreSQL's in `pg_settings.extra_desc`, or null.
    static @Nullable String remark(String name) {
        return switch (TABLE.get(name)) {
            case Limited(var values) -> "Can only be " + quoted(values) + " in Mainstay.";
            case Harmless(var reason) -> NO_EFFECT + " " + reason;
            case Obeyed _ -> null;
            case null -> null;
        };
    }

    static boolean isHarmless(String name) {
        return TABLE.get(name) instanceof Harmless;
    }

    private static String quoted(List<String> values) {
        return '"' + String.join("\" or \"", values) + '"';
    }
}
