package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resolves column and table names against the items of FROM, from the innermost query outwards.
/// PostgreSQL: `parse_relation.c`.
final class ColumnLookup {

    private static final Map<String, NamespaceItem.Column> SYSTEM_COLUMNS =
            Map.of(
                    "ctid", system(-1, Oids.TID),
                    "xmin", system(-2, Oids.XID),
                    "cmin", system(-3, Oids.CID),
                    "xmax", system(-4, Oids.XID),
                    "cmax", system(-5, Oids.CID),
                    "tableoid", system(-6, Oids.OID));

    /// An item, and how many query levels further out it is.
    record Found(NamespaceItem item, int levelsUp) {}

    private ColumnLookup() {}

    private static NamespaceItem.Column system(int attribute, int type) {
        return new NamespaceItem.Column(0, attribute, type, -1);
    }

    static boolean isSystemColumn(String name) {
        return SYSTEM_COLUMNS.containsKey(name);
    }

    /// Returns the column with this name, or null. With `isLocal`, outer queries are not searched.
    static Expr.@Nullable Var column(QueryScope scope, String name, boolean isLocal, int location) {
        int levelsUp = 0;
        for (QueryScope at = scope; at != null; at = at.parent) {
            Expr.Var found = null;
            for (var item : at.namespace) {
                if (!item.areColumnsVisible() || (item.isLateralOnly() && !at.isLateral)) {
                    continue;
                }
                var column = columnOf(scope, item, levelsUp, name, location);
                if (column != null) {
                    if (found != null) {
                        throw ambiguousColumn(name, location);
                    }
                    checkLateral(item, location);
                    found = column;
                }
            }
            if (found != null || isLocal) {
                return found;
            }
            levelsUp++;
        }
        return null;
    }

    /// Returns the item's column with this name, or null.
    static Expr.@Nullable Var columnOf(
            QueryScope scope, NamespaceItem item, int levelsUp, String name, int location) {
        var names = item.names();
        int found = -1;
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equals(name)) {
                if (found >= 0) {
                    throw ambiguousColumn(name, location);
                }
                found = i;
            }
        }
        if (found >= 0) {
            return variable(item.columns().get(found), levelsUp, location);
        }
        var system = SYSTEM_COLUMNS.get(name);
        if (system == null || !(item.range() instanceof RangeEntry.Table)) {
            return null;
        }
        checkSystemColumn(scope, name, location);
        return new Expr.Var(
                item.entry(), system.attribute(), system.type(), -1, levelsUp, location);
    }

    static Expr.Var variable(NamespaceItem.Column column, int levelsUp, int location) {
        return new Expr.Var(
                column.entry(),
                column.attribute(),
                column.type(),
                column.typmod(),
                levelsUp,
                location);
    }

    private static void checkSystemColumn(QueryScope scope, String name, int location) {
        if (scope.kind == ExpressionKind.CHECK && !name.equals("tableoid")) {
            throw SqlErrors.invalidColumnReference(
                            "system column \""
                                    + name
                                    + "\" reference in check constraint is invalid")
                    .at(location);
        }
        if (scope.kind == ExpressionKind.GENERATED && !name.equals("tableoid")) {
            throw SqlErrors.invalidColumnReference(
                            "cannot use system column \""
                                    + name
                                    + "\" in column generation expression")
                    .at(location);
        }
    }

    private static SqlException ambiguousColumn(String name, int location) {
        return new SqlException(
                        SqlState.AMBIGUOUS_COLUMN, "column reference \"" + name + "\" is ambiguous")
                .at(location);
    }

    /// Returns the item that `alias` or `schema.table` names, or null.
    static @Nullable Found table(
            QueryScope scope, @Nullable String schema, String name, int location) {
        int relation = 0;
        if (schema != null) {
            var catalog = scope.analysis.catalog;
            var namespace = catalog.namespace(schema);
            var known = namespace == null ? null : catalog.relation(namespace.oid(), name);
            if (known == null) {
                return null;
            }
            relation = Shape18.shownOid(known.oid());
        }
        int levelsUp = 0;
        for (QueryScope at = scope; at != null; at = at.parent) {
            var found = tableIn(at, relation, name, location);
            if (found == null && relation == 0 && at.returning != null) {
                found = at.returning.row(name);
            }
            if (found != null) {
                return new Found(found, levelsUp);
            }
            levelsUp++;
        }
        return null;
    }

    private static @Nullable NamespaceItem tableIn(
            QueryScope scope, int relation, String name, int location) {
        NamespaceItem found = null;
        for (var item : scope.namespace) {
            boolean fits =
                    relation == 0
                            ? item.alias().equals(name)
                            : Shape18.shownOid(item.relation()) == relation;
            if (!fits || !item.isTableVisible() || (item.isLateralOnly() && !scope.isLateral)) {
                continue;
            }
            if (found != null) {
                throw new SqlException(
                                SqlState.AMBIGUOUS_ALIAS,
                                "table reference \"" + name + "\" is ambiguous")
                        .at(location);
            }
            checkLateral(item, location);
            found = item;
        }
        return found;
    }

    private static void checkLateral(NamespaceItem item, int location) {
        if (item.isLateralOnly() && !item.isLateralAllowed()) {
            throw SqlErrors.invalidColumnReference(
                            "invalid reference to FROM-clause entry for table \""
                                    + item.alias()
                                    + "\"")
                    .withDetail(
                            "The combining JOIN type must be INNER or LEFT for a LATERAL"
                                    + " reference.")
                    .at(location);
        }
    }

    /// Throws 42712 if an added item has the name of an existing item.
    static void checkNew(List<NamespaceItem> present, List<NamespaceItem> added) {
        for (var item : added) {
            if (!item.isTableVisible()) {
                continue;
            }
            for (var other : present) {
                if (other.isTableVisible() && other.alias().equals(item.alias())) {
                    // Tables of the same name in different schemas can be told apart by the schema.
                    if (item.relation() != 0
                            && other.relation() != 0
                            && item.relation() != other.relation()) {
                        continue;
                    }
                    throw new SqlException(
                            SqlState.DUPLICATE_ALIAS,
                            "table name \"" + item.alias() + "\" specified more than once");
                }
            }
        }
    }
}
