package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Reads cached rows, so that a rewind need not run their plan again. The rows of a common table
/// expression are cached once for all its readers.
final class MaterializeRows implements Rows {

    /// The key under which the readers of one CTE share its rows.
    private record Key(int plan) {}

    private final SharedRows kept;
    private final RowStore.Reader reader;
    private final boolean ownsRows;
    private boolean hasBegun;

    MaterializeRows(Plan.Materialize keep, Execution execution) {
        this(new SharedRows(keep.input(), execution), true);
    }

    MaterializeRows(Plan.CteScan scan, Execution execution) {
        this(ofCte(scan.plan(), execution), false);
    }

    private MaterializeRows(SharedRows kept, boolean ownsRows) {
        this.kept = kept;
        this.ownsRows = ownsRows;
        reader = kept.read();
    }

    static SharedRows ofCte(int plan, Execution execution) {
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
    public void close() {
        if (ownsRows) {
            kept.close();
        }
    }
}
