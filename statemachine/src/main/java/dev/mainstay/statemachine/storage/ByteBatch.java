package dev.mainstay.statemachine.storage;

/// Writes that take effect together. Belongs to one thread; reusable after [#clear].
public interface ByteBatch extends AutoCloseable {

    void put(ColumnFamily family, byte[] key, byte[] value);

    /// Puts many rows, which a store may add as a finished file. At most once in a batch.
    ///
    /// The store must have no row from the first key to the last, the rest of the batch must leave
    /// that range alone, and the first key must never have had the same value before. Unlike the
    /// rest of the batch, these rows may become visible a moment early.
    default void putSorted(ColumnFamily family, SortedRows rows) {
        rows.forEach((key, value) -> put(family, key, value));
    }

    void delete(ColumnFamily family, byte[] key);

    /// Deletes `from <= key < to`.
    void deleteRange(ColumnFamily family, byte[] from, byte[] to);

    int count();

    /// Size of the batch in bytes.
    long bytes();

    void clear();

    @Override
    void close();
}
