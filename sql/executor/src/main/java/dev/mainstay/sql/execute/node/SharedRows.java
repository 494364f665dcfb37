package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Runs a plan once, only as far as it is read, and caches its rows for all readers.
final class SharedRows {

    private final Plan plan;
    private final Execution execution;
    private final RowStore store;
    private @Nullable Rows source;
    private @Nullable PlanDependencies dependencies;
    private boolean isOver;
    private long clock;

    SharedRows(Plan plan, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        store = new RowStore(execution.memory().work());
    }

    RowStore.Reader read() {
        return store.read();
    }

    /// Drops the cached rows if they are stale. Call it before reading from the first row.
    void refresh() {
        if (source == null) {
            clock = execution.clock();
            return;
        }
        if (dependencies == null) {
            dependencies = new PlanDependencies(plan, execution);
        }
        if (dependencies.haveChangedSince(clock)) {
            clock = execution.clock();
            store.clear();
            source.rewind();
            isOver = false;
        }
    }

    @Nullable Object @Nullable [] next(RowStore.Reader reader) {
        var row = reader.next();
        if (row != null || !advance()) {
            return row;
        }
        return reader.next();
    }

    void finish() {
        while (advance()) {
            execution.checkCancelled();
        }
    }

    private boolean advance() {
        if (isOver) {
            return false;
        }
        if (source == null) {
            source = execution.open(plan);
        }
        var row = source.next();
        if (row == null) {
            isOver = true;
            return false;
        }
        store.add(row);
        return true;
    }

    void close() {
        store.close();
        if (source != null) {
            source.close();
        }
    }
}
