package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.execute.store.RowSorter;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of an aggregate with DISTINCT, ORDER BY or WITHIN GROUP. It collects the group's rows,
/// and feeds them to the aggregate in order at the end.
final class SortedState implements Aggregate.State {

    private static final int OVERHEAD = 512;

    private final Aggregate.State state;
    private final @Nullable Object[] direct;
    private final List<PgType> distinct;
    private final int arguments;
    private final RowSorter sorter;

    /// @param direct the direct arguments of an ordered-set aggregate
    /// @param distinct the argument types with DISTINCT; else empty
    /// @param arguments how many leading columns of a row are the aggregate's arguments
    SortedState(
            Aggregate.State state,
            @Nullable Object[] direct,
            List<RowOrder.Key> order,
            List<PgType> distinct,
            int arguments,
            long limit,
            Execution execution) {
        this.state = state;
        this.direct = direct;
        this.distinct = distinct;
        this.arguments = arguments;
        sorter = new RowSorter(new RowOrder(order), limit, -1, execution::checkCancelled);
        execution.onClose(sorter::close);
    }

    @Override
    public void add(@Nullable Object[] row) {
        sorter.add(row);
    }

    @Override
    public @Nullable Object result() {
        sorter.sort();
        @Nullable Object[] last = null;
        for (var row = sorter.next(); row != null; row = sorter.next()) {
            if (last == null || distinct.isEmpty() || !isEqual(last, row)) {
                state.add(Arrays.copyOf(row, arguments));
            }
            last = row;
        }
        sorter.close();
        return direct.length == 0 ? state.result() : state.result(direct);
    }

    private boolean isEqual(@Nullable Object[] a, @Nullable Object[] b) {
        for (int i = 0; i < arguments; i++) {
            if (!distinct.get(i).codec().isEqual(a[i], b[i])) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long bytes() {
        return OVERHEAD + sorter.heapBytes();
    }
}
