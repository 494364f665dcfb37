package dev.mainstay.client.internal;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Tracks the newest revision in any response to this client. Thread-safe.
///
/// A write sends this revision as its `since`. It must be recent, because nodes forget outcomes
/// after a while and reject a `since` from before that.
public final class SeenRevision {

    /// How long a revision counts as recent. Far shorter than any retention of outcomes.
    private static final long CURRENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long STAMP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong newest = new AtomicLong();

    // When a revision was last seen. It may lag by STAMP_NANOS, so that most responses need not
    // write it.
    private volatile long seenAt = System.nanoTime() - CURRENT_NANOS;

    public void observe(long revision) {
        if (revision > newest.get()) {
            newest.accumulateAndGet(revision, Math::max);
        }
        long now = System.nanoTime();
        if (now - seenAt > STAMP_NANOS) {
            seenAt = now;
        }
    }

    public boolean isCurrent() {
        return newest.get() > 0 && System.nanoTime() - seenAt < CURRENT_NANOS;
    }

    /// Forgets the revision, after a node has rejected it as too old or as not from its cluster.
    public void forget() {
        newest.set(0);
        seenAt = System.nanoTime() - CURRENT_NANOS;
    }

    public long newest() {
        return newest.get();
    }
}
