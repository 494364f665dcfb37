package dev.mainstay.server.cluster;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Transfers the leadership to another member, and retries if that fails midway: the leader may
/// step down before its target is elected, and then any member can win.
public final class Switchover {

    private static final Duration POLL = Duration.ofMillis(5);

    /// The time limit of one request. A leader that is cut off never answers, and its successor
    /// must be asked before the caller's timeout is over.
    private static final Duration REQUEST_MAX = Duration.ofSeconds(5);

    private final Supplier<MemberStatus> status;
    private final Transfer transfer;

    /// Asks the current leader to transfer the leadership; to any member if `target` is null.
    @FunctionalInterface
    public interface Transfer {
        void to(@Nullable MemberId target, Duration timeout)
                throws LogOperationException, InterruptedException;
    }

    /// One term of a leader. A member that is elected again must be asked again.
    private record Tenure(MemberId leader, long term) {}

    public Switchover(Supplier<MemberStatus> status, Transfer transfer) {
        this.status = status;
        this.transfer = transfer;
    }

    /// Returns the new leader, or null after the timeout. A transfer that is under way at the
    /// timeout runs to its end first, so that a switchover never succeeds after a null.
    ///
    /// @param target null for any member but the current leader
    public @Nullable MemberId run(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        var end = Deadline.in(timeout);
        var watchEnd = end;
        MemberId old = null;
        Tenure asked = null;
        while (!watchEnd.hasPassed()) {
            var now = status.get();
            var leader = now.leader();
            if (leader != null) {
                old = old == null ? leader : old;
                boolean isWanted = target == null ? !leader.equals(old) : leader.equals(target);
                // This node counts as the leader only once it has applied all earlier terms.
                if (isWanted && (!leader.equals(now.self()) || now.isReady())) {
                    return leader;
                }
                var tenure = new Tenure(leader, now.term());
                if (!isWanted
                        && !tenure.equals(asked)
                        && !end.hasPassed()
                        && tryTransfer(target, end.remaining())) {
                    asked = tenure;
                    // This node may hear of the new leader later than the old leader does.
                    watchEnd = end.later(Deadline.in(REQUEST_MAX));
                }
            }
            var _ = ClusterWait.of(WaitEvent.CLUSTER_CHANGE, watchEnd).pause(POLL);
        }
        return null;
    }

    private boolean tryTransfer(@Nullable MemberId target, Duration left)
            throws LogOperationException, InterruptedException {
        try {
            transfer.to(target, left.compareTo(REQUEST_MAX) < 0 ? left : REQUEST_MAX);
            return true;
        } catch (LogOperationException e) {
            if (e.kind() == Kind.NOT_LEADER || e.kind() == Kind.TIMED_OUT) {
                return false;
            }
            throw e;
        }
    }
}
