package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.store.RowStore;
import org.jspecify.annotations.Nullable;

/// Rows that were computed ahead of their reader, on the heap up to a limit and then in a file.
public final class MaterializedRows implements Rows {

    private final RowStore store;
    private final RowStore.Reader reader;

    public MaterializedRows(long heapBytes) {
        store = new RowStore(heapBytes);
        reader = store.read();
    }

    /// Adds a copy of the row.
    public void add(@Nullable Object[] row) {
        store.add(row);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return reader.next();
    }

    @Override
    public void rewind() {
        reader.rewind();
    }

    @Override
    public void close() {
        store.close();
    }
}
