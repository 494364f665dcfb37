package dev.mainstay.sql.txn;

/// Iterates over keys in order. Key and value are read-only, and valid until the next call of
/// [#next]. The value begins at `valueOffset` in its array.
public interface KeyCursor extends AutoCloseable {

    boolean next();

    byte[] key();

    byte[] value();

    int valueOffset();

    /// Like [#value], without a copy: the array may hold other rows before and behind this one.
    default byte[] sharedBytes() {
        return value();
    }

    /// Returns where the value begins in [#sharedBytes].
    default int sharedOffset() {
        return valueOffset();
    }

    /// Returns the revision that wrote the row, or 0 for the transaction's own write.
    long revision();

    @Override
    void close();
}
