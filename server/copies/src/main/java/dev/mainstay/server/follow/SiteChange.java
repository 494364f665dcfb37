package dev.mainstay.server.follow;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Adds a node to a standby cluster, or removes one. Blocking.
///
/// A standby has no log of its own, so each node keeps the list of nodes in its [FollowFile], and
/// merges the others' lists into it. A change is done when a majority of the voters has it. Every
/// promotion asks a majority, and so learns of the change.
record SiteChange(PullParts parts) {

    private static final Duration POLL = Duration.ofMillis(100);

    void run(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        var before = parts.file().get().site();
        check(before, add, remove);
        if (!isMajority(before, _ -> true)) {
            throw new LogOperationException(
                    Kind.FAILED, "no majority of the standby's nodes answers");
        }
        var added = add == null ? Membership.NONE : new Membership(List.of(add), List.of());
        var gone = remove == null ? Set.<MemberId>of() : Set.of(remove);
        try {
            parts.file().update(following -> following.withNodes(added, gone));
        } catch (IOException e) {
            throw new LogOperationException(Kind.FAILED, String.valueOf(e.getMessage()));
        }
        var deadline = Deadline.in(timeout);
        while (!isMajority(
                before.without(gone::contains),
                theirs ->
                        theirs.removed().containsAll(gone)
                                && theirs.site().voters().containsAll(added.voters()))) {
            if (!deadline.sleep(POLL)) {
                throw new LogOperationException(
                        Kind.TIMED_OUT, "no majority of the standby's nodes has the change yet");
            }
        }
    }

    private void check(Membership site, @Nullable Member add, @Nullable MemberId remove)
            throws LogOperationException {
        if (parts.self().id().equals(remove) || (add != null && add.id().equals(remove))) {
            throw new LogOperationException(
                    Kind.FAILED,
                    "a node of a standby cluster can only be removed, and only through another"
                            + " node");
        }
        if (remove != null && site.find(remove).isEmpty()) {
            throw new LogOperationException(Kind.NO_SUCH_MEMBER, remove + " is no member");
        }
        if (add != null) {
            CascadingReplicas.checkUnused(site.without(id -> id.equals(remove)), add);
        }
    }

    private boolean isMajority(Membership site, Predicate<Following> agrees) {
        var addresses = site.voters().stream().map(Member::grpcAddress).toList();
        long count =
                Probe.askAllTwice(addresses, parts.links()::channel, parts.cluster())
                        .values()
                        .stream()
                        .filter(probe -> site.find(probe.state().id()).isPresent())
                        .map(Probe::following)
                        .filter(theirs -> theirs != null && agrees.test(theirs))
                        .count();
        return count > addresses.size() / 2;
    }
}
