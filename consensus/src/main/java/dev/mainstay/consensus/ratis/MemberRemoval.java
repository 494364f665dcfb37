package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Peers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a member that seems to have been removed from its group, and gives its data up if it was.
///
/// Ratis says so already when the newest configuration in the own log lacks the member, and when
/// the leader's does while a checkpoint is on its way. Neither need ever be committed: the group
/// then still counts on this member's vote. So whoever leads is asked.
final class MemberRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(MemberRemoval.class);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Identity identity;
    private final Peers peers;
    private final LogListener listener;
    private final Duration patience;
    private volatile boolean isClosed;

    /// @param patience how long the others may take to have a leader
    MemberRemoval(Identity identity, Peers peers, LogListener listener, Duration patience) {
        this.identity = identity;
        this.peers = peers;
        this.listener = listener;
        this.patience = patience;
    }

    /// On a thread of its own: an election may have to end first.
    void check(List<Member> others) {
        Thread.ofPlatform().name("removal").daemon().start(() -> end(others));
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

    /// Whether one of them leads and says so now. Blocks.
    boolean isCertain(List<Member> others) {
        return others.stream()
                .anyMatch(other ->
                        peers.takesPart(other, identity.member()).equals(Optional.of(false)));
    }

    /// The leader may apply the removal a moment later, so "yes" counts only in the end.
    private Optional<Boolean> ask(List<Member> others) {
        long begin = System.nanoTime();
        var last = Optional.<Boolean>empty();
        while (!isClosed && System.nanoTime() - begin < patience.toNanos()) {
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
