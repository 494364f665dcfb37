package dev.mainstay.sql.txn;

import java.util.function.LongConsumer;

/// The number of one transaction, which it gets when it first needs one. One thread.
final class TransactionId {
    private final ReplicatedStore replica;

    /// Hears of a number before it is used.
    private final LongConsumer begun;

    private long number;

    /// Whether the client or the store may know the number.
    private boolean isPublished;

    TransactionId(ReplicatedStore replica, LongConsumer begun) {
        this.replica = replica;
        this.begun = begun;
    }

    long get() {
        if (number == 0) {
            number = replica.newId();
            begun.accept(number);
        }
        return number;
    }

    /// As [#get], for a number that others will ask about.
    long publish() {
        isPublished = true;
        return get();
    }

    /// 0 if there is none.
    long known() {
        return number;
    }

    /// Lets a second try of the commit take another number; false if the first one is published.
    boolean discard() {
        number = isPublished ? number : 0;
        return !isPublished;
    }
}
