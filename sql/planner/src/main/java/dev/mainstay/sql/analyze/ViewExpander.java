package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;

/// Expands a view by parsing and analyzing its stored SQL.
final class ViewExpander {

    private ViewExpander() {}

    /// Returns the query for a view in FROM. If views are not expanded, the query has only the
    /// view's columns.
    static Query inFrom(AnalysisState analysis, Relation view) {
        if (analysis.expandsViews) {
            return open(analysis, view);
        }
        var query = new Query();
        for (var column : view.columns()) {
            var value = new Expr.Const(column.type(), column.typmod(), null, 0);
            query.targets.add(new Query.Target(value, column.name(), 0, false, 0, 0, 0));
        }
        return query;
    }

    static Query open(AnalysisState analysis, Relation view) {
        if (analysis.enclosingViews.contains(view.oid())) {
            throw SqlErrors.invalidObject(
                    "infinite recursion detected in rules for relation \"" + view.name() + "\"");
        }
        var definition = view.definition();
        if (definition == null) {
            throw new AssertionError(view.name());
        }
        List<RawStmt> statements = Parser.parseStored(definition);
        if (!(statements.getFirst().stmt() instanceof SelectStmt select)) {
            throw SqlException.unsupported("the view " + view.name());
        }
        return SelectAnalyzer.analyze(new QueryScope(analysis.ofView(view.oid()), null), select);
    }
}
