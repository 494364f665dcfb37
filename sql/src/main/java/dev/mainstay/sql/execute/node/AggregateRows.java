package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Aggregates an input that is sorted by the group keys, or all rows as one group. PostgreSQL's
/// counterpart is `nodeAgg.c`.
final class AggregateRows implements Rows {

    private final Execution execution;
    private final GroupShape shape;
    private final Rows input;
    private final @Nullable Object[] nothing;

    /// The keys of the current group, or null before the first row.
    private @Nullable Object @Nullable [] group;

    private Aggregate.State[] states = {};
    private boolean isOver;

    private AggregateRows(Plan.Aggregate plan, GroupShape shape, Execution execution) {
        this.execution = execution;
        this.shape = shape;
        input = execution.open(plan.input());
        nothing = new @Nullable Object[plan.input().width()];
    }

    static Rows open(Plan.Aggregate plan, Execution execution) {
        var shape = new GroupShape(plan, execution);
        boolean isSimple = shape.sets.size() == 1 && (plan.isSorted() || plan.keys().isEmpty());
        return isSimple
                ? new AggregateRows(plan, shape, execution)
                : new HashAggregateRows(plan, shape, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isOver) {
            return null;
        }
        @Nullable Object[] keys = new @Nullable Object[shape.keys.length];
        for (var row = input.next(); row != null; row = input.next()) {
            execution.checkCancelled();
            ProjectRows.fill(keys, shape.keys, row);
            if (group != null && isSame(group, keys)) {
                shape.add(states, row);
                continue;
            }
            var done = group == null ? null : shape.row(group, states, 0);
            group = keys;
            states = shape.begin(row, execution.memory().work());
            shape.add(states, row);
            if (done != null) {
                return done;
            }
            keys = new @Nullable Object[keys.length];
        }
        isOver = true;
        if (group != null) {
            return shape.row(group, states, 0);
        }
        // Without GROUP BY there is a group even where there are no rows.
        return keys.length == 0
                ? shape.row(keys, shape.begin(nothing, execution.memory().work()), 0)
                : null;
    }

    private boolean isSame(@Nullable Object[] a, @Nullable Object[] b) {
        for (int i = 0; i < a.length; i++) {
            var equality = shape.equalities[i];
            if (equality != null && !HashableEquality.areSame(equality, a[i], b[i])) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void rewind() {
        group = null;
        isOver = false;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
