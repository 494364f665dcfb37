package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Aggregates an input that is sorted by the group keys, or all rows as one group. With several
/// grouping sets, a group is returned before the larger groups that contain it. PostgreSQL's
/// counterpart is `nodeAgg.c`.
final class AggregateRows implements Rows {

    private final Execution execution;
    private final GroupShape shape;
    private final Rows input;
    private final @Nullable Object[] nothing;

    private final Group[] groups;
    private final @Nullable Object[] keys;
    private final ArrayDeque<@Nullable Object[]> finished = new ArrayDeque<>();
    private boolean isOver;

    /// The current group of one grouping set.
    private final class Group {
        final AggregateStep[] steps;
        final int[] members;
        final long ungrouped;

        /// The values of the set's keys, or null before the first row.
        @Nullable Object @Nullable [] values;

        Aggregate.State[] states = {};

        Group(List<Integer> set) {
            steps = shape.steps(set);
            members = set.stream().mapToInt(i -> i).toArray();
            ungrouped = shape.ungrouped(set);
        }

        void add(@Nullable Object[] row) {
            if (values == null || !isSame(values)) {
                finish();
                begin(row);
            }
            shape.add(steps, states, row);
        }

        private void begin(@Nullable Object[] row) {
            values = new @Nullable Object[keys.length];
            for (int i : members) {
                values[i] = keys[i];
            }
            states = GroupShape.begin(steps, row, execution.memory().work());
        }

        private boolean isSame(@Nullable Object[] current) {
            for (int i : members) {
                var equality = shape.equalities[i];
                if (equality != null && !HashableEquality.areSame(equality, current[i], keys[i])) {
                    return false;
                }
            }
            return true;
        }

        private void finish() {
            if (values != null) {
                finished.add(shape.row(values, states, ungrouped));
            }
        }

        void end() {
            // A set without keys has a group even where there are no rows.
            if (values == null && members.length == 0) {
                begin(nothing);
            }
            finish();
        }
    }

    private AggregateRows(Plan.Aggregate plan, GroupShape shape, Rows input, Execution execution) {
        this.execution = execution;
        this.shape = shape;
        this.input = input;
        nothing = new @Nullable Object[plan.input().width()];
        keys = new @Nullable Object[shape.keys.length];
        groups =
                shape.sets.stream()
                        .sorted(Comparator.comparingInt(set -> -set.size()))
                        .map(Group::new)
                        .toArray(Group[]::new);
    }

    /// @param isPartial whether the rows are for another step, which combines them
    static Rows open(
            Plan.Aggregate plan, boolean isPartial, Supplier<Rows> input, Execution execution) {
        var shape = new GroupShape(plan, isPartial, execution);
        var rows = input.get();
        rows.allowUnread();
        return plan.isSorted() || plan.keys().isEmpty()
                ? new AggregateRows(plan, shape, rows, execution)
                : new HashAggregateRows(plan, shape, rows, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (finished.isEmpty() && !isOver) {
            execution.checkCancelled();
            var row = input.next();
            if (row == null) {
                isOver = true;
                for (var group : groups) {
                    group.end();
                }
            } else {
                shape.fillKeys(keys, row);
                for (var group : groups) {
                    group.add(row);
                }
            }
        }
        return finished.poll();
    }

    @Override
    public void rewind() {
        for (var group : groups) {
            group.values = null;
        }
        finished.clear();
        isOver = false;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
