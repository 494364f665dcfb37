package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.TableAccess;
import dev.mainstay.sql.execute.expression.ConstantFolding;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.plan.PlanContext;
import dev.mainstay.sql.plan.Planner;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A statement without tables, from its text to its rows.
record Statement(Plan.Statement plan, Env env) {

    private record Context(Env env) implements PlanContext {

        @Override
        public CatalogView catalog() {
            return env.catalog();
        }

        @Override
        public Expr.@Nullable Const fold(Expr expression) {
            return ConstantFolding.fold(
                    expression, execution(env, new StatementMemory(1 << 20, 1 << 26)));
        }

        @Override
        public Expr read(Relation table, String sql, int type, int typmod) {
            throw new UnsupportedOperationException(sql);
        }
    }

    static Statement of(String sql, Env env) {
        var tree = (PreparableStmt) Parser.parse(sql).getFirst().stmt();
        var query = new Analyzer(new AnalyzerContext(env.catalog(), env.formats())).analyze(tree);
        return new Statement(Planner.plan(query, new Context(env)), env);
    }

    /// The rows as text, each on a line of its own, fields between bars.
    String run(StatementMemory memory) {
        var lines = new StringJoiner("\n");
        try (var execution =
                        new Execution(
                                env, null, TableAccess.NONE, new @Nullable Object[0], memory);
                var rows = Executor.open(plan, execution)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                lines.add(line(row, execution));
            }
        }
        return lines.toString();
    }

    private static Execution execution(Env env, StatementMemory memory) {
        return new Execution(env, null, TableAccess.NONE, new @Nullable Object[0], memory);
    }

    private String line(@Nullable Object[] row, Execution execution) {
        var fields = new StringJoiner("|");
        for (int i = 0; i < plan.columns().size(); i++) {
            var value = row[i];
            var codec = execution.type(plan.columns().get(i).type()).codec();
            fields.add(value == null ? "NULL" : codec.format(value, execution.formats()));
        }
        return fields.toString();
    }
}
