package dev.mainstay.sql.txn;

import org.jspecify.annotations.Nullable;

/// How much a transaction has written and deleted, also in savepoints that were rolled back.
/// EXPLAIN (WAL) shows it.
public final class WriteCounts {
    public long keys;

    /// The size of the keys and their values.
    public long bytes;

    void add(byte[] key, byte @Nullable [] value) {
        keys++;
        bytes += key.length + (value == null ? 0 : value.length);
    }
}
