package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import java.util.List;
import java.util.Set;

/// Recognizes the queries that only report on the node or the cluster, and so must answer without a
/// majority. The rules list what is known to be harmless: no query that can reach a user's rows,
/// sequences or code is diagnostic.
///
/// A diagnostic query may look up the names of objects, but only beside a status view or function.
/// A query of the catalog alone decides what a migration does, and must never be stale.
final class DiagnosticQuery {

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

    /// Functions that are allowed only beside a status. Clients use the current LSN as a token for
    /// reading their own writes.
    private static final Set<String> STATE_FUNCTIONS =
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

    private final CatalogView catalog;
    private boolean readsStatus;
    private boolean readsState;
    private boolean isHarmless = true;

    private DiagnosticQuery(CatalogView catalog) {
        this.catalog = catalog;
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    /// Returns whether an analyzed query, whose functions are not inlined yet, is diagnostic.
    static boolean matches(Query query, List<Integer> parameterTypes, CatalogView catalog) {
        var check = new DiagnosticQuery(catalog);
        check.query(query);
        parameterTypes.forEach(check::type);
        return check.isHarmless && (check.readsStatus || !check.readsState);
    }

    private void query(Query query) {
        isHarmless &= query.command == Query.Command.SELECT && query.rowMarks.isEmpty();
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.Table table) {
                relation(table.relation());
            } else if (entry instanceof RangeEntry.Subquery subquery) {
                if (subquery.view() == 0) {
                    query(subquery.query());
                } else {
                    relation(subquery.view());
                }
            }
        }
        if (isHarmless) {
            query.ctes.forEach(cte -> query(cte.query()));
            QueryTree.each(query, this::expression);
        }
    }

    private void relation(int oid) {
        var relation = CatalogKeys.isUserDefined(oid) ? null : catalog.relation(oid);
        if (relation == null || oid == BuiltInObjects.ETCD_KEYS) {
            isHarmless = false;
        } else if (relation.namespace() == BuiltInObjects.HA || isStatusView(relation.name())) {
            readsStatus = true;
        } else {
            readsState = true;
            isHarmless &= NAME_CATALOGS.contains(relation.name());
        }
    }

    private static boolean isStatusView(String name) {
        return name.startsWith("pg_stat_")
                || name.startsWith("pg_statio_")
                || STATUS_VIEWS.contains(name);
    }

    private void expression(Expr node) {
        type(node.type());
        switch (node) {
            case Expr.SubLink link -> query(link.query());
            case Expr.FunctionCall call -> function(call.function());
            case Expr.AggregateCall call -> requireBuiltIn(call.function());
            case Expr.WindowCall call -> requireBuiltIn(call.function());
            case Expr.NextValue _ -> isHarmless = false;
            default -> requireBuiltIn(ExprTree.function(node));
        }
        if (isHarmless) {
            ExprTree.each(node, this::expression);
        }
    }

    /// A user's type may be or contain a domain, whose check can read any table.
    private void type(int oid) {
        requireBuiltIn(oid);
        var type = isHarmless ? catalog.type(oid) : null;
        readsState |=
                type != null && (type.name().startsWith("reg") || type.name().startsWith("_reg"));
    }

    private void requireBuiltIn(int oid) {
        isHarmless &= !CatalogKeys.isUserDefined(oid);
    }

    private void function(int oid) {
        var function = BuiltInProcedures.of(oid);
        if (function == null) {
            isHarmless = false;
            return;
        }
        var name = function.name();
        if (name.startsWith("pg_stat_get_") || STATUS_FUNCTIONS.contains(name)) {
            readsStatus = true;
        } else if (STATE_FUNCTIONS.contains(name)) {
            readsState = true;
        } else {
            isHarmless &=
                    function.volatility() == Volatility.IMMUTABLE || PLAIN_FUNCTIONS.contains(name);
        }
    }
}
