package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AExprKind;
import dev.mainstay.sql.ast.Expression.AIndirection;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.Expression.SubLinkType;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import org.jspecify.annotations.Nullable;

/// Chooses the name of a result column that has no alias. PostgreSQL: `FigureColname`.
public final class ResultColumnNames {

    private static final String NONE = "?column?";

    /// @param isWeak whether an enclosing cast or CASE overrides the name
    private record Name(String text, boolean isWeak) {}

    private ResultColumnNames() {}

    /// @param analyzed the same expression after analysis, which has the column names of its
    ///   subqueries
    static String of(Expression expression, @Nullable Expr analyzed) {
        var name = find(expression, analyzed);
        return name == null ? NONE : name.text();
    }

    /// Names the column of an index that holds this stored expression.
    public static String ofIndex(String expression) {
        var name = find(Parser.parseExpression(expression), null);
        return name == null ? "expr" : name.text();
    }

    private static Name strong(String text) {
        return new Name(text, false);
    }

    private static @Nullable Name find(@Nullable Expression expression, @Nullable Expr analyzed) {
        return switch (expression) {
            case null -> null;
            case Expression.ColumnRef column when !column.fields().isEmpty() ->
                    strong(column.fields().getLast());
            case AIndirection indirection -> {
                Name field = null;
                for (var step : indirection.indirection()) {
                    if (step instanceof Indirection.Field(var text)) {
                        field = strong(text);
                    }
                }
                yield field == null ? find(indirection.arg(), analyzed) : field;
            }
            case Expression.FuncCall call -> strong(call.funcname().getLast());
            case Expression.AExpr operation when operation.kind() == AExprKind.NULLIF ->
                    strong("nullif");
            case Expression.TypeCast cast -> {
                var inner = find(cast.arg(), analyzed);
                yield inner == null || inner.isWeak()
                        ? new Name(cast.typeName().names().getLast(), true)
                        : inner;
            }
            case Expression.CollateClause collate -> find(collate.arg(), analyzed);
            case Expression.SqlJson json when json.form() != SqlJsonForm.IS_JSON ->
                    strong(json.form().functionName());
            case Expression.GroupingFunc _ -> strong("grouping");
            case Expression.SubLink link -> subquery(link, analyzed);
            case Expression.CaseExpr choice -> {
                var inner = find(choice.defresult(), analyzed);
                yield inner == null || inner.isWeak() ? new Name("case", true) : inner;
            }
            case Expression.AArrayExpr _ -> strong("array");
            case Expression.RowExpr _ -> strong("row");
            case Expression.CoalesceExpr _ -> strong("coalesce");
            case Expression.MinMaxExpr minMax -> strong(minMax.isGreatest() ? "greatest" : "least");
            case Expression.SqlValueFunction value -> strong(ExpressionAnalyzer.sqlName(value));
            default -> null;
        };
    }

    private static @Nullable Name subquery(Expression.SubLink link, @Nullable Expr analyzed) {
        if (link.subLinkType() == SubLinkType.EXISTS) {
            return strong("exists");
        }
        if (link.subLinkType() == SubLinkType.ARRAY) {
            return strong("array");
        }
        if (link.subLinkType() != SubLinkType.EXPR || analyzed == null) {
            return null;
        }
        int location = link.location() + 1;
        Name[] found = {null};
        ExprTree.contains(
                analyzed,
                e -> {
                    if (e instanceof Expr.SubLink inner && inner.location() == location) {
                        found[0] = strong(inner.query().targets.getFirst().name());
                        return true;
                    }
                    return false;
                });
        return found[0];
    }
}
