package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.SubLinkType;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;

/// Analyzes the source of `SET (a, b) = source`: a row, or a subquery that returns one row.
final class MultiAssignmentSources {

    private MultiAssignmentSources() {}

    static List<Expr> analyze(QueryScope scope, Expression source, int count) {
        int location = source.location() + 1;
        List<Expr> values;
        if (source instanceof Expression.RowExpr row) {
            values = ValuesRowAnalyzer.row(scope, row.args());
        } else if (source instanceof Expression.SubLink link
                && link.subLinkType() == SubLinkType.EXPR) {
            values = columns(scope, link);
        } else {
            throw SqlErrors.notSupported(
                            "source for a multiple-column UPDATE item must be a sub-SELECT or ROW()"
                                    + " expression")
                    .at(ExpressionLocations.start(source) + 1);
        }
        if (values.size() != count) {
            throw SqlErrors.syntax("number of columns does not match number of values")
                    .at(location);
        }
        return values;
    }

    /// Wraps the subquery as `(SELECT ROW(s.*) FROM (subquery) s)`, and returns one field of that
    /// row for each column. All fields share one subquery object, so that it need run only once.
    private static List<Expr> columns(QueryScope scope, Expression.SubLink link) {
        var alias = new TableRef.Alias("*SELECT*", List.of());
        var star = new ColumnRef(List.of(alias.aliasname()), true, link.location());
        var row = new Expression.RowExpr(List.of(star), false, link.location());
        var wrapped =
                SelectStmt.of(
                        List.of(new ResTarget(null, List.of(), row, link.location())),
                        List.of(new TableRef.RangeSubselect(false, link.subselect(), alias)));
        var subquery =
                (Expr.SubLink)
                        ExpressionAnalyzer.analyze(
                                scope,
                                new Expression.SubLink(
                                        SubLinkType.EXPR,
                                        null,
                                        List.of(),
                                        wrapped,
                                        link.location()));
        var fields = ((Expr.Row) subquery.query().targets.getFirst().expression()).fields();
        var values = new ArrayList<Expr>(fields.size());
        for (int i = 0; i < fields.size(); i++) {
            var field = fields.get(i);
            values.add(
                    new Expr.Field(
                            subquery,
                            i + 1,
                            field.type(),
                            field.typmod(),
                            ExprLocations.of(field)));
        }
        return values;
    }
}
