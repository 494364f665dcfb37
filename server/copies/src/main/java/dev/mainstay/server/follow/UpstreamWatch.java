package dev.mainstay.server.follow;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.follow.Puller.Choice;
import dev.mainstay.server.follow.UpstreamOrder.Candidate;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Chooses the node's upstream, and keeps the nodes of a standby cluster informed of each other.
/// One thread calls [#check] several times a second.
///
/// A node that follows its best candidate asks nobody. Otherwise it probes the better candidates,
/// or all of them if its upstream is not live. If no candidate is live, it catches up from any node
/// that is ahead. Such a node never counts as live itself, so nodes that follow each other cannot
/// keep each other waiting.
final class UpstreamWatch {

    private static final Duration PROBE = Duration.ofSeconds(1);

    /// How long an empty node waits for a better candidate to come up, since a copy is expensive.
    private static final Duration FIRST_COPY = Duration.ofSeconds(10);

    private final PullParts parts;
    private final Puller puller;
    private final Deadline firstCopyDue = Deadline.in(FIRST_COPY);
    private Deadline nextProbe = Deadline.now();

    /// This node's index at the previous round of probes. A better candidate must have reached it.
    private long earlierIndex = -1;

    /// The probes that are on their way to the other nodes of a standby cluster.
    private final Map<Member, CompletableFuture<Optional<Probe>>> open = new HashMap<>();

    /// The last answer of each other node of a standby cluster that answers.
    private final Map<Member, Probe> site = new HashMap<>();

    UpstreamWatch(PullParts parts, Puller puller) {
        this.parts = parts;
        this.puller = puller;
    }

    void check() throws IOException {
        var following = parts.file().get();
        var candidates = UpstreamOrder.of(following, parts.self().id(), puller.leader());
        var current = puller.choice();
        int rank = current == null ? -1 : candidates.indexOf(current.candidate());
        boolean isHealthy = rank >= 0 && puller.wasLiveRecently();
        boolean isDue = !isHealthy || puller.isPaused() || nextProbe.hasPassed();
        if (following.isStandby()) {
            exchangeSite(isDue);
        }
        if (!isDue || puller.isCopying() || followPromotion() || puller.isPaused()) {
            return;
        }
        nextProbe = Deadline.in(PROBE);
        long index = parts.index();
        if (isHealthy) {
            improve(candidates.subList(0, rank), index);
        } else {
            choose(candidates, index);
        }
        earlierIndex = index;
    }

