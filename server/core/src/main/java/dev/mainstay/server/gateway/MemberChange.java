package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Retries one change of the voters until a leader has made it. Blocking.
///
/// An attempt can fail in three ways that need a retry: a leader that is to be removed first
/// transfers its leadership; the node asked no longer leads; or the leader loses its leadership
/// during the change, and cannot tell whether it was made. If it was, the next leader reports that
/// there is nothing to change.
final class MemberChange {

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final boolean adds;

    /// Whether the change was still needed at the first attempt.
    private final boolean wasNeeded;

    /// Asks the current leader once.
    interface Attempt {

        void ask(Duration timeout) throws LogOperationException, InterruptedException;
    }

    /// @param voters the voters before the change, as this member knows them
    MemberChange(@Nullable Member add, @Nullable MemberId remove, List<Member> voters) {
        this.adds = add != null;
        boolean isThere = voters.stream().anyMatch(v -> v.id().equals(remove));
        boolean isNew = add != null && voters.stream().noneMatch(v -> v.id().equals(add.id()));
        boolean isReplacement = add != null && !add.id().equals(remove);
        this.wasNeeded = isNew || (isThere && (add == null || isReplacement));
    }

    void run(Attempt attempt, Duration timeout) throws LogOperationException, InterruptedException {
        var deadline = Deadline.in(timeout);
        boolean mayBeMade = false;
        while (true) {
            var left = deadline.remaining();
            try {
                attempt.ask(left);
                return;
            } catch (LogOperationException e) {
                if (mayBeMade && showsSuccess(e.kind())) {
                    return;
                }
                if (e.kind() != Kind.NOT_LEADER || left.compareTo(RETRY_DELAY) < 0) {
                    throw e;
                }
                mayBeMade = wasNeeded;
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    /// Returns whether an error of a retry shows that the change was made. Ids are never reused, so
    /// a new member that is already a voter was added by this change. A missing voter may have been
    /// removed by another change: that is as good for a removal, but says nothing about its
    /// replacement.
    private boolean showsSuccess(Kind kind) {
        return kind == (adds ? Kind.ALREADY_A_MEMBER : Kind.NO_SUCH_MEMBER);
    }
}
