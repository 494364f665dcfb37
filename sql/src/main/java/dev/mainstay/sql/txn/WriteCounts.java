package dev.mainstay.sql.txn;

/// How much a transaction has written and deleted, also in savepoints that were rolled back.
public final class WriteCounts {
    public long keys;

    /// The size of the keys and their values.
    public long bytes;
}
