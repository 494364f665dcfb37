package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when a starting node may serve: once it has applied everything that it knew to be
/// committed when it started or joined. Before that, a new member's database is empty or half
/// fetched, so a read would be wrong rather than stale. Any thread.
///
/// After all nodes were down, a member knows of few commits until there is a leader. So it also
/// waits for the first proof of freshness, but only for 15 seconds, because a member without a
/// majority can still serve reads.
final class CatchUpCheck {

    private static final long PROOF_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Supplier<MemberStatus> standing;
    private final Supplier<Membership> membership;
    private final BooleanSupplier isProven;
    private final LongSupplier nanoTime;
    private final long begin;

    /// The committed index when this node was first seen to be a member. Volatile, like the next
    /// field: any caller may set it, to nearly the same value.
    private volatile @Nullable LogIndex goal;

    private volatile boolean isCaughtUp;

    /// @param isProven whether this node was proven fresh since it started
    CatchUpCheck(
            Supplier<MemberStatus> standing,
            Supplier<Membership> membership,
            BooleanSupplier isProven,
            LongSupplier nanoTime) {
        this.standing = standing;
        this.membership = membership;
        this.isProven = isProven;
        this.nanoTime = nanoTime;
        begin = nanoTime.getAsLong();
    }

    /// Returns whether this node has caught up. Once true, it stays true.
    boolean isCaughtUp() {
        if (!isCaughtUp) {
            var now = standing.get();
            var known = goal;
            if (known == null && membership.get().find(now.self()).isPresent()) {
                known = now.committed();
                goal = known;
            }
            isCaughtUp =
                    known != null
                            && now.applied().compareTo(known) >= 0
                            && (isProven.getAsBoolean() || isProofWaitOver());
        }
        return isCaughtUp;
    }

    private boolean isProofWaitOver() {
        return nanoTime.getAsLong() - begin >= PROOF_WAIT_NANOS;
    }
}
