package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates range table entries for tables, views, subqueries and WITH items.
final class RangeTable {

    private RangeTable() {}

    /// Adds the table or view that a name in FROM refers to.
    static NamespaceItem table(QueryScope scope, RangeVar name) {
        var relation = relation(scope, name);
        if (relation.definition() != null && relation.kind() == RelationKind.VIEW) {
            return view(scope, relation, name.alias());
        }
        return table(scope, relation, !name.inh(), name.alias(), true);
    }

    private static Relation relation(QueryScope scope, RangeVar name) {
        try {
            return RelationLookup.get(scope.analysis, name);
        } catch (SqlException e) {
            if (name.schemaname() == null && isLaterCte(scope, name.relname())) {
                throw e.withDetail(
                                "There is a WITH item named \"%s\", but it cannot be referenced from this part of the query."
                                        .formatted(name.relname()))
                        .withHint(
                                "Use WITH RECURSIVE, or re-order the WITH items to remove forward"
                                        + " references.");
            }
            throw e;
        }
    }

    private static boolean isLaterCte(QueryScope scope, String name) {
        for (QueryScope at = scope; at != null; at = at.parent) {
            if (at.laterCtes.stream().anyMatch(cte -> cte.ctename().equals(name))) {
                return true;
            }
        }
        return false;
    }

    static NamespaceItem table(
            QueryScope scope,
            Relation relation,
            boolean isOnly,
            @Nullable Alias alias,
            boolean isInFrom) {
        return scope.add(
                entry(relation, isOnly, alias, isInFrom, null), alias == null ? relation.oid() : 0);
    }

    static NamespaceItem past(QueryScope scope, PastTable table, RangeVar name) {
        var relation = table.descriptor();
        var alias = name.alias();
        return scope.add(
                entry(relation, !name.inh(), alias, true, table),
                alias == null ? relation.oid() : 0);
    }

    private static RangeEntry.Table entry(
            Relation relation,
            boolean isOnly,
            @Nullable Alias alias,
            boolean isInFrom,
            @Nullable PastTable past) {
        int count = relation.columns().size();
        var names = new ArrayList<String>(count);
        var types = new ArrayList<Integer>(count);
        var typmods = new ArrayList<Integer>(count);
        for (var column : relation.columns()) {
            names.add(column.isDropped() ? "" : column.name());
            types.add(column.type());
            typmods.add(column.typmod());
        }
        var shown = alias == null ? relation.name() : alias.aliasname();
        rename("table", shown, names, alias);
        return new RangeEntry.Table(
                past == null ? relation.oid() : 0,
                isOnly,
                shown,
                names,
                types,
                typmods,
                isInFrom,
                past,
                null);
    }

    static NamespaceItem view(QueryScope scope, Relation view, @Nullable Alias alias) {
        var query = ViewExpander.inFrom(scope.analysis, view);
        var names = new ArrayList<String>();
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        for (var column : view.columns()) {
            names.add(column.name());
            types.add(column.type());
            typmods.add(column.typmod());
        }
        var shown = alias == null ? view.name() : alias.aliasname();
        rename("table", shown, names, alias);
        var entry = new RangeEntry.Subquery(query, view.oid(), false, shown, names, types, typmods);
        return scope.add(entry, alias == null ? view.oid() : 0);
    }

    static NamespaceItem subquery(
            QueryScope scope, Query query, boolean isLateral, @Nullable Alias alias) {
        var shown = alias == null ? "unnamed_subquery" : alias.aliasname();
        var entry = query.asSubquery(shown);
        var names = new ArrayList<>(entry.columns());
        rename("table", shown, names, alias);
        return scope.add(
                new RangeEntry.Subquery(
                        query, 0, isLateral, shown, names, entry.types(), entry.typmods()),
                0);
    }

    static NamespaceItem cte(
            QueryScope scope, CteItem cte, int levelsUp, boolean isSelf, @Nullable Alias alias) {
        var columns = cte.columns;
        if (columns == null) {
            throw new AssertionError(cte.name());
        }
        var names = new ArrayList<>(columns);
        var shown = alias == null ? cte.name() : alias.aliasname();
        rename("table", shown, names, alias);
        var item =
                scope.add(
                        new RangeEntry.CteReference(
                                cte.name(), levelsUp, isSelf, shown, names, cte.types, cte.typmods),
                        0);
        if (levelsUp > 0 && cte.traversal != null) {
            scope.starWidths.put(item.entry(), cte.width());
        }
        return item;
    }

    /// Gives an entry's columns the names that its alias has for them.
    static void rename(String what, String table, List<String> names, @Nullable Alias alias) {
        if (alias != null) {
            var fields = alias.fieldNames();
            rename(what, table, names, fields.isEmpty() ? alias.colnames() : fields);
        }
    }

    /// Replaces column names by aliases, skipping dropped columns.
    static void rename(String what, String table, List<String> names, List<String> aliases) {
        int next = 0;
        for (int i = 0; i < names.size() && next < aliases.size(); i++) {
            if (!names.get(i).isEmpty()) {
                names.set(i, aliases.get(next++));
            }
        }
        if (next < aliases.size()) {
            long available = names.stream().filter(name -> !name.isEmpty()).count();
            throw SqlErrors.invalidColumnReference(
                    "%s \"%s\" has %d columns available but %d columns specified"
                            .formatted(what, table, available, aliases.size()));
        }
    }
}
