package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.MemberStatus;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Delays new connections during an election. A driver that looks for the leader asks all nodes in
/// turn, and hundreds of such attempts a second would slow the election down. So each connection
/// waits here, and continues as soon as there is a leader. Any thread.
public final class LeaderWait {

    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// After this long without a leader, connections no longer wait: the group may have lost its
    /// majority, and the node can still serve reads.
    private static final long ELECTION_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_MILLIS = 20;

    /// The share of the election timeout after which a silent leader counts as gone. An idle leader
    /// sends a heartbeat every 0.3 timeouts.
    private static final double SILENT = 0.6;

    private final Supplier<MemberStatus> standing;
    private final BooleanSupplier isCutOff;
    private final LongSupplier silentMillis;
    private final double silentMillisMax;
    private final LongSupplier nanoTime;

    /// When there last was a leader. Guarded by `this`.
    private long ledNanos;

    /// Whether the last [#poll] found a leader. Volatile: written by the thread that polls.
    private volatile boolean wasLed;

    /// @param isCutOff whether this node has led and lost its majority. It would not hear of a new
    ///   leader, so its clients should try the other nodes at once
    /// @param silentMillis the time since this node last heard from its leader; -1 if it has none
    public LeaderWait(
            Supplier<MemberStatus> standing,
            BooleanSupplier isCutOff,
            LongSupplier silentMillis,
            Duration electionTimeout) {
        this(standing, isCutOff, silentMillis, electionTimeout, System::nanoTime);
    }

    LeaderWait(
            Supplier<MemberStatus> standing,
            BooleanSupplier isCutOff,
            LongSupplier silentMillis,
            Duration electionTimeout,
            LongSupplier nanoTime) {
        this.standing = standing;
        this.isCutOff = isCutOff;
        this.silentMillis = silentMillis;
        this.silentMillisMax = electionTimeout.toMillis() * SILENT;
        this.nanoTime = nanoTime;
        ledNanos = nanoTime.getAsLong() - ELECTION_NANOS_MAX;
    }

    private boolean hasLeader() {
        var now = standing.get();
        return now.isLeader()
                ? now.isReady()
                : now.leader() != null && silentMillis.getAsLong() < silentMillisMax;
    }

    /// Wakes the waiting connections if there is a leader. Called many times a second.
    public void poll() {
        wasLed = hasLeader();
        if (wasLed) {
            wakeWaiters();
        }
    }

    /// Returns whether there is a leader, or was one a moment ago. Cheap while there is one.
    public boolean isLed() {
        return wasLed || hasLeader();
    }

    private synchronized void wakeWaiters() {
        ledNanos = nanoTime.getAsLong();
        notifyAll();
    }

    /// Waits up to a second for a leader, unless there has been none for a long time.
    public synchronized void await() {
        long begin = nanoTime.getAsLong();
        for (long now = begin; isRecent(now) && now - begin < WAIT_NANOS_MAX && !hasLeader(); ) {
            if (isCutOff.getAsBoolean()) {
                return;
            }
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            now = nanoTime.getAsLong();
        }
    }

    private boolean isRecent(long now) {
        return now - ledNanos < ELECTION_NANOS_MAX;
    }
}
