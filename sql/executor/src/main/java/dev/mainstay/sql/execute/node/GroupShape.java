package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The compiled keys, grouping sets and aggregates of a grouping step. Sorted and hashed grouping
/// both use it.
final class GroupShape {

    final Execution execution;
    private final Plan.Aggregate plan;
    final Evaluator[] keys;
    final AggregateStep[] steps;

    /// Whether some key is no plain column. A row then spills with its keys: computed again, a key
    /// such as `random()` could be that of a group that has been returned.
    final boolean computesKeys;

    /// The equality of each key; null for a key that depends on the others.
    final @Nullable HashableEquality[] equalities;

    final List<List<Integer>> sets;
    private final int width;

    /// Whether the step returns partial rows; see [#partialOf].
    private final boolean isPartial;

    GroupShape(Plan.Aggregate plan, boolean isPartial, Execution execution) {
        this.isPartial = isPartial;
        this.execution = execution;
        this.plan = plan;
        width = plan.width();
        keys = Evaluators.compile(plan.keys(), execution);
        computesKeys = !plan.keys().stream().allMatch(Expr.Slot.class::isInstance);
        steps = new AggregateStep[plan.aggregates().size()];
        for (int i = 0; i < steps.length; i++) {
            steps[i] = new AggregateStep(plan.aggregates().get(i), execution);
        }
        equalities = new @Nullable HashableEquality[keys.length];
        for (int i = 0; i < keys.length; i++) {
            int operator = plan.equalities().get(i);
            equalities[i] = operator == 0 ? null : HashableEquality.of(operator, execution::type);
        }
        sets =
                plan.sets().isEmpty()
                        ? List.of(IntStream.range(0, keys.length).boxed().toList())
                        : plan.sets();
    }

    /// Returns the aggregates for one grouping set. Their direct arguments read ungrouped keys as
    /// NULL.
    AggregateStep[] steps(List<Integer> set) {
        var changed = steps.clone();
        for (int i = 0; i < steps.length; i++) {
            var call = plan.aggregates().get(i);
            if (!call.direct().isEmpty() && set.size() < keys.length) {
                var direct = call.direct().stream().map(e -> without(e, set)).toList();
                changed[i] = new AggregateStep(call.withDirect(direct), execution);
            }
        }
        return changed;
    }

    private Expr without(Expr expression, List<Integer> set) {
        int key = plan.keys().indexOf(expression);
        return key >= 0 && !set.contains(key) && equalities[key] != null
                ? new Expr.Const(expression.type(), expression.typmod(), null, 0)
                : ExprTree.map(expression, child -> without(child, set));
    }

    /// Returns a bit for each key that the set leaves out.
    long ungrouped(List<Integer> set) {
        long missing = 0;
        for (int i = 0; i < keys.length; i++) {
            missing |= set.contains(i) ? 0 : 1L << i;
        }
        return missing;
    }

    /// @param first a row of the group, or a row of NULLs if the group is empty
    static Aggregate.State[] begin(AggregateStep[] steps, @Nullable Object[] first, long limit) {
        var states = new Aggregate.State[steps.length];
        for (int i = 0; i < states.length; i++) {
            states[i] = steps[i].begin(first, limit);
        }
        return states;
    }

    /// Returns the keys and states of a partial row, or null for an ordinary input row. A partial
    /// row stands for the rows of one group in one range of a parallel scan. Its only column is an
    /// array, which no SQL value is.
    private static @Nullable Object @Nullable [] partialOf(@Nullable Object[] row) {
        return row.length == 1 && row[0] instanceof Object[] partial ? partial : null;
    }

    /// Computes the values of all keys for an ordinary or a partial row.
    void fillKeys(@Nullable Object[] values, @Nullable Object[] row) {
        var partial = partialOf(row);
        if (partial == null) {
            ProjectRows.fill(values, keys, row);
        } else {
            System.arraycopy(partial, 0, values, 0, keys.length);
        }
    }

    /// Adds an ordinary or a partial row to the states of its group.
    void add(AggregateStep[] calls, Aggregate.State[] states, @Nullable Object[] row) {
        var partial = partialOf(row);
        for (int i = 0; i < states.length; i++) {
            if (partial == null) {
                calls[i].add(states[i], row);
            } else {
                ((Aggregate.Combinable) states[i])
                        .combine((Object[]) Objects.requireNonNull(partial[keys.length + i]));
            }
        }
    }

    /// Builds a group's output row.
    ///
    /// @param keyValues a value for each key, null for the ungrouped ones
    /// @param ungrouped a bit for each ungrouped key
    @Nullable Object[] row(@Nullable Object[] keyValues, Aggregate.State[] states, long ungrouped) {
        @Nullable Object[] row = new @Nullable Object[width];
        System.arraycopy(keyValues, 0, row, 0, keys.length);
        if (isPartial) {
            for (int i = 0; i < states.length; i++) {
                row[keys.length + i] = ((Aggregate.Combinable) states[i]).partial();
            }
            return new Object[] {row};
        }
        for (int i = 0; i < states.length; i++) {
            row[keys.length + i] = states[i].result();
        }
        if (sets.size() > 1) {
            row[width - 1] = ungrouped;
        }
        return row;
    }
}
