package dev.mainstay.sql.engine;

import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.dispatch.CatalogUpdate;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.node.Executor;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs an UPDATE of a system catalog, whose plan is like that of a view with a trigger. It reads
/// all rows first, and then has [CatalogUpdate] change the descriptors. It returns an empty row for
/// each row, so that the caller can count them.
final class CatalogUpdateRows implements Rows.Once {
    private long left;

    CatalogUpdateRows(
            Plan.Statement statement, Plan.Modify plan, Execution execution, DdlContext ddl) {
        var table = plan.table();
        if (!execution.env().session().identity().isSuperuser()) {
            throw SqlErrors.denied("permission denied for table " + table.name());
        }
        var changes = new CheckedList<CatalogUpdate.Change>();
        var query =
                new Plan.Statement(
                        Query.Command.SELECT,
                        plan.input(),
                        statement.subPlans(),
                        statement.parameters(),
                        List.of(),
                        true,
                        statement.relations());
        try (var input = Executor.open(query, execution)) {
            var values = Evaluators.compile(plan.values(), execution);
            for (var row = input.next(); row != null; row = input.next(), left++) {
                @Nullable Object[] before = Arrays.copyOf(row, table.columns().size());
                @Nullable Object[] after = before.clone();
                for (int i = 0; i < values.length; i++) {
                    after[plan.updated()[i] - 1] = values[i].value(row, Evaluator.NO_ROW);
                }
                var change = new CatalogUpdate.Change(before, after);
                if (CatalogUpdate.check(table, change)) {
                    changes.add(change);
                }
            }
        }
        CatalogUpdate.run(table, changes, ddl);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return left-- > 0 ? Evaluator.NO_ROW : null;
    }

    @Override
    public void close() {}
}
