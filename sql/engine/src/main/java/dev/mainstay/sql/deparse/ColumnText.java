package dev.mainstay.sql.deparse;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import org.jspecify.annotations.Nullable;

/// Writes column references.
final class ColumnText {

    private ColumnText() {}

    /// Writes the reference. Returns the column's name, or null for a whole row.
    ///
    /// @param isItem whether the reference is a list item, where a whole row needs a cast so that
    ///   it is not expanded
    static @Nullable String write(SqlWriter out, Expr.Var variable, boolean isItem) {
        var level = out.up(variable.levelsUp());
        int entry = variable.entry();
        int column = variable.attribute();
        if (entry == level.query.mergeActionEntry) {
            out.add("MERGE_ACTION()");
            return null;
        }
        var join = hiding(level, entry);
        if (join != 0 && column > 0) {
            column = columnOf(level, join, entry, column);
            entry = join;
        }
        var range = level.entry(entry);
        if (DeparseLevel.isUnnamed(range)
                && range instanceof RangeEntry.Join unnamed
                && column > 0
                && unnamed.expressions().get(column - 1) instanceof Expr.Var source) {
            return write(
                    out, source.with().levelsUp(variable.levelsUp()).location(0).build(), isItem);
        }
        var name = column > 0 ? level.columns().of(entry, column) : systemColumn(column);
        if (name == null && column > 0) {
            // Earlier releases did not record that a view uses a column of a function's result.
            throw SqlErrors.stillDependedOn(
                    "cannot drop column %s because other objects depend on it"
                            .formatted(range.columns().get(column - 1)));
        }
        var table = level.table(entry);
        if (table != null && (out.isPrefixing() || name == null)) {
            out.add(out.names.objects().quote(table)).add(".");
        }
        if (name != null) {
            out.name(name);
        } else {
            out.add("*");
            out.add(isItem ? "::" + out.names.type(variable.type(), variable.typmod()) : "");
        }
        return name;
    }

    /// Returns the outermost aliased join that hides the entry's own name here, or 0.
    private static int hiding(DeparseLevel level, int entry) {
        int hiding = 0;
        for (var item : level.query.from) {
            hiding = Math.max(hiding, hiding(level, item, entry, 0));
        }
        return hiding;
    }

    private static int hiding(DeparseLevel level, Query.FromItem item, int entry, int outer) {
        return switch (item) {
            case Query.FromItem.Entry(int found, _) -> found == entry ? outer : 0;
            case Query.FromItem.Join join -> {
                boolean hides =
                        outer == 0
                                && join.entry() != 0
                                && !DeparseLevel.isUnnamed(level.entry(join.entry()))
                                && !level.openJoins.contains(join.entry());
                int inner = hides ? join.entry() : outer;
                if (join.entry() == entry) {
                    yield outer;
                }
                yield Math.max(
                        hiding(level, join.left(), entry, inner),
                        hiding(level, join.right(), entry, inner));
            }
        };
    }

    private static int columnOf(DeparseLevel level, int join, int entry, int column) {
        var expressions = ((RangeEntry.Join) level.entry(join)).expressions();
        for (int i = 0; i < expressions.size(); i++) {
            if (expressions.get(i) instanceof Expr.Var source
                    && source.entry() == entry
                    && source.attribute() == column) {
                return i + 1;
            }
        }
        throw new IllegalStateException("column " + column + " of a join");
    }

    private static @Nullable String systemColumn(int number) {
        return switch (number) {
            case -1 -> "ctid";
            case -2 -> "xmin";
            case -3 -> "cmin";
            case -4 -> "xmax";
            case -5 -> "cmax";
            case -6 -> "tableoid";
            default -> null;
        };
    }
}
