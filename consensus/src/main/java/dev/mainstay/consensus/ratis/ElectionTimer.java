package dev.mainstay.consensus.ratis;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a follower campaign as soon as its leader has been silent for the election timeout.
///
/// Ratis checks only between sleeps of about one timeout, so it can take twice the timeout, and two
/// members may campaign at once and split the vote. Here each follower has its own staggered
/// timeout. Ratis still starts the first election, and the retry after an election without a
/// winner.
final class ElectionTimer {

    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);

    /// The first follower's timeout, as a fraction of the election timeout. Voters refuse a
    /// candidate if they heard from the leader within 0.6 of the timeout, and an idle leader sends
    /// a heartbeat every 0.3.
    private static final double SHORTEST = 0.9;

    /// A check that is late by more than the timeout divided by this number suggests a paused
    /// process with unread messages.
    private static final int LATE = 20;

    /// This member, as the timer needs it. Thread-safe.
    interface Follower {

        long NO_SILENCE = -1;

        /// Returns how long the leader has been silent, or [#NO_SILENCE] if this member follows
        /// nobody or is still processing a request.
        long silentMillis();

        /// Returns this member's position among the followers, from 0 (campaigns first) to 1
        /// (last).
        double turn();

        /// Campaigns if the leader has still been silent for that long. It starts with a pre-vote,
        /// so a healthy leader stays. May wait for the disk.
        void campaign(long silentMillis);
    }

    private final Supplier<@Nullable Follower> current;
    private final ScheduledExecutorService timer;
    private final Executor workers;
    private final long timeoutMillis;

    /// @param timer must not be blocked
    /// @param workers may wait for long
    ElectionTimer(
            Supplier<@Nullable Follower> current,
            ScheduledExecutorService timer,
            Executor workers,
            Duration timeout) {
        this.current = current;
        this.timer = timer;
        this.workers = workers;
        this.timeoutMillis = timeout.toMillis();
    }

    void start() {
        scheduleCheck(timeoutMillis);
    }

    private void scheduleCheck(long millis) {
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        var _ =
                timer.schedule(
                        () -> scheduleCheck(checkSafely(System.nanoTime() - due)),
                        millis,
                        TimeUnit.MILLISECONDS);
    }

    /// Catches exceptions, which would silently stop the checks.
    private long checkSafely(long lateNanos) {
        try {
            return check(TimeUnit.NANOSECONDS.toMillis(lateNanos));
        } catch (RuntimeException e) {
            LOG.error("the leader's silence cannot be watched", e);
            return timeoutMillis;
        }
    }

    /// Campaigns if it is time, and returns the milliseconds until the next check.
    ///
    /// @param lateMillis how much later than scheduled this check runs
    long check(long lateMillis) {
        var follower = current.get();
        long silent = follower == null ? Follower.NO_SILENCE : follower.silentMillis();
        if (follower == null || silent == Follower.NO_SILENCE) {
            return timeoutMillis / 4;
        }
        // Stagger the followers evenly up to the timeout, so that one is elected before the next
        // campaigns.
        long patience = Math.round(timeoutMillis * (SHORTEST + (1 - SHORTEST) * follower.turn()));
        if (silent < patience) {
            return patience - silent;
        }
        if (lateMillis > timeoutMillis / LATE) {
            // This process was paused, and has not yet read what the leader sent meanwhile.
            return timeoutMillis / LATE;
        }
        LOG.info("the leader has been silent for {} ms: campaigning", silent);
        workers.execute(() -> follower.campaign(patience));
        return timeoutMillis;
    }
}
