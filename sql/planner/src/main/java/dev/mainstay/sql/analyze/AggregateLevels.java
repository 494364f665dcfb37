package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;

/// Finds the query level that an aggregate belongs to: the innermost query whose columns it reads.
final class AggregateLevels {

    private static final int NONE = Integer.MAX_VALUE;

    private int lowestColumn = NONE;
    private int lowestAggregate = NONE;
    private int aggregateLocation;

    private AggregateLevels() {}

    /// Returns the aggregate's `levelsUp`: 0 if it belongs to the query that contains the call.
    static int of(Expr call) {
        var levels = new AggregateLevels();
        if (call instanceof Expr.AggregateCall aggregate) {
            aggregate.arguments().forEach(argument -> levels.visit(argument, 0));
            aggregate.order().forEach(key -> levels.visit(key.expression(), 0));
            if (aggregate.filter() != null) {
                levels.visit(aggregate.filter(), 0);
            }
        } else {
            ExprTree.each(call, argument -> levels.visit(argument, 0));
        }
        int lowest = Math.min(levels.lowestColumn, levels.lowestAggregate);
        int level = lowest == NONE ? 0 : lowest;
        if (level == levels.lowestAggregate) {
            throw new SqlException(
                            SqlState.GROUPING_ERROR, "aggregate function calls cannot be nested")
                    .at(levels.aggregateLocation);
        }
        if (call instanceof Expr.AggregateCall aggregate) {
            levels.checkDirect(aggregate, level);
        }
        return level;
    }

    private void checkDirect(Expr.AggregateCall aggregate, int level) {
        lowestColumn = NONE;
        lowestAggregate = NONE;
        aggregate.direct().forEach(argument -> visit(argument, 0));
        if (lowestColumn < level) {
            throw new SqlException(
                            SqlState.GROUPING_ERROR,
                            "outer-level aggregate cannot contain a lower-level variable in its"
                                    + " direct arguments")
                    .at(ExprLocations.of(aggregate.direct()));
        }
        if (lowestAggregate <= level) {
            throw new SqlException(
                            SqlState.GROUPING_ERROR, "aggregate function calls cannot be nested")
                    .at(aggregateLocation);
        }
    }

    private void visit(Expr expression, int depth) {
        switch (expression) {
            case Expr.Var variable when variable.levelsUp() >= depth ->
                    lowestColumn = Math.min(lowestColumn, variable.levelsUp() - depth);
            case Expr.AggregateCall call when call.levelsUp() >= depth ->
                    note(call.levelsUp() - depth, call.location());
            case Expr.Grouping call when call.levelsUp() >= depth ->
                    note(call.levelsUp() - depth, call.location());
            case Expr.WindowCall call when depth == 0 ->
                    throw new SqlException(
                                    SqlState.GROUPING_ERROR,
                                    "aggregate function calls cannot contain window function calls")
                            .at(call.location());
            case Expr.FunctionCall call when depth == 0 && call.returnsSet() ->
                    throw SqlErrors.notSupported(
                                    "aggregate function calls cannot contain set-returning function"
                                            + " calls")
                            .withHint(
                                    "You might be able to move the set-returning function into a"
                                            + " LATERAL FROM item.")
                            .at(call.location());
            default -> {}
        }
        if (expression instanceof Expr.SubLink link) {
            visit(link.query(), depth + 1);
        }
        ExprTree.each(expression, child -> visit(child, depth));
    }

    private void note(int level, int location) {
        if (level < lowestAggregate) {
            lowestAggregate = level;
            aggregateLocation = location;
        }
    }

    private void visit(Query query, int depth) {
        QueryTree.each(query, expression -> visit(expression, depth));
        QueryTree.eachSubquery(query, inner -> visit(inner, depth + 1));
    }
}
