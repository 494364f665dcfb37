package dev.mainstay.sql.deparse;

import static dev.mainstay.sql.deparse.ExpressionText.operatorName;

import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;

/// Writes subqueries in expressions.
final class SubLinkText {

    private SubLinkText() {}

    static void write(SqlWriter out, Expr.SubLink link) {
        out.add(link.kind() == Expr.SubLinkKind.ARRAY ? "ARRAY(" : "(");
        var operator = link.test() == null ? "" : test(out, link.test());
        boolean isWrapped = true;
        switch (link.kind()) {
            case EXISTS -> out.add("EXISTS ");
            case ANY -> out.add(operator.equals("=") ? " IN " : " " + operator + " ANY ");
            case ALL -> out.add(" " + operator + " ALL ");
            case ROW_COMPARE -> out.add(" " + operator + " ");
            case EXPR, ARRAY -> isWrapped = false;
            case CTE, NESTED_ARRAY -> throw new IllegalStateException(link.kind().name());
        }
        out.add(isWrapped ? "(" : "");
        QueryText.write(out, link.query(), List.of(), false);
        out.add(isWrapped ? "))" : ")");
    }

    /// Writes the left-hand side, and returns the name of the comparison operator.
    private static String test(SqlWriter out, Expr test) {
        return switch (test) {
            case Expr.OperatorCall call -> {
                ExpressionText.write(out, call.arguments().getFirst(), true);
                yield operatorName(out, call.operator());
            }
            case Expr.RowCompare comparison -> {
                list(out, comparison.left());
                yield OperatorText.ofRows(out, comparison.operators());
            }
            case Expr.Bool all -> {
                var left = new ArrayList<Expr>();
                var operators = new ArrayList<Integer>();
                for (var argument : all.arguments()) {
                    if (argument instanceof Expr.OperatorCall call) {
                        left.add(call.arguments().getFirst());
                        operators.add(call.operator());
                    }
                }
                list(out, left);
                yield OperatorText.ofRows(out, operators);
            }
            default -> throw new IllegalStateException(test.getClass().getSimpleName());
        };
    }

    private static void list(SqlWriter out, List<Expr> left) {
        out.add("(");
        out.expressions(left, true);
        out.add(")");
    }
}
