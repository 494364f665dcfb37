package dev.mainstay.client;

/// The term of the winner of an [Election]. It ends as a [Lock] does, and likewise cannot stop a
/// leader that has not yet noticed its end: guard writes with [#held] or [#token]. Thread-safe.
public final class Leadership implements AutoCloseable {

    private final KeyValueStore store;
    private final Lock lock;

    Leadership(KeyValueStore store, Lock lock) {
        this.store = store;
        this.lock = lock;
    }

    /// Returns the fencing token, which grows with each new leader.
    public long token() {
        return lock.token();
    }

    /// Returns the key that holds the leader's value.
    public String key() {
        return lock.key();
    }

    /// Returns a transaction condition that is true only during this term.
    public Compare held() {
        return lock.held();
    }

    /// Returns true until the leader resigns or loses its term; see [Lock#isHeld].
    public boolean isHeld() {
        return lock.isHeld();
    }

    /// Runs `listener` once if the term ends other than by [#close]; see [Lock#onLost].
    public void onLost(Runnable listener) {
        lock.onLost(listener);
    }

    /// Changes the leader's value without an election. Returns false if the term has ended.
    public boolean proclaim(String value) throws InterruptedException {
        var put =
                Operation.put(Bytes.of(key()), Bytes.of(value), PutOptions.DEFAULT.keepingLease());
        boolean leads =
                isHeld() && store.transaction(Transaction.when(held()).then(put)).succeeded();
        if (!leads) {
            lock.lose();
        }
        return leads;
    }

    /// Resigns, so that the next candidate leads.
    @Override
    public void close() {
        lock.close();
    }
}
