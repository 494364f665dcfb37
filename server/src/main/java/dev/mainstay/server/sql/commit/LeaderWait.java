package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.MemberStatus;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The time in which nobody leads, for those who connect. A driver that looks for the leader asks
/// all nodes in turn until one says that it leads. Hundreds of such questions a second would take
/// the time of the election that they wait for: so each waits here, and hears of the new leader as
/// soon as there is one. Any thread.
public final class LeaderWait {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// After this the group may have lost its majority, and a node is still good for reading.
    private static final long LASTS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LOOK_MILLIS = 20;

    /// Of the election timeout: an idle leader speaks to each follower every 0.3.
    private static final double SILENT = 0.6;

    private final Supplier<MemberStatus> standing;
    private final LongSupplier silentMillis;
    private final double silentMillisMax;
    private final LongSupplier nanoTime;

    /// When there was a leader last. Guarded by `this`.
    private long ledNanos;

    /// @param silentMillis how long ago this node has heard of its leader; -1 if it follows none
    public LeaderWait(
            Supplier<MemberStatus> standing, LongSupplier silentMillis, Duration electionTimeout) {
        this(standing, silentMillis, electionTimeout, System::nanoTime);
    }

    LeaderWait(
            Supplier<MemberStatus> standing,
            LongSupplier silentMillis,
            Duration electionTimeout,
            LongSupplier nanoTime) {
        this.standing = standing;
        this.silentMillis = silentMillis;
        this.silentMillisMax = electionTimeout.toMillis() * SILENT;
        this.nanoTime = nanoTime;
        ledNanos = nanoTime.getAsLong() - LASTS_NANOS;
    }

    private boolean isLed() {
        var now = standing.get();
        return now.isLeader()
                ? now.isReady()
                : now.leader() != null && silentMillis.getAsLong() < silentMillisMax;
    }

    /// To be called many times a second.
    public void look() {
        if (isLed()) {
            end();
        }
    }

    private synchronized void end() {
        ledNanos = nanoTime.getAsLong();
        notifyAll();
    }

    /// Returns once there is a leader, or none is to be expected soon.
    public synchronized void await() {
        long begin = nanoTime.getAsLong();
        for (long now = begin; isRecent(now) && now - begin < PATIENCE_NANOS && !isLed(); ) {
            try {
                wait(LOOK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            now = nanoTime.getAsLong();
        }
    }

    private boolean isRecent(long now) {
        return now - ledNanos < LASTS_NANOS;
    }
}
