package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Peers;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a member that appears to be removed from its group, and retires its data directory if the
/// removal is confirmed.
///
/// Ratis reports a removal as soon as the newest configuration in the local log lacks the member,
/// or the leader's configuration does during a checkpoint fetch. That configuration may never
/// commit, and the group then still needs this member's vote. So this class asks the leader.
final class MemberRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(MemberRemoval.class);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Identity identity;
    private final Peers peers;
    private final LogListener listener;
    private final Duration patience;
    private volatile boolean isClosed;

    /// @param patience how long to wait for the other members to have a leader
    MemberRemoval(Identity identity, Peers peers, LogListener listener, Duration patience) {
        this.identity = identity;
        this.peers = peers;
        this.listener = listener;
        this.patience = patience;
    }

    /// Checks the removal on its own thread, since an election may have to finish first.
    void check(List<Member> others) {
        Threads.platform("removal").start(() -> end(others));
    }

    private void end(List<Member> others) {
        var takesPart = ask(others);
        if (isClosed) {
            return;
        }
        if (takesPart.isEmpty()) {
            listener.failed(
                    "this member seems to have been removed from the group, and no leader could be"
                            + " asked: start it again to find out",
                    null);
        } else if (takesPart.get()) {
            listener.failed(
                    "the removal of this member was begun and did not come to pass: start it again",
                    null);
        } else {
            retire();
            listener.removed();
        }
    }

    /// Returns whether one of `others` is the leader and confirms the removal now. Blocks.
    boolean isCertain(List<Member> others) {
        return others.stream()
                .anyMatch(other ->
                        peers.takesPart(other, identity.member()).equals(Optional.of(false)));
    }

    /// Asks repeatedly whether this member is still in the group. A "yes" counts only at the
    /// deadline, because the leader may apply the removal a moment later.
    private Optional<Boolean> ask(List<Member> others) {
        var deadline = Deadline.in(patience);
        var last = Optional.<Boolean>empty();
        while (!isClosed && !deadline.hasPassed()) {
            for (var other : others) {
                var answer = peers.takesPart(other, identity.member());
                if (answer.isPresent()) {
                    last = answer;
                    if (!answer.get()) {
                        return last;
                    }
                }
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
        return last;
    }

    private void retire() {
        try {
            identity.retire();
        } catch (IOException e) {
            LOG.warn("the next start of this member will not know that it was removed", e);
        }
    }

    void close() {
        isClosed = true;
    }
}
