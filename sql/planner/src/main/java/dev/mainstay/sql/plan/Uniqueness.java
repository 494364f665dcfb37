package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.HashSet;
import java.util.List;

/// Proves that a table has at most one row for given values of some columns. PostgreSQL's
/// counterpart is `relation_has_unique_index_for`.
final class Uniqueness {

    private Uniqueness() {}

    /// @param compared expressions that are each compared with one value
    static boolean isUnique(BaseTable table, List<Expr> compared) {
        if (table.relation == null || hasInheritors(table, table.relation)) {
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

    /// Like the method for a stored table, for a subquery with DISTINCT, GROUP BY or only
    /// aggregates.
    static boolean isUnique(BaseTable table, Query query, List<Expr> compared) {
        if (query.setOperation != null
                || query.hasSetReturning
                || query.groupingSets.size() > 1
                || RowLockPlanner.hasLockingClause(query)) {
            return false;
        }
        return (!query.distinct.isEmpty() && areGiven(table, query, query.distinct, compared))
                || (GroupingPlanner.isNeeded(query)
                        && areGiven(table, query, query.groupBy, compared));
    }

    private static boolean areGiven(
            BaseTable table, Query query, List<Query.GroupClause> keys, List<Expr> compared) {
        var given = new HashSet<Integer>();
        int attribute = 0;
        for (var target : query.targets) {
            if (!target.isJunk() && isGiven(table, ++attribute, compared)) {
                given.add(target.group());
            }
        }
        return keys.stream().allMatch(key -> given.contains(key.group()));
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
                && (label.type() == Oids.BPCHAR || label.type() == Oids.CITEXT)
                && label.argument().type() != label.type()) {
            // This cast makes texts equal that differ in trailing blanks or in case.
            return false;
        }
        return expression instanceof Expr.Relabel label
                ? isColumn(table, attribute, label.argument())
                : expression instanceof Expr.Var column
                        && column.entry() == table.entry
                        && column.attribute() == attribute;
    }

    /// The keys of an inheritance parent say nothing about the rows of its children.
    private static boolean hasInheritors(BaseTable table, Relation relation) {
        return !relation.isPartitioned()
                && table.level.member(table.entry).entry() instanceof RangeEntry.Table source
                && ChildPaths.isNeeded(source, relation, table.level.planning.context.catalog());
    }
}
