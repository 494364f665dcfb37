package dev.mainstay.server.gateway;

import dev.mainstay.consensus.IdleAwareTimer;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Keeps an upper bound on the staleness of this node's state, using only the local clock. The
/// proof: once a read index is applied, this node has everything that was committed before the
/// index was requested.
///
/// A proof costs a round trip to a majority, so it is renewed at every interval only for a few
/// seconds after a bounded read. Otherwise only explicit calls of [#renew] refresh it, and a
/// bounded read that finds it too old gets its own ([ReadBarriers#whenFresh]). Any thread.
final class Freshness {

    private static final Duration WANTED = Duration.ofSeconds(5);

    private final Consumer<Consumer<ReadIndex>> readIndex;
    private final AppliedIndex applied;
    private final IdleAwareTimer renewals;
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /// The time of the latest proof; [Long#MIN_VALUE] if there is none.
    private final AtomicLong provenAt = new AtomicLong(Long.MIN_VALUE);

    /// Volatile: written by readers, read by the timer.
    private volatile Deadline wantedUntil = Deadline.now();

    Freshness(
            Consumer<Consumer<ReadIndex>> readIndex,
            AppliedIndex applied,
            ScheduledExecutorService timer,
            Duration interval) {
        this.readIndex = readIndex;
        this.applied = applied;
        this.renewals = new IdleAwareTimer(timer, interval.toMillis(), this::renewWhileWanted);
    }

    /// Notes that a read uses the proof, which keeps it renewed.
    void markWanted() {
        wantedUntil = Deadline.in(WANTED);
        renewals.wake();
    }

    private boolean renewWhileWanted() {
        renew();
        return !wantedUntil.hasPassed();
    }

    /// Requests a new proof, unless a request is already in flight.
    void renew() {
        if (!isAsking.compareAndSet(false, true)) {
            return;
        }
        long asked = System.nanoTime();
        readIndex.accept(answer -> {
            isAsking.set(false);
            if (answer instanceof ReadIndex.Reach(var index)) {
                applied.whenAtLeast(index.value(), () -> markProven(asked));
            }
        });
    }

    void markProven(long at) {
        provenAt.accumulateAndGet(
                at, (old, now) -> old == Long.MIN_VALUE || now - old > 0 ? now : old);
    }

    long stalenessMillis() {
        long proven = provenAt.get();
        return proven == Long.MIN_VALUE
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - proven) + 1;
    }
}
