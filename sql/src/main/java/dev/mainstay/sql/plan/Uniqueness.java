package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Proves that a table has at most one row for given values of some columns. PostgreSQL's
/// counterpart is `relation_has_unique_index_for`.
final class Uniqueness {

    private Uniqueness() {}

    /// @param compared expressions that are each compared with one value
    static boolean isUnique(BaseTable table, List<Expr> compared) {
        if (table.relation == null) {
            return false;
        }
        for (var index : table.relation.indexes()) {
            if (!index.isAlwaysUnique()
                    || !index.isValid()
                    || index.predicate() != null
                    || KeyVersions.isOutdated(index, table.level.planning.context.catalog())) {
                continue;
            }
            boolean isCovered = true;
            for (var part : index.parts()) {
                isCovered &= part.column() > 0 && isGiven(table, part.column(), compared);
            }
            if (isCovered) {
                return true;
            }
        }
        return false;
    }

    private static boolean isGiven(BaseTable table, int attribute, List<Expr> compared) {
        for (var expression : compared) {
            if (isColumn(table, attribute, expression)) {
                return true;
            }
        }
        for (var clause : table.filters) {
            if (clause.expression instanceof Expr.OperatorCall call
                    && call.kind() == OperatorForm.PLAIN
                    && call.arguments().size() == 2
                    && OperatorFamilies.equalityFamily(call.operator()) != 0
                    && ((isColumn(table, attribute, call.arguments().getFirst())
                                    && table.level.bits(call.arguments().getLast()) == 0)
                            || (isColumn(table, attribute, call.arguments().getLast())
                                    && table.level.bits(call.arguments().getFirst()) == 0))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isColumn(BaseTable table, int attribute, Expr expression) {
        if (expression instanceof Expr.Relabel label
                && label.type() == Oids.BPCHAR
                && label.argument().type() != Oids.BPCHAR) {
            // This cast makes texts equal that differ in trailing blanks.
            return false;
        }
        return expression instanceof Expr.Relabel label
                ? isColumn(table, attribute, label.argument())
                : expression instanceof Expr.Var column
                        && column.entry() == table.entry
                        && column.attribute() == attribute;
    }
}
