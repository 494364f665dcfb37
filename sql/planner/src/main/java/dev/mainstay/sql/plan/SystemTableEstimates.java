package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Oids;
import java.util.Map;
import java.util.Set;

/// Built-in estimates for the relations of `pg_catalog`. They are computed, and cheap only if a key
/// selects the rows.
final class SystemTableEstimates {

    private static final Map<String, Integer> ROWS =
            Map.ofEntries(
                    Map.entry("pg_attribute", 3000),
                    Map.entry("pg_proc", 3200),
                    Map.entry("pg_description", 5000),
                    Map.entry("pg_depend", 2000),
                    Map.entry("pg_type", 600),
                    Map.entry("pg_operator", 800),
                    Map.entry("pg_class", 400),
                    Map.entry("pg_index", 150),
                    Map.entry("pg_settings", 350),
                    Map.entry("pg_constraint", 100),
                    Map.entry("pg_collation", 20),
                    Map.entry("pg_am", 7),
                    Map.entry("pg_roles", 10),
                    Map.entry("pg_authid", 10),
                    Map.entry("pg_database", 3),
                    Map.entry("pg_language", 4));

    /// The additional rows for each user-defined relation.
    private static final Map<String, Integer> ROWS_PER_RELATION =
            Map.of(
                    "pg_class",
                    3,
                    "pg_attribute",
                    12,
                    "pg_index",
                    2,
                    "pg_constraint",
                    2,
                    "pg_type",
                    2,
                    "pg_attrdef",
                    1,
                    "pg_depend",
                    5,
                    "pg_statistic",
                    3,
                    "pg_sequence",
                    1);

    private static final int BUILT_IN_RELATIONS = 200;

    private static final Set<String> KEYS =
            Set.of(
                    "oid",
                    "attrelid",
                    "indexrelid",
                    "indrelid",
                    "conrelid",
                    "objoid",
                    "adrelid",
                    "seqrelid",
                    "relname",
                    "objid",
                    "refobjid",
                    "tgrelid",
                    "ev_class",
                    "relnamespace",
                    "starelid",
                    "polrelid",
                    "inhrelid",
                    "inhparent",
                    "enumtypid");

    private static final Set<String> UNIQUE = Set.of("oid", "relname", "indexrelid", "seqrelid");

    private SystemTableEstimates() {}

    static boolean isComputed(Relation relation) {
        return (relation.oid() < Oids.FIRST_USER_OID && relation.storage() == 0)
                || relation.kind() == RelationKind.SEQUENCE;
    }

    static double rows(PlanContext context, Relation relation) {
        if (relation.name().equals("pg_namespace")) {
            return context.catalog().namespaceCount();
        }
        int relations = Math.max(0, context.catalog().relationCount() - BUILT_IN_RELATIONS);
        return ROWS.getOrDefault(relation.name(), 50)
                + (double) relations * ROWS_PER_RELATION.getOrDefault(relation.name(), 0);
    }

    /// Returns whether the rows with one value in this column can be found without computing the
    /// others.
    static boolean isPinnable(Relation relation, int attribute) {
        if (attribute <= 0) {
            return false;
        }
        var column = relation.column(attribute).name();
        return relation.name().equals("pg_constraint")
                ? column.equals("conrelid")
                : KEYS.contains(column);
    }

    /// Returns whether a value of this column is expected to select one row.
    static boolean isKey(Relation relation, int attribute) {
        return relation.oid() < Oids.FIRST_USER_OID
                && attribute > 0
                && UNIQUE.contains(relation.column(attribute).name());
    }
}
