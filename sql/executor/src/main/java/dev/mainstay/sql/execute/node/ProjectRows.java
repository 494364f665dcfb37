package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.ExprTree;
import org.jspecify.annotations.Nullable;

/// Computes a list of expressions for each input row.
final class ProjectRows implements Rows {

    private final Rows input;
    private final boolean onlyCopies;
    private final Evaluator[] expressions;
    private final @Nullable Object[] output;

    ProjectRows(Plan.Project project, Execution execution) {
        input = execution.open(project.input());
        input.allowUnread();
        onlyCopies = project.expressions().stream().allMatch(ExprTree::isCopy);
        expressions = Evaluators.compile(project.expressions(), execution);
        output = new @Nullable Object[expressions.length];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        var row = input.next();
        return row == null ? null : fill(output, expressions, row);
    }

    @Override
    public boolean skip() {
        return onlyCopies ? input.skip() : next() != null;
    }

    static @Nullable Object[] fill(
            @Nullable Object[] output, Evaluator[] expressions, @Nullable Object[] row) {
        for (int i = 0; i < expressions.length; i++) {
            output[i] = expressions[i].value(row, Evaluator.NO_ROW);
        }
        return output;
    }

    @Override
    public void expect(long count) {
        input.expect(count);
    }

    @Override
    public void allowUnread() {
        for (int i = 0; i < expressions.length; i++) {
            expressions[i] = Evaluators.unread(expressions[i]);
        }
    }

    @Override
    public void rewind() {
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
