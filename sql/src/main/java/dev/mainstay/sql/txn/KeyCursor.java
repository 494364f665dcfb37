package dev.mainstay.sql.txn;

/// Iterates over keys in order. Key and value are read-only, and valid until the next call of
/// [#next]. The value begins at `valueOffset` in its array.
public interface KeyCursor extends AutoCloseable {

    boolean next();

    byte[] key();

    byte[] value();

    int valueOffset();

    /// Returns the revision that wrote the row, or 0 for the transaction's own write.
    long revision();

    @Override
    void close();
}
