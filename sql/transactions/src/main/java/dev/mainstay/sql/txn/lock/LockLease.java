package dev.mainstay.sql.txn.lock;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// How long a node may assume, by its own clock, that no leader has given its advisory locks away.
/// Thread-safe.
///
/// A lease lasts for [#HOLD] from the time at which the node *asked* for a renewal. The leader
/// grants the renewal only after it has confirmed that it still leads. It waits for [#WAIT] from
/// the request's arrival, and every later leader from the beginning of its term. Both moments
/// follow the request, so the lease ends first unless a leader's clock runs over 25 % faster.
public final class LockLease {
    public static final Duration RENEWAL = Duration.ofMillis(250);

    /// Leaves the node 200 ms to end its sessions, even at the bound on clocks.
    public static final Duration HOLD = Duration.ofMillis(3_800);

    public static final Duration WAIT = Duration.ofSeconds(5);

    /// A leader that runs ends its own lease after so many renewals that no majority confirms.
    public static final int UNCONFIRMED_MAX = 4;

    /// Replaces [#WAIT] for a failed leader whose ports refuse connections. The ports of a frozen
    /// process do not, so that leader has exited, or runs behind a firewall and counts to
    /// [#UNCONFIRMED_MAX].
    public static final Duration WAIT_IF_REFUSED = Duration.ofMillis(1_600);

    /// A leader's own sessions get no answer while its last renewal is older than this. So none
    /// confirms a lock after [#WAIT_IF_REFUSED], even if the leader was paused and has not noticed
    /// its failed renewals.
    private static final Duration RECENT = Duration.ofMillis(1_250);

    static {
        assert HOLD.toMillis() * 1.25 <= WAIT.toMillis() : HOLD + " may outlast " + WAIT;
        assert RECENT.toMillis() * 1.25 <= WAIT_IF_REFUSED.toMillis()
                : RECENT + " may outlast " + WAIT_IF_REFUSED;
    }

    private final LongSupplier clock;
    private final BooleanSupplier isEndless;

    /// Volatile, like the next field: written under `this`.
    private volatile Deadline end;

    private volatile boolean isGivenUp;

    /// Creates a lease that is not valid before its first renewal.
    ///
    /// @param isEndless whether no other node can become the leader, and so take the locks away
    public LockLease(LongSupplier clock, BooleanSupplier isEndless) {
        this.clock = clock;
        this.isEndless = isEndless;
        end = new Deadline(clock.getAsLong());
    }

    /// Returns the action that renews the lease from now. Run it once the leader has agreed.
    public Runnable beginRenewal() {
        var next = new Deadline(clock.getAsLong() + HOLD.toNanos());
        return () -> extend(next);
    }

    private synchronized void extend(Deadline next) {
        end = end.later(next);
    }

    /// Ends the lease until its next renewal.
    public synchronized void expire() {
        end = new Deadline(clock.getAsLong());
    }

    /// Ends the lease for good.
    public synchronized void giveUp() {
        isGivenUp = true;
    }

    /// Returns whether the last renewal is within [#RECENT].
    public boolean isRecent() {
        return !end.hasPassedAt(clock.getAsLong() + HOLD.minus(RECENT).toNanos())
                || isEndless.getAsBoolean();
    }

    public boolean isValid() {
        return !isGivenUp && (!end.hasPassedAt(clock.getAsLong()) || isEndless.getAsBoolean());
    }
}
