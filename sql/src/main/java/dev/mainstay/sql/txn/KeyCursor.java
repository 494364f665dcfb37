package dev.mainstay.sql.txn;

/// Walks keys in order, pulled by its owner. Key and value are valid until the next [#next], and
/// only for reading; `valueOffset` says where the value begins in its array.
public interface KeyCursor extends AutoCloseable {

    boolean next();

    byte[] key();

    byte[] value();

    int valueOffset();

    /// The revision that wrote the row; 0 for one of this transaction's own writes.
    long revision();

    @Override
    void close();
}
