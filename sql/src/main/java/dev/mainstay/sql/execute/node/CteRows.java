package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// One reader of a common table expression, which runs once for all its readers.
final class CteRows implements Rows {

    /// The key under which the readers of one CTE share its rows.
    private record Key(int plan) {}

    private final SharedRows kept;
    private final RowStore.Reader reader;
    private boolean hasBegun;

    CteRows(Plan.CteScan scan, Execution execution) {
        kept = kept(scan.plan(), execution);
        reader = kept.read();
    }

    static SharedRows kept(int plan, Execution execution) {
        return execution.shared(
                new Key(plan),
                SharedRows.class,
                () -> {
                    var made = new SharedRows(execution.subPlan(plan), execution);
                    execution.onClose(made::close);
                    return made;
                });
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            kept.refresh();
        }
        return kept.next(reader);
    }

    @Override
    public void rewind() {
        hasBegun = false;
        reader.rewind();
    }

    @Override
    public void close() {}
}