    private CompletableFuture<Optional<Probe>> probe(Candidate candidate, long index) {
        if (candidate.isArchive()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var request = new Probe.Request(parts.cluster(), index, 0);
        return Probe.start(parts.links().channel(candidate.member()), request)
                .thenApply(answer -> answer.filter(probe -> candidate.matches(probe.state())));
    }

    /// Collects the answers of the site's other nodes without waiting, and asks them again if due.
    private void exchangeSite(boolean isDue) throws IOException {
        var others = parts.file().get().site().without(parts.self().id()::equals).members();
        site.keySet().retainAll(others);
        open.keySet().retainAll(others);
        for (var other : others) {
            var asked = open.get(other);
            if (asked != null && asked.isDone()) {
                open.remove(other);
                site.compute(other, (_, _) -> asked.join().orElse(null));
                merge(other, site.get(other));
            }
            if (isDue && !open.containsKey(other)) {
                // A promoted node answers under another id.
                open.put(other, probe(new Candidate(other, true), parts.index()));
            }
        }
    }

    private void merge(Member other, @Nullable Probe answer) throws IOException {
        var theirs = answer == null ? null : answer.following();
        if (answer == null
                || theirs == null
                || !theirs.isStandby()
                || !answer.state().id().equals(other.id())) {
            return;
        }
        parts.file().update(own -> own.withNodes(theirs.site(), theirs.removed()));
        // This node may have been down when the site was pointed at another primary.
        int newer =
                answer.state().epochs().timeline() - Epochs.of(parts.machine().store()).timeline();
        boolean isBetterInformed = newer > 0 || (newer == 0 && !puller.wasLiveRecently());
        if (answer.state().isLive() && isBetterInformed) {
            parts.file().update(own -> own.isReplaceable() ? own : own.withPrimaryOf(theirs));
        }
    }

    /// Follows a node of this site that has been promoted together with this node, if there is one.
    /// A promotion whose group has a leader comes first.
    private boolean followPromotion() {
        var promoted =
                site.entrySet().stream()
                        .filter(other ->
                                other.getValue().founders().find(parts.self().id()).isPresent())
                        .max(Comparator.comparing(other -> other.getValue().state().isLive()));
        if (promoted.isEmpty()) {
            return false;
        }
        var probe = promoted.get().getValue();
        puller.follow(
                new Choice(
                        Candidate.inside(promoted.get().getKey()),
                        probe,
                        Choice.Purpose.PROMOTION));
        return true;
    }

    private boolean isUsable(Probe probe) {
        return parts.continuation(probe.state().epochs(), false) != Continuation.NONE;
    }

    /// Returns to a better candidate, if that needs no copy and no waiting.
    private void improve(List<Candidate> better, long index) {
        var answers = better.stream().map(candidate -> probe(candidate, index)).toList();
        for (int i = 0; i < better.size(); i++) {
            var probe = answers.get(i).join().orElse(null);
            if (probe != null
                    && probe.state().isLive()
                    && probe.hasEntries()
                    && probe.position().index() >= earlierIndex
                    && parts.continuation(probe.state().epochs(), false) == Continuation.ENTRIES) {
                puller.follow(new Choice(better.get(i), probe, Choice.Purpose.UPSTREAM));
                return;
            }
        }
    }

    /// Follows the first live candidate that has the entries, else copies from the first live one,
    /// else catches up from whoever is ahead.
    private void choose(List<Candidate> all, long index) {
        var candidates =
                all.stream().filter(candidate -> !puller.hasJustFailed(candidate)).toList();
        var answers = candidates.stream().map(candidate -> probe(candidate, index)).toList();
        var others = new HashMap<Candidate, Probe>();
        Choice forCopy = null;
        for (int i = 0; i < candidates.size(); i++) {
            var probe = answers.get(i).join().orElse(null);
            if (probe != null && probe.state().isLive() && isUsable(probe)) {
                var choice = new Choice(candidates.get(i), probe, Choice.Purpose.UPSTREAM);
                if (probe.hasEntries()
                        || index < 0
                        || parts.continuation(probe.state().epochs(), false)
                                == Continuation.REWIND) {
                    puller.follow(choice);
                    return;
                }
                forCopy = forCopy == null ? choice : forCopy;
            } else if (candidates.get(i).isArchive()) {
                puller.follow(new Choice(candidates.get(i), null, Choice.Purpose.UPSTREAM));
                return;
            } else if (index < 0 && !candidates.get(i).isOutside() && isWorthWaiting(probe)) {
                return;
            } else if (probe != null) {
                others.put(candidates.get(i), probe);
            }
        }
        if (forCopy != null) {
            puller.follow(forCopy);
        } else if (!parts.file().get().isReplaceable()) {
            site.forEach((member, probe) -> others.put(Candidate.inside(member), probe));
            catchUp(others, index);
        }
    }

    private boolean isWorthWaiting(@Nullable Probe probe) {
        return (probe != null && probe.isCopying()) || !firstCopyDue.hasPassed();
    }

    private void catchUp(Map<Candidate, Probe> others, long index) {
        others.entrySet().stream()
                .filter(other -> other.getValue().position().index() > index)
                .filter(other ->
                        parts.continuation(other.getValue().state().epochs(), false)
                                == Continuation.ENTRIES)
                // A fellow of a standby cluster may be the last one to have the data.
                .filter(other -> other.getValue().hasEntries() || other.getValue().isStandby())
                .max(Comparator.comparingLong(other -> other.getValue().position().index()))
                .ifPresent(best ->
                        puller.follow(
                                new Choice(
                                        best.getKey(), best.getValue(), Choice.Purpose.CATCH_UP)));
    }
}
