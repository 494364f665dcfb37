package dev.mainstay.sql.plan;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.plan.explain.Explain;
import dev.mainstay.sql.plan.explain.ExplainOptions;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Formats;
import java.util.List;

/// Plans of SQL over a catalog, for tests.
record Planned(CatalogView catalog, Statistics statistics) implements PlanContext {

    static final Planned SAMPLE = new Planned(SampleCatalog.VIEW, Statistics.NONE);

    Plan.Statement plan(String sql) {
        var statement = (PreparableStmt) Parser.parse(sql).getFirst().stmt();
        var context = new AnalyzerContext(catalog, Formats.DEFAULT, List.of());
        return Planner.plan(new Analyzer(context).analyze(statement), this);
    }

    /// EXPLAIN (COSTS OFF), without the line break at the end.
    String explain(String sql) {
        var options = ExplainOptions.DEFAULT.with("costs", "off");
        var lines =
                Explain.lines(plan(sql), catalog, options, null, _ -> null, Explain.Summary.NONE);
        return String.join("\n", lines);
    }

    @Override
    public Expr read(Relation table, String sql, int type, int typmod) {
        return new Analyzer(new AnalyzerContext(catalog, Formats.DEFAULT))
                .readExpression(sql, table, DdlExpressionKind.CHECK, type, typmod);
    }
}
