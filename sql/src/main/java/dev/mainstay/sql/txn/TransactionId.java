package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import java.util.function.LongConsumer;

/// The id of one transaction, assigned when it is first needed. Not thread-safe.
final class TransactionId {
    private final ReplicatedStore store;

    /// Is called with each new id before the id is used.
    private final LongConsumer begun;

    private long number;

    /// Whether the client or the store may know the id.
    private boolean isPublished;

    TransactionId(ReplicatedStore store, LongConsumer begun) {
        this.store = store;
        this.begun = begun;
    }

    long get() {
        if (number == 0) {
            number = store.newId();
            begun.accept(number);
        }
        return number;
    }

    /// Like [#get], but the id can no longer change, because others may ask about it.
    long publish() {
        isPublished = true;
        return get();
    }

    /// Returns the id, or 0 if none is assigned.
    long known() {
        return number;
    }

    /// Drops the id so that a retried commit takes a new one. Returns false if the id is published.
    boolean discard() {
        number = isPublished ? number : 0;
        return !isPublished;
    }
}
