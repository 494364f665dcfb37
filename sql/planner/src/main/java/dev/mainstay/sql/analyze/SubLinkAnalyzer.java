package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.SubLinkKind;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes subqueries in expressions.
final class SubLinkAnalyzer {

    private static final List<String> EQUAL = List.of("=");

    private SubLinkAnalyzer() {}

    static Expr analyze(QueryScope scope, Expression.SubLink link) {
        int location = link.location() + 1;
        var query = subquery(scope, link.subselect(), location);
        return switch (link.subLinkType()) {
            case EXISTS ->
                    new Expr.SubLink(SubLinkKind.EXISTS, null, query, Oids.BOOL, -1, location);
            case EXPR -> {
                var column = onlyColumn(query, location);
                yield new Expr.SubLink(
                        SubLinkKind.EXPR, null, query, column.type(), column.typmod(), location);
            }
            case ARRAY -> array(scope, query, location);
            case ANY -> compare(scope, SubLinkKind.ANY, link, query, location);
            case ALL -> compare(scope, SubLinkKind.ALL, link, query, location);
        };
    }

    private static Query subquery(QueryScope scope, SelectStmt select, int location) {
        var place = scope.kind.subqueryErrorName;
        if (place != null) {
            throw SqlErrors.notSupported("cannot use subquery in " + place).at(location);
        }
        scope.query.hasSubLinks = true;
        var inner = scope.child();
        inner.recursionBarrier = "a subquery";
        return SelectAnalyzer.analyze(inner, select);
    }

    private static Expr onlyColumn(Query query, int location) {
        var columns = query.results();
        if (columns.size() != 1) {
            throw SqlErrors.syntax("subquery must return only one column").at(location);
        }
        return columns.getFirst();
    }

    private static Expr array(QueryScope scope, Query query, int location) {
        var column = onlyColumn(query, location);
        var types = scope.analysis.types;
        int type = types.arrayOf(column.type());
        if (type == 0 && types.element(column.type()) != 0) {
            type = column.type();
        }
        if (type == 0) {
            throw ObjectErrors.noArrayType(types.name(column.type())).at(location);
        }
        return new Expr.SubLink(SubLinkKind.ARRAY, null, query, type, column.typmod(), location);
    }

    private static Expr compare(
            QueryScope scope,
            SubLinkKind kind,
            Expression.SubLink link,
            Query query,
            int location) {
        var test = link.testexpr();
        if (test == null) {
            throw new AssertionError(link.subLinkType());
        }
        var name = link.operName().isEmpty() ? EQUAL : link.operName();
        return compare(scope, kind, test, name, query, location);
    }

    /// Analyzes `(a, b) operator (select …)`.
    static Expr compareRow(
            QueryScope scope,
            Expression row,
            List<String> name,
            Expression.SubLink link,
            int location) {
        var query = subquery(scope, link.subselect(), location);
        return compare(scope, SubLinkKind.ROW_COMPARE, row, name, query, location);
    }

    private static Expr compare(
            QueryScope scope,
            SubLinkKind kind,
            Expression test,
            List<String> name,
            Query query,
            int location) {
        var left = ComparisonAnalyzer.fields(ExpressionAnalyzer.analyze(scope, test));
        var right = new ArrayList<Expr>();
        for (var column : query.results()) {
            // Negative numbers stand for the columns of the subquery's current row.
            right.add(new Expr.Param(-right.size() - 1, true, column.type(), column.typmod(), 0));
        }
        if (left.size() != right.size()) {
            throw SqlErrors.syntax(
                            "subquery has too "
                                    + (left.size() < right.size() ? "many" : "few")
                                    + " columns")
                    .at(location);
        }
        var comparison = RowComparisonAnalyzer.compare(scope, name, left, right, location);
        return new Expr.SubLink(kind, comparison, query, Oids.BOOL, -1, location);
    }
}
