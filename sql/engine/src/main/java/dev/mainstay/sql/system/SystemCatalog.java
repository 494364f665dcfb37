package dev.mainstay.sql.system;

import static dev.mainstay.sql.system.ServerTables.served;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.MemberRequest.StatementDetails;
import dev.mainstay.sql.service.SystemTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Maps each computed relation of `pg_catalog` and `ha` to the code that produces its rows. A
/// relation that is not listed here is refused, so that none is empty by mistake.
public final class SystemCatalog implements SystemTables {

    /// The relations about things that cannot exist here: objects whose DDL is refused, parts of
    /// PostgreSQL's build, memory and storage, and its claims of conformance to the standard.
    private static final String EMPTY =
            """
            pg_event_trigger pg_foreign_data_wrapper pg_foreign_server pg_foreign_table
            pg_ident_file_mappings pg_parameter_acl pg_prepared_xacts pg_rules pg_seclabel
            pg_seclabels pg_shseclabel pg_transform pg_user_mapping pg_user_mappings

            pg_aios pg_backend_memory_contexts pg_config pg_conversion pg_shmem_allocations
            pg_shmem_allocations_numa pg_stat_io pg_stat_progress_basebackup
            pg_stat_progress_vacuum pg_stat_recovery_prefetch pg_stat_slru

            _pg_foreign_data_wrappers _pg_foreign_servers _pg_foreign_table_columns
            _pg_foreign_tables _pg_user_mappings column_options foreign_data_wrapper_options
            foreign_data_wrappers foreign_server_options foreign_servers foreign_table_options
            foreign_tables transforms user_mapping_options user_mappings
            sql_features sql_implementation_info sql_parts sql_sizing
            """;

    private static final Map<String, SystemScan.Table> TABLES = tables();

    private final Env env;

    public SystemCatalog(Env env) {
        this.env = env;
    }

    @Override
    public Iterator<@Nullable Object[]> rows(int relation, Map<Integer, @Nullable Object> pins) {
        var described = env.catalog().relation(relation);
        var table = described == null ? null : TABLES.get(name(described));
        var rows = new ArrayList<@Nullable Object[]>();

        if (described != null && described.sequence() != null) {
            var state = env.engine().sequences().state(relation);
            rows.add(
                    new SystemRowBuilder(3)
                            .int8(state.last())
                            .int8(state.reserved())
                            .flag(state.isCalled())
                            .build());
        } else if (table != null) {
            var variant = Shape18.variant(relation);
            return variant == null
                    ? table.open(new SystemScan(pins, env))
                    : new VariantRows(
                            variant,
                            table.open(new SystemScan(VariantRows.basePins(variant, pins), env)));
        } else if (described != null) {
            throw SqlException.unsupported("reading " + described.name());
        }
        return rows.iterator();
    }

    private static String name(Relation relation) {
        return relation.namespace() == BuiltInObjects.HA
                ? "ha." + relation.name()
                : relation.name();
    }

