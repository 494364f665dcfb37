package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.storage.AscendingLookup;
import dev.mainstay.statemachine.storage.ByteCursor;
import org.jspecify.annotations.Nullable;

/// Reads the newest committed records of one table, for a statement that locks many rows in the
/// order of their keys. It uses a cursor for as long as this node applies no further commit.
/// Belongs to the session's thread.
public final class NewestRows implements AutoCloseable {

    private final ReplicatedStore store;
    private final byte[] end;
    private final AscendingLookup lookup;

    /// The LSN of the state that the cursor shows.
    private long lsn;

    /// @param end the end of the table's keys
    public NewestRows(ReplicatedStore store, byte[] end) {
        this.store = store;
        this.end = end;
        lookup = new AscendingLookup(this::scan, store::record);
    }

    /// Returns the same as [ReplicatedStore#record].
    byte @Nullable [] record(byte[] key) {
        if (store.lsn() != lsn) {
            lookup.close();
        }
        return lookup.get(key);
    }

    private ByteCursor scan(byte[] from) {
        try (var view = store.open()) {
            lsn = view.position().lsn();
            return view.records(from, end, false);
        }
    }

    @Override
    public void close() {
        lookup.close();
    }
}
