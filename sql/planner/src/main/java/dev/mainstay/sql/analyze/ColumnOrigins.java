package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import org.jspecify.annotations.Nullable;

/// Finds the table column that a result column passes on unchanged, for RowDescription.
final class ColumnOrigins {

    record Origin(int table, int column) {}

    private ColumnOrigins() {}

    static @Nullable Origin of(QueryScope scope, Expr.Var variable) {
        QueryScope at = scope;
        for (int i = 0; i < variable.levelsUp(); i++) {
            if (at.parent == null) {
                return null;
            }
            at = at.parent;
        }
        int column = variable.attribute();
        return switch (at.entry(variable.entry())) {
            case RangeEntry.Table table ->
                    new Origin(
                            Shape18.shownOid(table.relation()), table.past() == null ? column : 0);
            // Clients see the view as the origin, not the table below it.
            case RangeEntry.Subquery view when view.view() != 0 ->
                    new Origin(Shape18.shownOid(view.view()), column);
            case RangeEntry.Subquery subquery -> ofTarget(subquery.query(), column);
            case RangeEntry.Join join ->
                    column > 0 && join.expressions().get(column - 1) instanceof Expr.Var inner
                            ? of(at, inner)
                            : null;
            case RangeEntry.CteReference reference -> ofCte(at, reference, column);
            case RangeEntry.Function _, RangeEntry.Values _ -> null;
        };
    }

    private static @Nullable Origin ofCte(
            QueryScope scope, RangeEntry.CteReference reference, int column) {
        QueryScope at = scope;
        for (int i = 0; i < reference.levelsUp() && at.parent != null; i++) {
            at = at.parent;
        }
        if (reference.isSelf()) {
            return null;
        }
        var cte = at.ctes.get(reference.name());
        return cte == null || cte.query == null ? null : ofTarget(cte.query, column);
    }

    private static @Nullable Origin ofTarget(Query query, int column) {
        var targets = query.command == Query.Command.SELECT ? query.targets : query.returning;
        if (column < 1 || column > targets.size()) {
            return null;
        }
        var target = targets.get(column - 1);
        return target.sourceTable() == 0
                ? null
                : new Origin(target.sourceTable(), target.sourceColumn());
    }
}
