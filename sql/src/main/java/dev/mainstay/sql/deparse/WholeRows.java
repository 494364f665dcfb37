package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// The entries of one query level whose whole rows are used as anonymous records. The names of
/// their columns show in results, as the keys of `row_to_json` do, so stored SQL keeps repeated
/// names where it can. Where it cannot, [ColumnText] restores the names with a subquery.
final class WholeRows {

    private final Query query;

    /// The references to this level, also those in subqueries.
    private final List<Expr.Var> references = new ArrayList<>();

    /// @param isStored false for text that is only shown, which gets PostgreSQL's names
    WholeRows(Query query, boolean isStored) {
        this.query = query;
        if (isStored) {
            collect(query, 0);
        }
    }

    private void collect(Query inner, int depth) {
        QueryTree.eachButJoins(inner, expression -> collect(expression, depth));
        inner.ctes.forEach(cte -> collect(cte.query(), depth + 1));
        for (var entry : inner.range) {
            if (entry instanceof RangeEntry.Subquery subquery && subquery.view() == 0) {
                collect(subquery.query(), depth + 1);
            }
        }
    }

    private void collect(Expr expression, int depth) {
        if (expression instanceof Expr.Var variable && variable.levelsUp() == depth) {
            references.add(variable);
        } else if (expression instanceof Expr.SubLink link) {
            collect(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> collect(child, depth));
    }

    /// Returns whether an entry's columns of this name are used only as fields of its whole row,
    /// and so need no distinct names.
    boolean isOnlyField(int entry, String name) {
        return references.stream().anyMatch(row -> row.entry() == entry && isWholeRow(row))
                && references.stream().noneMatch(column -> reaches(column, entry, name));
    }

    private boolean reaches(Expr.Var column, int entry, String name) {
        int place = column.attribute() - 1;
        var range = entry(column);
        if (place < 0 || place >= range.columns().size()) {
            return false;
        }
        if (column.entry() == entry) {
            return range.columns().get(place).equals(name);
        }
        return range instanceof RangeEntry.Join join
                && ExprTree.contains(
                        join.expressions().get(place),
                        part -> part instanceof Expr.Var source && reaches(source, entry, name));
    }

    private RangeEntry entry(Expr.Var variable) {
        return query.range.get(variable.entry() - 1);
    }

    private static boolean isWholeRow(Expr.Var variable) {
        return variable.attribute() == 0 && variable.type() == Oids.RECORD;
    }
}
