package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Caches the input's rows, so that a rewind need not run it again.
final class MaterializeRows implements Rows {

    private final SharedRows kept;
    private final RowStore.Reader reader;
    private boolean hasBegun;

    MaterializeRows(Plan.Materialize keep, Execution execution) {
        kept = new SharedRows(keep.input(), execution);
        reader = kept.read();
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
        kept.close();
    }
}
