package dev.mainstay.server.site;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The restored copies for which this node does not stop, because it has seen them begin while its
/// own cluster served. Thread-safe.
///
/// Only a restore with neither `--copy` nor `--replace` needs this evidence. A cluster that was
/// down or out of reach may have been given up. So a copy is spared only if it answers in its first
/// seconds, and the cluster has had a leader without a break since before the restore. Nothing is
/// stored: an operator who then stops the cluster has chosen the copy.
final class SparedCopies {

    /// A longer time without a leader is a break. So is a pause of this process.
    private static final long BREAK_NANOS = Duration.ofSeconds(3).toNanos();

    /// The copies stay spared through an election, or through the restart of a member.
    private static final long OUTAGE_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier clock;
    private final BooleanSupplier hasMajority;

    /// Each copy is known by [SuccessorNotice#rank].
    private final Set<Long> copies = new HashSet<>();

    private long ledSinceNanos;
    private long ledNanos;
    private long confirmedNanos;

    /// @param clock in nanoseconds
    /// @param hasMajority asks whether a majority follows the leader now, and may block
    SparedCopies(LongSupplier clock, BooleanSupplier hasMajority) {
        this.clock = clock;
        this.hasMajority = hasMajority;
        confirmedNanos = clock.getAsLong();
        ledNanos = confirmedNanos - BREAK_NANOS - 1;
    }

    /// Notes that the cluster has a leader now. Called more than once a second while it has.
    synchronized void noteLeader() {
        long now = confirm();
        if (now - ledNanos > BREAK_NANOS) {
            ledSinceNanos = now;
        }
        ledNanos = now;
    }

    /// Spares a copy, on this node's evidence or on a fellow member's.
    synchronized void add(long rank) {
        var _ = confirm();
        copies.add(rank);
    }

    /// Returns whether a copy is spared, which it may be from now on. May block.
    ///
    /// @param ageMillis see [SuccessorNotice]
    boolean spares(long rank, long ageMillis) {
        if (hasServedFor(ageMillis) && hasMajority.getAsBoolean()) {
            add(rank);
        }
        return contains(rank);
    }

    private synchronized boolean hasServedFor(long millis) {
        long now = clock.getAsLong();
        return now - ledNanos <= BREAK_NANOS && (now - ledSinceNanos) / 1_000_000 > millis;
    }

    private synchronized boolean contains(long rank) {
        return clock.getAsLong() - confirmedNanos <= OUTAGE_NANOS && copies.contains(rank);
    }

    /// Forgets the copies if an outage has just ended, and returns the time.
    private long confirm() {
        long now = clock.getAsLong();
        if (now - confirmedNanos > OUTAGE_NANOS) {
            copies.clear();
        }
        confirmedNanos = now;
        return now;
    }
}
