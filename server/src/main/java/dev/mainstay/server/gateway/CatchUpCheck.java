package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whether this node has what it knew to be committed when it started, or became a member. Before,
/// a new member shows a database that is empty or half fetched, which would be a wrong answer and
/// not an old one. Any thread.
///
/// After a loss of all nodes a member knows little to be committed until there is a leader: it
/// waits for the first proof that it is new enough, but not for ever, since a member without a
/// majority is still good for reading.
final class CatchUpCheck {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Supplier<MemberStatus> standing;
    private final Supplier<Membership> membership;
    private final BooleanSupplier isProven;
    private final LongSupplier nanoTime;
    private final long begin;

    /// What had to be applied when this node was first seen to be a member. Volatile, like the
    /// other: whoever looks may set it, to nearly the same.
    private volatile @Nullable LogIndex goal;

    private volatile boolean isOver;

    /// @param isProven whether this node was proven to be new since it started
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

    /// Once it is true, it stays so.
    boolean isOver() {
        if (!isOver) {
            var now = standing.get();
            var known = goal;
            if (known == null && membership.get().find(now.self()).isPresent()) {
                known = now.committed();
                goal = known;
            }
            isOver =
                    known != null
                            && now.applied().compareTo(known) >= 0
                            && (isProven.getAsBoolean() || isPatienceOver());
        }
        return isOver;
    }

    private boolean isPatienceOver() {
        return nanoTime.getAsLong() - begin >= PATIENCE_NANOS;
    }
}
