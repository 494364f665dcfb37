package dev.mainstay.sql.engine;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.plan.explain.PlanOutline;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.session.Engine;
import org.jspecify.annotations.Nullable;

/// The rows of a statement. Closing them also closes the statement's execution.
record ExecutionRows(Rows rows, Plan.Statement plan, Execution execution)
        implements Engine.PlannedRows {

    private record Outlined(Plan.Statement plan, CatalogView catalog)
            implements Engine.ExecutedPlan {
        @Override
        public long shape() {
            return PlanOutline.shape(plan);
        }

        @Override
        public String text() {
            return PlanOutline.text(plan, catalog);
        }
    }

    @Override
    public Engine.ExecutedPlan executedPlan(CatalogView catalog) {
        return new Outlined(plan, catalog);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return rows.next();
    }

    @Override
    public void expect(long count) {
        rows.expect(count);
    }

    @Override
    public void rewind() {
        rows.rewind();
    }

    @Override
    public void close() {
        try {
            rows.close();
        } finally {
            execution.close();
        }
    }
}
