package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.SpillFile;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Aggregates an unsorted input by hashing, for one or several grouping sets.
final class HashAggregateRows implements Rows {

    /// Spilled rows, whose groups did not fit into an earlier hash table.
    private record Spilled(SpillFile rows, List<Integer> set, int level) {}

    /// The aggregated groups of one grouping set.
    private record Filled(HashGroups groups, List<Integer> set) {}

    private final Execution execution;
    private final GroupShape shape;
    private final Rows input;
    private final @Nullable Object[] nothing;
    private final Deque<Filled> filled = new ArrayDeque<>();
    private final Deque<Spilled> rest = new ArrayDeque<>();
    private boolean hasBegun;

    HashAggregateRows(Plan.Aggregate plan, GroupShape shape, Rows input, Execution execution) {
        this.execution = execution;
        this.shape = shape;
        this.input = input;
        nothing = new @Nullable Object[plan.input().width()];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            for (var set : shape.sets) {
                filled.add(new Filled(new HashGroups(shape, set, 0), set));
            }
            fill(input::next, false);
            filled.forEach(one -> one.groups().beginEmpty(nothing));
        }
        while (true) {
            var current = filled.peek();
            if (current == null) {
                var more = rest.poll();
                if (more == null) {
                    return null;
                }
                filled.add(new Filled(new HashGroups(shape, more.set(), more.level()), more.set()));
                fill(RowSource.of(more.rows()), shape.computesKeys);
                more.rows().close();
                continue;
            }
            var row = current.groups().next();
            if (row != null) {
                return row;
            }
            end(current);
        }
    }

    /// @param hasKeys whether each row is a pair of the keys and the input row
    private void fill(RowSource rows, boolean hasKeys) {
        @Nullable Object[] keys = new @Nullable Object[shape.keys.length];
        for (var row = rows.next(); row != null; row = rows.next()) {
            execution.checkCancelled();
            if (hasKeys) {
                keys = (Object[]) Objects.requireNonNull(row[0]);
                row = (Object[]) Objects.requireNonNull(row[1]);
            } else {
                shape.fillKeys(keys, row);
            }
            for (var one : filled) {
                one.groups().add(keys, row);
            }
        }
    }

    private void end(Filled done) {
        filled.remove();
        var aside = done.groups().spilled();
        for (int i = 0; aside != null && i < HashPartitions.count(); i++) {
            var rows = aside.take(i);
            if (rows != null) {
                rest.push(new Spilled(rows, done.set(), done.groups().level() + 1));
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
