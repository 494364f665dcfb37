package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Texts;
import org.jspecify.annotations.Nullable;

/// Builds the errors for unknown columns and tables, with a hint at similar names.
final class UnknownNameErrors {

    private static final int MAX_DISTANCE = 3;

    private int distance = MAX_DISTANCE + 1;
    private @Nullable String first;
    private @Nullable String second;

    private UnknownNameErrors() {}

    static SqlException table(
            QueryScope scope, @Nullable String schema, String name, int location) {
        for (QueryScope at = scope; at != null; at = at.parent) {
            for (int i = 1; i <= at.query.range.size(); i++) {
                var entry = at.entry(i);
                if (entry.alias().equals(name) || isTable(scope, entry, schema, name)) {
                    return unreachable(scope, entry, name).at(location);
                }
            }
        }
        return SqlErrors.undefinedTable("missing FROM-clause entry for table \"" + name + "\"")
                .at(location);
    }

    private static boolean isTable(
            QueryScope scope, RangeEntry entry, @Nullable String schema, String name) {
        int relation =
                switch (entry) {
                    case RangeEntry.Table table -> table.relation();
                    case RangeEntry.Subquery view -> view.view();
                    default -> 0;
                };
        if (entry instanceof RangeEntry.CteReference cte) {
            return schema == null && cte.name().equals(name);
        }
        var meant = relation == 0 ? null : RelationLookup.find(scope.analysis, schema, name);
        return meant != null && meant.oid() == relation;
    }

    private static SqlException unreachable(QueryScope scope, RangeEntry entry, String name) {
        var alias = entry.alias();
        var visible = alias.equals(name) ? null : ColumnLookup.table(scope, null, alias, 0);
        return SqlErrors.undefinedTable(
                        "invalid reference to FROM-clause entry for table \"" + name + "\"")
                .withHint(
                        visible != null && visible.item().range().equals(entry)
                                ? "Perhaps you meant to reference the table alias \""
                                        + alias
                                        + "\"."
                                : "There is an entry for table \""
                                        + alias
                                        + "\", but it cannot be referenced from this part of the"
                                        + " query.");
    }

    static SqlException column(
            QueryScope scope, @Nullable String table, String name, int location) {
        var message =
                table == null
                        ? "column \"" + name + "\" does not exist"
                        : "column " + table + "." + name + " does not exist";
        var error = SqlErrors.undefinedColumn(message).at(location);
        var hint = new UnknownNameErrors().hint(scope, table, name);
        return hint == null ? error : error.withHint(hint);
    }

    private @Nullable String hint(QueryScope scope, @Nullable String table, String name) {
        for (QueryScope at = scope; at != null; at = at.parent) {
            for (var entry : at.query.range) {
                if (entry instanceof RangeEntry.Join) {
                    continue;
                }
                int penalty = table == null ? 0 : Texts.editDistance(table, entry.alias());
                if (penalty == 0 && entry.columns().contains(name)) {
                    return "There is a column named \""
                            + name
                            + "\" in table \""
                            + entry.alias()
                            + "\", but it cannot be referenced from this part of the query.";
                }
                for (var column : entry.columns()) {
                    consider(entry.alias(), column, name, penalty);
                }
            }
        }
        if (first == null) {
            return null;
        }
        return "Perhaps you meant to reference the column \""
                + first
                + (second == null ? "\"." : "\" or the column \"" + second + "\".");
    }

    /// Keeps the two closest names. Three equally close names give no hint.
    private void consider(String alias, String column, String name, int penalty) {
        if (column.isEmpty() || penalty > distance) {
            return;
        }
        int found = Texts.editDistance(column, name);
        if (found > name.length() / 2) {
            return;
        }
        found += penalty;
        var full = alias + "." + column;
        if (found < distance) {
            distance = found;
            first = full;
            second = null;
        } else if (found == distance) {
            if (second != null) {
                first = null;
                second = null;
            } else if (first != null) {
                second = full;
            } else if (distance <= MAX_DISTANCE) {
                first = full;
            }
        }
    }
}
