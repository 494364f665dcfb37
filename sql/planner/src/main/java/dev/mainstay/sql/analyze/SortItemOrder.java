package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.DefaultOrders;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;

/// The sort order of one ORDER BY item: its operators, its direction, and where nulls go.
record SortItemOrder(int operator, int equality, boolean isDescending, boolean areNullsFirst) {

    static SortItemOrder of(AnalysisState analysis, SortBy item, Expr key) {
        int location = item.location() >= 0 ? item.location() + 1 : ExprLocations.of(key);
        if (item.sortbyDir() == SortBy.Dir.USING) {
            return using(analysis, item, key, location);
        }
        var order = SortOperators.sortable(analysis, key.type(), location);
        boolean isDescending = item.sortbyDir() == SortBy.Dir.DESC;
        return new SortItemOrder(
                isDescending ? order.greater() : order.less(),
                order.equal(),
                isDescending,
                areNullsFirst(item, isDescending));
    }

    /// By default, nulls sort as larger than all values.
    private static boolean areNullsFirst(SortBy item, boolean isDescending) {
        return switch (item.sortbyNulls()) {
            case DEFAULT -> isDescending;
            case FIRST -> true;
            case LAST -> false;
        };
    }

    private static SortItemOrder using(
            AnalysisState analysis, SortBy item, Expr key, int location) {
        var operator = analysis.operators.binary(item.useOp(), key.type(), key.type(), location);
        var order = DefaultOrders.ofOperator(operator.oid());
        if (order == null) {
            throw SqlErrors.wrongObjectType(
                            "operator "
                                    + String.join(".", item.useOp())
                                    + " is not a valid ordering operator")
                    .withHint(
                            "Ordering operators must be \"<\" or \">\" members of btree operator"
                                    + " families.")
                    .at(location);
        }
        // The executor sorts by the type's default order. The pattern operators agree with that
        // order, since text sorts by code points, but *< depends on PostgreSQL's bytes on disk.
        if (operator.left() == Oids.RECORD && !order.equals(DefaultOrders.of(Oids.RECORD))) {
            throw SqlException.unsupported("sorting rows by their binary image").at(location);
        }
        boolean isLess = order.less() == operator.oid();
        return new SortItemOrder(
                operator.oid(), order.equal(), !isLess, areNullsFirst(item, !isLess));
    }
}
