package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.SpillFile;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups of an input in any order, for one or several grouping sets.
final class HashAggregateRows implements Rows {

    /// Rows of groups that had no room in a table before.
    private record Rest(SpillFile rows, List<Integer> set, int level) {}

    /// One grouping set whose rows have been added up.
    private record Filled(HashGroups groups, List<Integer> set) {}

    private final Execution execution;
    private final GroupShape shape;
    private final Rows input;
    private final @Nullable Object[] nothing;
    private final Deque<Filled> filled = new ArrayDeque<>();
    private final Deque<Rest> rest = new ArrayDeque<>();
    private boolean hasBegun;

    HashAggregateRows(Plan.Aggregate plan, GroupShape shape, Execution execution) {
        this.execution = execution;
        this.shape = shape;
        input = execution.open(plan.input());
        nothing = new @Nullable Object[plan.input().width()];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            for (var set : shape.sets) {
                filled.add(new Filled(new HashGroups(shape, set, 0), set));
            }
            fill(input::next);
            filled.forEach(one -> one.groups().beginEmpty(nothing));
        }
        while (true) {
            var present = filled.peek();
            if (present == null) {
                var more = rest.poll();
                if (more == null) {
                    return null;
                }
                filled.add(new Filled(new HashGroups(shape, more.set(), more.level()), more.set()));
                fill(RowSource.of(more.rows()));
                more.rows().close();
                continue;
            }
            var row = present.groups().next();
            if (row != null) {
                return row;
            }
            end(present);
        }
    }

    private void fill(RowSource rows) {
        @Nullable Object[] keys = new @Nullable Object[shape.keys.length];
        for (var row = rows.next(); row != null; row = rows.next()) {
            execution.checkCancelled();
            ProjectRows.fill(keys, shape.keys, row);
            for (var one : filled) {
                one.groups().add(keys, row);
            }
        }
    }

    private void end(Filled done) {
        filled.remove();
        var aside = done.groups().aside();
        for (int i = 0; aside != null && i < HashPartitions.count(); i++) {
            var rows = aside.take(i);
            if (rows != null) {
                rest.push(new Rest(rows, done.set(), done.groups().level() + 1));
            }
        }
        done.groups().close();
    }

    @Override
    public void rewind() {
        if (hasBegun) {
            clear();
            hasBegun = false;
            input.rewind();
        }
    }

    private void clear() {
        filled.forEach(one -> one.groups().close());
        filled.clear();
        rest.forEach(one -> one.rows().close());
        rest.clear();
    }

    @Override
    public void close() {
        clear();
        input.close();
    }
}
