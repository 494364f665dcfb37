package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks how a restarted follower works off the entries that it has missed. A write or strict read
/// on that follower would wait for all of them, and could time out although the other members
/// answer at once.
///
/// The leader commits more meanwhile, so the follower catches up in rounds, like a new member in
/// Raft. A round ends when the follower has applied what was committed at the round's beginning.
/// The backlog is gone after the first short round, whose length is what a call would have waited.
///
/// Without a leader there is no backlog, because a member without a majority can still serve local
/// reads. One thread calls [#update]; any thread may ask.
final class StartupBacklog {

    private static final Logger LOG = LoggerFactory.getLogger(StartupBacklog.class);

    private static final Duration SHORT_ROUND = Duration.ofMillis(500);

    /// A follower that cannot keep up must become reachable all the same, at least for operators.
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final LongSupplier nanoTime;

    /// What the current round must apply; null before the first round.
    private @Nullable LogIndex goal;

    private long firstRoundNanos;
    private long roundNanos;

    /// Volatile: written by the thread that calls [#update].
    private volatile boolean isOver;

    StartupBacklog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Returns whether a member with this status is still working off its backlog.
    boolean isPending(MemberStatus status) {
        return !isOver && status.role() == Role.FOLLOWER && status.leader() != null;
    }

    /// Returns whether the backlog is gone for good.
    boolean isOver() {
        return isOver;
    }

    /// Ends or begins a round. Call this often, until [#isOver].
    void update(MemberStatus status) {
        if (status.isLeader() || status.role() == Role.JOINING) {
            // No client knows a new member yet.
            isOver = true;
        }
        if (!isPending(status)) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (goal == null) {
            firstRoundNanos = now;
        }
        if (goal == null || (hasApplied(status, goal) && !isShortRound(now))) {
            goal = status.committed();
            roundNanos = now;
        }
        var total = Duration.ofNanos(now - firstRoundNanos);
        if (hasApplied(status, goal)) {
            LOG.info("has caught up with the leader in {} ms", total.toMillis());
            isOver = true;
        } else if (total.compareTo(LIMIT) >= 0) {
            LOG.warn(
                    "still lags behind the leader after {} s: calls may be slow",
                    total.toSeconds());
            isOver = true;
        }
    }

    private boolean isShortRound(long now) {
        return now - roundNanos <= SHORT_ROUND.toNanos();
    }

    private static boolean hasApplied(MemberStatus status, LogIndex index) {
        return status.applied().compareTo(index) >= 0;
    }
}
