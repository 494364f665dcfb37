package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.GroupClause;
import java.util.List;

/// Writes items of ORDER BY, GROUP BY and similar clauses, so that an expression is not read back
/// as the number or the name of a result column.
final class ClauseText {

    private ClauseText() {}

    /// @param isByNumber whether to write the result column's number, as a set operation requires
    static void item(SqlWriter out, Query query, int group, boolean isByNumber) {
        int number = 0;
        for (var target : query.targets) {
            number++;
            if (target.group() == group) {
                if (isByNumber) {
                    out.add(Integer.toString(number));
                } else {
                    item(out, target.expression());
                }
                return;
            }
        }
        throw new IllegalStateException("no target of group " + group);
    }

    /// Writes an item of GROUP BY, where a name means an input column before a result column.
    static void groupItem(SqlWriter out, Query query, int group) {
        plainItem(
                out,
                query.targets.stream()
                        .filter(target -> target.group() == group)
                        .findFirst()
                        .orElseThrow()
                        .expression());
    }

    /// Returns whether a column's bare name would mean a result column with another value.
    private static boolean isHidden(SqlWriter out, Expr.Var column) {
        if (out.isPrefixing() || column.attribute() <= 0) {
            return false;
        }
        var level = out.query();
        var name = level.columns().of(column.entry(), column.attribute());
        var targets = level.query.targets.stream().filter(target -> !target.isJunk()).toList();
        for (int i = 0; i < targets.size(); i++) {
            var result =
                    i < level.resultNames.size() ? level.resultNames.get(i) : targets.get(i).name();
            if (result.equals(name)
                    && !(targets.get(i).expression() instanceof Expr.Var same
                            && same.attribute() == column.attribute())) {
                return true;
            }
        }
        return false;
    }

    static void item(SqlWriter out, Expr expression) {
        if (expression instanceof Expr.Var column && isHidden(out, column)) {
            out.qualified(() -> plainItem(out, column));
        } else {
            plainItem(out, expression);
        }
    }

    private static void plainItem(SqlWriter out, Expr expression) {
        switch (expression) {
            case Expr.Const constant -> LiteralText.write(out, constant, LiteralText.Label.ALWAYS);
            case Expr.Var variable -> ColumnText.write(out, variable, false);
            default -> {
                boolean isCall =
                        expression instanceof Expr.FunctionCall
                                || expression instanceof Expr.AggregateCall
                                || expression instanceof Expr.WindowCall;
                boolean isWrapped = out.style.isPretty() || isCall;
                out.add(isWrapped ? "(" : "");
                ExpressionText.write(out, expression, true);
                out.add(isWrapped ? ")" : "");
            }
        }
    }

    static void orderBy(SqlWriter out, Query query, List<GroupClause> clauses, boolean isByNumber) {
        for (int i = 0; i < clauses.size(); i++) {
            var clause = clauses.get(i);
            out.add(i == 0 ? "" : ", ");
            item(out, query, clause.group(), isByNumber);
            out.add(
                    direction(
                            out, clause.operator(), clause.isDescending(), clause.areNullsFirst()));
        }
    }

    static void orderBy(SqlWriter out, List<Expr.SortKey> keys) {
        for (int i = 0; i < keys.size(); i++) {
            var key = keys.get(i);
            out.add(i == 0 ? "" : ", ");
            item(out, key.expression());
            out.add(direction(out, key.operator(), key.isDescending(), key.areNullsFirst()));
        }
    }

    private static String direction(
            SqlWriter out, int operator, boolean isDescending, boolean areNullsFirst) {
        var sign = BuiltInOperators.of(operator);
        if (sign != null && !sign.name().equals("<") && !sign.name().equals(">")) {
            return " USING "
                    + ExpressionText.operatorName(out, operator)
                    + (areNullsFirst ? " NULLS FIRST" : " NULLS LAST");
        }
        if (isDescending) {
            return areNullsFirst ? " DESC" : " DESC NULLS LAST";
        }
        return areNullsFirst ? " NULLS FIRST" : "";
    }
}
