package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.execute.store.RowSorter;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.UnreadValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts the input. PostgreSQL's counterpart is `nodeSort.c`.
final class SortRows implements Rows {

    private static final int KILOBYTE = 1024;

    private final Plan.Sort sort;
    private final Execution execution;
    private final Rows input;
    private final RowOrder order;
    private final Evaluator top;
    private final @Nullable StepStatistics actual;
    private @Nullable RowSorter sorted;
    private @Nullable PlanDependencies dependencies;
    private boolean allowsUnread;

    /// Whether any sorted row has had an [UnreadValue].
    private boolean hasUnread;

    private boolean isStale;
    private long clock;

    SortRows(Plan.Sort sort, Rows input, Execution execution) {
        this.sort = sort;
        this.execution = execution;
        this.input = input;
        input.allowUnread();
        order = order(sort.keys(), execution);
        top = Evaluators.condition(sort.top(), execution);
        actual = execution.statistics(sort);
    }

    /// Builds the order for sort keys that are plain columns.
    static RowOrder order(List<Expr.SortKey> keys, Execution execution) {
        var columns = new ArrayList<RowOrder.Key>(keys.size());
        for (var key : keys) {
            if (!(key.expression() instanceof Expr.Slot slot)) {
                throw new AssertionError("sorts by an expression: " + key);
            }
            columns.add(
                    new RowOrder.Key(
                            slot.column(),
                            execution.type(key),
                            key.isDescending(),
                            key.areNullsFirst()));
        }
        return new RowOrder(columns);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        var row = (sorted == null ? sort() : sorted).next();
        if (row == null || !hasUnread) {
            return row;
        }
        return allowsUnread ? withOwnReferences(row) : UnreadValue.readAll(row);
    }

    /// Reads the large values of the sort keys, and copies the references to the others. The sorted
    /// rows then take no memory for those values, and the rows that a limit drops never read them.
    private @Nullable Object[] withOwnReferences(@Nullable Object[] row) {
        @Nullable Object[] own = row;
        boolean isCopy = false;
        for (int i = 0; i < row.length; i++) {
            if (row[i] instanceof UnreadValue unread) {
                own = isCopy ? own : row.clone();
                isCopy = true;
                hasUnread = true;
                own[i] = isKey(i) ? unread.value() : unread.copy();
            }
        }
        return own;
    }

    private boolean isKey(int column) {
        return sort.keys().stream()
                .anyMatch(key -> ((Expr.Slot) key.expression()).column() == column);
    }

    private RowSorter sort() {
        if (isStale) {
            input.rewind();
        }
        isStale = true;
        clock = execution.clock();
        // Without a bound, `top` evaluates to TRUE and not to a number.
        long wanted =
                top.value(Evaluator.NO_ROW, Evaluator.NO_ROW) instanceof Number n
                        ? n.longValue()
                        : -1;
        var sorter =
                new RowSorter(order, execution.memory().work(), wanted, execution::checkCancelled);
        // Set at once, so that the file is closed if the sort fails.
        sorted = sorter;
        for (var row = input.next(); row != null; row = input.next()) {
            sorter.add(withOwnReferences(row));
        }
        sorter.sort();
        if (actual != null) {
            actual.sortMethod = method(sorter, wanted);
            actual.isOnDisk = sorter.isOnDisk();
            actual.kilobytes = (sorter.bytes() + KILOBYTE - 1) / KILOBYTE;
        }
        return sorter;
    }

    private static String method(RowSorter sorter, long wanted) {
        if (sorter.isOnDisk()) {
            return "external merge";
        }
        return wanted >= 0 ? "top-N heapsort" : "quicksort";
    }

    @Override
    public void allowUnread() {
        allowsUnread = true;
    }

    @Override
    public void rewind() {
        if (sorted == null) {
            return;
        }
        if (dependencies == null) {
            dependencies = new PlanDependencies(sort, execution);
        }
        if (dependencies.haveChangedSince(clock)) {
            sorted.close();
            sorted = null;
        } else {
            sorted.rewind();
        }
    }

    @Override
    public void close() {
        if (sorted != null) {
            sorted.close();
        }
        input.close();
    }
}
