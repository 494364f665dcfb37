package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One compiled aggregate call. It creates each group's state and feeds it the group's rows.
final class AggregateStep {

    /// The oid of `count("any")`.
    private static final int COUNT_VALUES = 2147;

    private final Execution execution;
    private final Aggregate aggregate;
    private final CallSite call;
    private final Evaluator filter;

    /// The arguments, then the sort keys.
    private final Evaluator[] values;

    private final @Nullable Object[] row;
    private final int arguments;
    private final boolean isStrict;
    private final boolean isDistinct;
    private final Evaluator[] direct;
    private final List<RowOrder.Key> order;

    /// With DISTINCT, the types of the arguments under their collations; else empty.
    private final List<PgType> equalTypes;

    private final int function;
    private final boolean isHypothetical;
    private final boolean isTracked;

    AggregateStep(Expr.AggregateCall call, Execution execution) {
        this(call, false, execution);
    }

    /// @param isMoving whether rows will leave the state, as in a window frame whose start moves
    AggregateStep(Expr.AggregateCall call, boolean isMoving, Execution execution) {
        this.execution = execution;
        function = call.function();
        isHypothetical = HypotheticalState.isFor(call.function());

        this.call = AggregateLookup.call(call.arguments(), call.type(), execution);
        filter = Evaluators.condition(call.filter(), execution);
        var routine = execution.catalog().routine(function);
        var own = routine == null ? null : new UserAggregate(routine, this.call, isMoving);
        aggregate = own == null ? AggregateLookup.get(function, call.arguments(), execution) : own;
        isStrict = own == null ? AggregateLookup.isStrict(function) : own.isStrict();
        isDistinct = call.isDistinct();
        direct = Evaluators.compile(call.direct(), execution);
        arguments = call.arguments().size();
        var all = new ArrayList<>(call.arguments());
        call.order().forEach(key -> all.add(key.expression()));
        values = Evaluators.compile(all, execution);
        if (function == COUNT_VALUES && !isDistinct && call.order().isEmpty()) {
            values[0] = Evaluators.unread(values[0]);
        }
        row = new @Nullable Object[values.length];
        equalTypes =
                isDistinct
                        ? call.arguments().stream()
                                .map(one ->
                                        Expr.Collate.inputOf(one)
                                                .applyTo(execution.type(one.type())))
                                .toList()
                        : List.of();
        order = order(call);
        var result = this.call.resultType();
        isTracked = own != null || result.length() < 0 || !order.isEmpty();
    }

    /// Returns the sort keys: ORDER BY and then, with DISTINCT, the arguments, so that duplicates
    /// are adjacent.
    private List<RowOrder.Key> order(Expr.AggregateCall of) {
        var keys = new ArrayList<RowOrder.Key>();
        for (int i = 0; i < of.order().size(); i++) {
            var key = of.order().get(i);
            keys.add(
                    new RowOrder.Key(
                            arguments + i,
                            execution.type(key),
                            key.isDescending(),
                            key.areNullsFirst()));
        }
        for (int i = 0; isDistinct && i < arguments; i++) {
            keys.add(new RowOrder.Key(i, equalTypes.get(i), false, false));
        }
        return keys;
    }

    /// Returns whether a state can grow with its rows, so that its size must be tracked.
    boolean isTracked() {
        return isTracked;
    }

    /// @param first the group's first row, from which direct arguments are computed
    /// @param limit the heap bytes for sorting the group's rows
    Aggregate.State begin(@Nullable Object[] first, long limit) {
        if (isHypothetical) {
            return new HypotheticalState(function, directValues(first), order);
        }
        var state = aggregate.begin(call);
        if (order.isEmpty()) {
            return state;
        }
        return new SortedState(
                state, directValues(first), order, equalTypes, arguments, limit, execution);
    }

    private @Nullable Object[] directValues(@Nullable Object[] first) {
        @Nullable Object[] found = new @Nullable Object[direct.length];
        return ProjectRows.fill(found, direct, first);
    }

    void add(Aggregate.State state, @Nullable Object[] input) {
        if (evaluate(input)) {
            state.add(row);
        }
    }

    /// Removes a row from the state. Returns false if the aggregate cannot do that.
    boolean remove(Aggregate.State state, @Nullable Object[] input) {
        return !evaluate(input) || state.remove(row);
    }

    /// Computes the aggregate's arguments for a row. Returns false if FILTER or a NULL argument
    /// skips the row.
    private boolean evaluate(@Nullable Object[] input) {
        if (!filter.isTrue(input, Evaluator.NO_ROW)) {
            return false;
        }
        for (int i = 0; i < values.length; i++) {
            var value = values[i].value(input, Evaluator.NO_ROW);
            if (value == null && isStrict && i < arguments) {
                return false;
            }
            row[i] = value;
        }
        return true;
    }
}
