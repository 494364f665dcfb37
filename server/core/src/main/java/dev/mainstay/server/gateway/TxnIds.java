package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.command.TxnId;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Generates unique transaction ids. They begin with the incarnation number that the log assigned
/// to this run of the node, or with a random number until it has one.
final class TxnIds {

    private final long random = new SecureRandom().nextLong() | Long.MIN_VALUE;
    private final AtomicLong counter = new AtomicLong();

    /// Volatile: set once, when the log has answered.
    private volatile long incarnation = -1;

    void setIncarnation(int number) {
        incarnation = number;
    }

    TxnId next() {
        long count = counter.incrementAndGet();
        assert count < 1L << TxnId.COUNTER_BITS : "transaction ids of this process are used up";
        long now = incarnation;
        return now < 0 ? new TxnId(random, count) : new TxnId(0, now << TxnId.COUNTER_BITS | count);
    }
}
