package dev.mainstay.statemachine.storage;

/// Writes that take effect together. Belongs to one thread; reusable after [#clear].
public interface ByteBatch extends AutoCloseable {

    void put(ColumnFamily family, byte[] key, byte[] value);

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
