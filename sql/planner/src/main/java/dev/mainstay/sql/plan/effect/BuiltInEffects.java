package dev.mainstay.sql.plan.effect;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Set;

/// The effects of built-in relations and functions. A function that no list names is judged by its
/// volatility; one that reads users' rows must be in [#ROW_READERS].
final class BuiltInEffects {

    /// The oids below this one are PostgreSQL's own functions, without those of extensions.
    private static final int FIRST_OTHER_OID = 10_000;

    /// The stable functions with these results read only clocks and settings.
    private static final Set<Integer> TIME_TYPES =
            Set.of(Oids.DATE, Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ);

    /// The status views of `pg_catalog` besides `pg_stat_*` and `pg_statio_*`.
    private static final Set<String> STATUS_VIEWS =
            words(
                    "pg_locks pg_settings pg_file_settings pg_hba_file_rules pg_replication_slots"
                            + " pg_cursors pg_prepared_statements");

    private static final Set<String> NAME_CATALOGS =
            words("pg_database pg_namespace pg_class pg_index pg_roles pg_user");

    /// The status functions besides `pg_stat_get_*`, those of the schema `ha` among them.
    private static final Set<String> STATUS_FUNCTIONS =
            words(
                    """
                    staleness can_fail cancel terminate pg_cancel_backend pg_terminate_backend
                    pg_blocking_pids pg_lock_status pg_show_all_settings pg_get_replication_slots
                    pg_database_size pg_relation_size pg_table_size pg_indexes_size
                    pg_total_relation_size
                    """);

    /// Clients use the current LSN as a token for reading their own writes.
    private static final Set<String> LOOKUP_FUNCTIONS =
            words(
                    """
                    pg_current_wal_lsn pg_current_wal_flush_lsn pg_current_wal_insert_lsn
                    pg_get_userbyid pg_has_role current_schema current_schemas
                    """);

    /// Functions that read nothing stored, although they are not immutable.
    private static final Set<String> PLAIN_FUNCTIONS =
            words(
                    """
                    pg_is_in_recovery pg_is_wal_replay_paused pg_get_wal_replay_pause_state
                    pg_last_wal_receive_lsn pg_last_wal_replay_lsn pg_last_xact_replay_timestamp
                    pg_backend_pid pg_postmaster_start_time pg_conf_load_time version
                    current_setting current_database current_user session_user
                    inet_server_addr inet_server_port inet_client_addr inet_client_port
                    now clock_timestamp statement_timestamp transaction_timestamp age extract
                    date_part date_trunc timezone date time timestamp timestamptz to_char
                    to_timestamp generate_series concat concat_ws format quote_literal
                    quote_nullable array_to_string to_json to_jsonb row_to_json array_to_json
                    json_build_object json_build_array jsonb_build_object jsonb_build_array
                    """);

    /// The volatile functions that read rows, besides those of the schema `ha`.
    private static final Set<String> ROW_READERS =
            words(
                    """
                    ts_rewrite ts_stat lo_get lo_put lo_open loread lowrite lo_lseek lo_lseek64
                    lo_truncate lo_truncate64 lo_unlink
                    """);

    private BuiltInEffects() {}

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    static Effect read(Relation relation) {
        var name = relation.name();
        if (relation.namespace() == BuiltInObjects.HA) {
            return relation.oid() == BuiltInObjects.ETCD_KEYS ? Effect.READ : Effect.STATUS;
        }
        if (name.startsWith("pg_stat_")
                || name.startsWith("pg_statio_")
                || STATUS_VIEWS.contains(name)) {
            return Effect.STATUS;
        }
        return NAME_CATALOGS.contains(name) ? Effect.LOOKUP : Effect.READ;
    }

    /// Returns what a function reads.
    static List<Effect> reads(Procedure function) {
        var name = function.name();
        if (name.startsWith("pg_stat_get_") || STATUS_FUNCTIONS.contains(name)) {
            return List.of(Effect.STATUS);
        }
        if (function.volatility() == Volatility.IMMUTABLE || PLAIN_FUNCTIONS.contains(name)) {
            return List.of();
        }
        if (function.volatility() == Volatility.VOLATILE
                && (ROW_READERS.contains(name) || function.namespace() == BuiltInObjects.HA)) {
            return List.of(Effect.HIDDEN_READ);
        }
        return List.of(LOOKUP_FUNCTIONS.contains(name) ? Effect.LOOKUP : Effect.READ);
    }

    /// Returns what a function does besides reading.
    static List<Effect> actions(Procedure function) {
        if (function.volatility() != Volatility.VOLATILE) {
            boolean isPure =
                    function.volatility() == Volatility.IMMUTABLE
                            || TIME_TYPES.contains(function.returnType());
            return isPure && function.oid() < FIRST_OTHER_OID ? List.of() : List.of(Effect.LEAK);
        }
        return switch (function.name()) {
            case "gen_random_uuid", "uuid_generate_v4", "uuidv4", "clock_timestamp" -> List.of();
            case "random" -> List.of(Effect.ORDERED);
            case "currval", "uuidv7" -> List.of(Effect.ORDERED, Effect.LEAK);
            case "nextval" -> List.of(Effect.DRAW, Effect.NEXTVAL);
            default -> List.of(Effect.VOLATILE, Effect.LEAK);
        };
    }
}
