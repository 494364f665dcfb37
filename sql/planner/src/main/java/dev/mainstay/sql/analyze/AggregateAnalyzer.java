package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes aggregate calls with their ORDER BY, DISTINCT and FILTER, and GROUPING(…). PostgreSQL:
/// `parse_agg.c`.
final class AggregateAnalyzer {

    private static final int MAX_GROUPING = 31;

    private AggregateAnalyzer() {}

    static Expr analyze(QueryScope scope, FunctionCallAnalyzer.Resolved call) {
        var written = call.written();
        var filter =
                written.aggFilter() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, written.aggFilter(), ExpressionKind.FILTER, "FILTER");
        int sorted = written.aggWithinGroup() ? written.aggOrder().size() : 0;
        int direct = written.aggWithinGroup() ? call.arguments().size() - sorted : 0;
        var arguments = new ArrayList<>(call.arguments().subList(direct, call.arguments().size()));
        var order = new ArrayList<Expr.SortKey>();
        @Nullable Expr foreign = null;
        for (int i = 0; i < written.aggOrder().size(); i++) {
            var item = written.aggOrder().get(i);
            var key =
                    written.aggWithinGroup()
                            ? arguments.get(i)
                            : ExpressionAnalyzer.analyze(
                                    scope, item.node(), ExpressionKind.ORDER_BY);
            if (!addKey(scope, order, arguments, key, item) && foreign == null) {
                foreign = key;
            }
        }
        if (written.aggDistinct()) {
            arguments.replaceAll(
                    a -> a.type() == Oids.UNKNOWN ? TargetListAnalyzer.asText(scope, a) : a);
            checkDistinct(scope, arguments, foreign);
        }
        var bare =
                new Expr.AggregateCall(
                        call.procedure().oid(),
                        call.type(),
                        List.copyOf(call.arguments().subList(0, direct)),
                        List.copyOf(arguments),
                        order,
                        written.aggDistinct(),
                        filter,
                        written.aggStar(),
                        call.isVariadic(),
                        0,
                        call.location());
        int level = AggregateLevels.of(bare);
        checkAllowed(scope, level, "aggregate functions", call.location());
        return level == 0 ? bare : bare.withLevelsUp(level);
    }

    /// Adds a sort key to `order` unless it is there. Returns true if the key is one of the
    /// arguments.
    private static boolean addKey(
            QueryScope scope,
            List<Expr.SortKey> order,
            List<Expr> arguments,
            Expr written,
            SortBy item) {
        var key = written;
        boolean isArgument = false;
        for (var argument : arguments) {
            // A key that equals an argument is sorted as the argument's type, with its implicit
            // casts.
            if (!isArgument
                    && ExpressionEquality.areEqual(
                            ExpressionEquality.withoutImplicitCasts(argument), written)) {
                key = argument;
                isArgument = true;
            }
        }
        if (key.type() == Oids.UNKNOWN) {
            key = TargetListAnalyzer.asText(scope, key);
        }
        var sorting = SortItemOrder.of(scope.analysis, item, key);
        for (var present : order) {
            if (ExpressionEquality.areEqual(present.expression(), key)) {
                return isArgument;
            }
        }
        order.add(
                new Expr.SortKey(
                        key,
                        sorting.operator(),
                        sorting.equality(),
                        sorting.isDescending(),
                        sorting.areNullsFirst()));
        return isArgument;
    }

    /// @param foreign the first ORDER BY key that is not an argument, or null
    private static void checkDistinct(
            QueryScope scope, List<Expr> arguments, @Nullable Expr foreign) {
        if (foreign != null) {
            throw SqlErrors.invalidColumnReference(
                            "in an aggregate with DISTINCT, ORDER BY expressions must appear in"
                                    + " argument list")
                    .at(ExprLocations.of(foreign));
        }
        for (var argument : arguments) {
            if (SortOperators.of(scope.analysis, argument.type()).less() == 0) {
                throw SqlErrors.undefinedFunction(
                                "could not identify an ordering operator for type "
                                        + scope.analysis.types.name(argument.type()))
                        .withDetail("Aggregates with DISTINCT must be able to sort their inputs.")
                        .at(ExprLocations.of(argument));
            }
        }
    }

    /// Checks that the query `level` levels out allows aggregates in its current clause, and marks
    /// that query as aggregated.
    private static void checkAllowed(QueryScope scope, int level, String what, int location) {
        QueryScope owner = scope;
        for (int i = 0; i < level && owner.parent != null; i++) {
            owner = owner.parent;
        }
        if (!owner.kind.allowsAggregates()) {
            var place =
                    owner.kind == ExpressionKind.FROM_SUBSELECT
                            ? "FROM clause of their own query level"
                            : owner.kind.errorName;
            throw new SqlException(SqlState.GROUPING_ERROR, what + " are not allowed in " + place)
                    .at(location);
        }
        owner.query.hasAggregates = true;
    }

    static Expr grouping(QueryScope scope, Expression.GroupingFunc grouping) {
        int location = grouping.location() + 1;
        if (grouping.args().size() > MAX_GROUPING) {
            throw new SqlException(
                            SqlState.TOO_MANY_ARGUMENTS,
                            "GROUPING must have fewer than 32 arguments")
                    .at(location);
        }
        var arguments = ExpressionAnalyzer.analyze(scope, grouping.args());
        int level = AggregateLevels.of(new Expr.Grouping(arguments, 0, location));
        checkAllowed(scope, level, "grouping operations", location);
        return new Expr.Grouping(arguments, level, location);
    }
}
