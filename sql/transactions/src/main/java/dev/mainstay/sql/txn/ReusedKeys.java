package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;

/// Guards the reads of a transaction that has inserted a unique key which was freed after its fixed
/// snapshot. PostgreSQL shows both rows with that key. Here the new row hides the old one, so a
/// read that meets the key fails instead of missing a row. Not thread-safe.
final class ReusedKeys {
    private final ReplicatedStore store;
    private boolean mayExist;

    ReusedKeys(ReplicatedStore store) {
        this.store = store;
    }

    /// Notes that the transaction has locked a freed key in order to insert it.
    void markLocked() {
        mayExist = true;
    }

    /// Throws 40001 if the transaction's own write of a key hides another row of its snapshot.
    void checkOwnWrite(byte[] key, ReadView snapshot) {
        if (mayExist
                && key[0] == Keyspace.TABLE
                && snapshot.record(key) != null
                && store.record(key) == null) {
            throw keyWasFreed();
        }
    }

    static SqlException keyWasFreed() {
        return SqlErrors.serializationFailure(
                        "could not serialize access because the key was freed by a concurrent"
                                + " transaction")
                .withHint("The transaction might succeed if retried.");
    }
}