    private static Map<String, SystemScan.Table> tables() {
        var tables = new HashMap<String, SystemScan.Table>();
        addGrouped(tables, "pg_class", RelationTables::classes, "oid", "relname", "relnamespace");
        addGrouped(tables, "pg_attribute", AttributeTable::read, "attrelid");
        addGrouped(tables, "pg_attrdef", RelationTables::defaults, "adrelid");
        addGrouped(tables, "pg_rewrite", RelationTables::rules, "ev_class");
        tables.put("pg_sequence", RelationTables::sequences);
        addGrouped(tables, "pg_index", IndexTables::indexes, "indexrelid", "indrelid");
        addGrouped(tables, "pg_constraint", IndexTables::constraints, "conrelid");
        addGrouped(tables, "pg_trigger", TriggerRows::read, "tgrelid");
        addGrouped(tables, "pg_policy", PolicyRows::read, "polrelid");
        addGrouped(tables, "pg_inherits", InheritanceTables::links, "inhrelid", "inhparent");
        tables.put("pg_partitioned_table", InheritanceTables::keys);
        addCached(tables, "pg_type", TypeTables::types, "oid", "typname");
        addCached(tables, "pg_enum", TypeTables::labels, "enumtypid");
        addCached(tables, "pg_namespace", ObjectTables::namespaces, "oid", "nspname");
        tables.put("pg_collation", CollationRows::read);
        tables.put("pg_authid", ObjectTables::roles);
        addCached(tables, "pg_auth_members", MembershipRows::read);
        tables.put("pg_database", ObjectTables::databases);
        tables.put("pg_tablespace", ObjectTables::tablespaces);
        addCached(tables, "pg_description", ObjectTables::descriptions, "objoid");
        tables.put("pg_shdescription", ObjectTables::sharedDescriptions);
        tables.put("pg_db_role_setting", ObjectTables::settings);
        tables.put("pg_default_acl", ObjectTables::defaultGrants);
        addCached(tables, "pg_depend", ObjectDependencies::read, "objid", "refobjid");
        tables.put("pg_shdepend", RoleDependencies.table());
        addCached(tables, "pg_init_privs", ExtensionTables::initialPrivileges, "objoid");
        tables.put("pg_extension", ExtensionTables::installed);
        tables.put("pg_available_extensions", ExtensionTables::available);
        tables.put("pg_available_extension_versions", ExtensionTables::versions);
        tables.put("pg_statistic", new StatisticRows());
        tables.put("pg_statistic_ext", ExtendedStatisticsRows::read);
        tables.put("pg_proc", new ExtensionTables.Procedures());
        tables.put("pg_settings", ServerTables::settings);
        tables.put("pg_file_settings", ServerTables::systemSettings);
        tables.put("pg_timezone_abbrevs", ServerTables::timeZoneAbbreviations);
        tables.put("pg_timezone_names", ServerTables::timeZones);
        ExtendedStatisticsData.addTo(tables);
        PublicationTables.addTo(tables);
        TextSearchTables.addTo(tables);
        ClusterTables.addTo(tables);
        SubscriptionTables.addTo(tables);
        addServed(tables);
        seeds(tables);
        OperatorRows.addTo(tables);
        // LargeObjectRows adds the rows of these two.
        tables.put("pg_largeobject", _ -> {});
        tables.put("pg_largeobject_metadata", _ -> {});
        for (var name : EMPTY.strip().split("\\s+", -1)) {
            tables.put(name, _ -> {});
        }
        return tables;
    }

    private static void addServed(Map<String, SystemScan.Table> tables) {
        for (var name :
                new String[] {
                    "pg_cursors",
                    "pg_locks",
                    "pg_prepared_statements",
                    "pg_stat_activity",
                    "pg_stat_archiver",
                    "pg_stat_bgwriter",
                    "pg_stat_database",
                    "pg_stat_database_conflicts",
                    "pg_stat_progress_analyze",
                    "pg_stat_progress_cluster",
                    "pg_stat_progress_copy",
                    "pg_stat_progress_create_index",
                    "pg_stat_ssl",
                    "pg_stat_wal"
                }) {
            tables.put(name, served(name));
        }
        tables.put("ha.activity", served("ha.activity"));
        tables.put("ha.locks", served("ha.locks"));
        tables.put("ha.jobs", served("ha.jobs"));
        tables.put("ha.load_history", served("ha.load_history"));
        tables.put("ha.load_by_minute", served("ha.load_by_minute"));
        tables.put("ha.index_scans", served("ha.index_scans"));
        tables.put("ha.progress", served("ha.progress"));
        tables.put("ha.pg_stat_statements", served("ha.pg_stat_statements"));
        tables.put("ha.stat_statements", served("ha.stat_statements"));
        for (var kind : StatementDetails.Kind.values()) {
            tables.put("ha." + kind.view(), new StatementTable(kind));
        }
    }

    private static void seeds(Map<String, SystemScan.Table> tables) {
        var owner = SeedRows.OWNER;
        seed(tables, "pg_aggregate", Map.of());
        seed(tables, "pg_am", Map.of());
        seed(tables, "pg_amop", Map.of());
        seed(tables, "pg_amproc", Map.of());
        seed(tables, "pg_cast", Map.of());

        seed(tables, "pg_language", Map.of("lanowner", owner));
        seed(tables, "pg_opclass", Map.of("opcowner", owner));
        seed(
                tables,
                "pg_operator",
                Map.of("oprowner", owner, "oprnamespace", (long) BuiltInObjects.PG_CATALOG));
        seed(tables, "pg_opfamily", Map.of("opfowner", owner));
        tables.put("pg_range", TypeTables::ranges);
    }

    private static void addCached(
            Map<String, SystemScan.Table> tables,
            String name,
            SystemScan.Table source,
            String... keys) {
        tables.put(name, new CachedRelation(name, source, false, keys));
    }

    /// Adds a cached relation whose source obeys [SystemScan#part].
    private static void addGrouped(
            Map<String, SystemScan.Table> tables,
            String name,
            SystemScan.Table source,
            String... keys) {
        tables.put(name, new CachedRelation(name, source, true, keys));
    }

    private static void seed(
            Map<String, SystemScan.Table> tables, String name, Map<String, Object> constants) {
        tables.put(name, new SeedRows(name, name, constants));
    }
}
