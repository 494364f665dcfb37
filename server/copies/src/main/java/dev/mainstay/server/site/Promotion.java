package dev.mainstay.server.site;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.follow.PrimaryPosition;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.follow.PulledLog;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One attempt to promote a standby cluster, run by the node that the operator has asked.
///
/// 1. [#prepare] pauses the site's nodes, and finds the most advanced one. It needs a majority of
///    the voters, and changes nothing durable: a pause ends by itself.
/// 2. [#commit] has that node make the [PromotionClaim], and append the [PromotionEntry].
///
/// From then on the nodes need no coordinator. Each one that sees the entry at a fellow pulls the
/// log up to it, and restarts as a member of the new Raft group ([SiteWatch]). So a crash leaves a
/// standby, or a promotion that completes by itself. If the only node with the entry is down, a
/// second attempt founds another group, and [SiteIds] lets only one of the two have a majority.
final class Promotion {

    private static final Duration PAUSE = Duration.ofSeconds(60);

    /// A node may first have to read its archive to the end.
    private static final Duration PAUSE_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private final SiteNode node;
    private final PulledLog log;

    /// The site's standby nodes that answer, by address.
    private Map<String, Probe> answers = Map.of();

    /// The site for which `answers` were collected. Nodes that were silent then are not asked
    /// again.
    private Membership surveyed = Membership.NONE;

    private boolean isUnderWay;

    /// The term of another standby that has been promoted; 0 if none is known.
    private long successorTerm;

    /// The epoch of that standby, which a forced promotion must exceed even without the archive.
    private long successorEpoch;

    Promotion(SiteNode node) throws LogOperationException {
        this.node = node;
        log = node.standbyLog();
    }

    private Membership site() {
        return log.file().get().site();
    }

    /// Asks the site's nodes, and fails unless a majority answers or a promotion is under way.
    void survey() throws LogOperationException, IOException {
        var known = Membership.NONE;
        while (!known.equals(site())) {
            known = site();
            var all =
                    node.probeTwice(
                            known.equals(surveyed) ? answers.keySet() : SiteNode.addresses(known));
            surveyed = known;
            isUnderWay =
                    all.values().stream()
                            .anyMatch(probe -> probe.founders().find(node.self).isPresent());
            all.values()
                    .removeIf(probe ->
                            !probe.isStandby() || site().find(probe.state().id()).isEmpty());
            answers = all;
            for (var probe : all.values()) {
                var theirs = Objects.requireNonNull(probe.following());
                log.file().update(own -> own.withNodes(theirs.site(), theirs.removed()));
            }
        }
        if (!isUnderWay) {
            requireMajority();
        }
    }

    private void requireMajority() throws LogOperationException {
        var voters = site().voters();
        var silent =
                voters.stream()
                        .filter(voter -> !answers.containsKey(voter.grpcAddress()))
                        .map(voter -> voter.id().name())
                        .toList();
        if (silent.size() * 2 >= voters.size()) {
            throw SiteNode.refusal(
                    ("no majority: %d of the standby's %d nodes do not answer (%s). Start them. If"
                         + " they are lost for good: mainstay recover, on the survivor with the"
                         + " newest data")
                            .formatted(silent.size(), voters.size(), String.join(", ", silent)));
        }
    }

    /// Returns whether an earlier attempt has appended its entry already.
    boolean isUnderWay() {
        return isUnderWay;
    }

    /// Returns whether a primary that takes writes reaches this site. The primary's nodes are asked
    /// too, because the stream may be paused or not yet open.
    boolean isPrimaryAlive() {
        var following = log.file().get();
        var addresses = new HashSet<>(following.sources());
        addresses.addAll(SiteNode.addresses(following.primary()));
        return answers.values().stream().anyMatch(Promotion::isUnderLiveLeader)
                || node.probeTwice(addresses).values().stream().anyMatch(Promotion::takesWrites);
    }

    static boolean takesWrites(Probe probe) {
        return !probe.isStandby() && isUnderLiveLeader(probe);
    }

    private static boolean isUnderLiveLeader(Probe probe) {
        return probe.state().isLive() && probe.fence() == 0;
    }

    /// Returns the address of a primary that another standby of the same primary has become; null
    /// if none answers.
    @Nullable String findSuccessor() {
        var own = Epochs.of(node.gateway.store());
        var others = new ArrayList<>(node.standbys());
        others.removeAll(SiteNode.addresses(site()));
        for (var answer : node.probeTwice(others).entrySet()) {
            var other = answer.getValue();
            if (!other.isStandby() && SiteWatch.supersedes(other, own)) {
                successorTerm = other.state().term();
                successorEpoch = other.epoch();
                return answer.getKey();
            }
        }
        return null;
    }

    /// Pauses the site, and returns its most advanced node.
    Probe prepare() throws LogOperationException, IOException {
        try {
            if (log.file().get().followsArchive()) {
                // The pauses of the other nodes must not run out while one node reads the archive.
                readArchive();
            }
            pause(PAUSE, CALL_TIMEOUT);
            survey();
            answers.values().removeIf(probe -> !probe.isPaused());
            if (isUnderWay) {
                throw SiteNode.refusal("another promotion is under way");
            }
            requireMajority();
            return mostAdvanced();
        } catch (LogOperationException e) {
            cancel();
            throw e;
        }
    }

    /// Has the site's nodes read their archive as far as they can, and returns the most advanced.
    Probe catchUp() throws LogOperationException, IOException {
        readArchive();
        survey();
        return mostAdvanced();
    }

    private Probe mostAdvanced() throws LogOperationException {
        // The state of a node that has not followed its new primary yet may be that of an older
        // one.
        return answers.values().stream()
                .filter(probe -> probe.position().index() >= 0)
                .max(
                        Comparator.comparing((Probe probe) ->
                                        !Objects.requireNonNull(probe.following()).isReplaceable())
                                .thenComparingInt(probe -> probe.state().epochs().timeline())
                                .thenComparingLong(probe -> probe.position().index()))
                .orElseThrow(() ->
                        SiteNode.refusal("no node of the standby has a copy of the data yet"));
    }

    /// Lets the site follow its primary again, instead of [#commit].
    void cancel() {
        pause(Duration.ZERO, CALL_TIMEOUT);
    }

    /// A node reads its archive to the end before it pauses, however briefly.
    private void readArchive() {
        pause(Duration.ofMillis(1), PAUSE_TIMEOUT);
    }

    private void pause(Duration time, Duration timeout) {
        answers.keySet().forEach(address -> pause(address, time, timeout));
    }

    private void pause(String address, Duration time, Duration timeout) {
        try {
            var _ =
                    node.call(
                            address,
                            "Pause",
                            Map.of("millis", Long.toString(time.toMillis())),
                            timeout);
        } catch (LogOperationException _) {
            // The next survey shows that this node is not paused.
        }
    }

    /// Promotes the site from the state of `best`, and returns what the operator must know of
    /// losses.
    ///
    /// @param isLossless whether the primary has just confirmed the fence that `best` has. The
    ///   fence alone proves nothing, because it may have been lifted since
    /// @param isForced whether to take the database from a cluster that has claimed it
    Map<String, String> commit(Probe best, boolean isLossless, boolean isForced)
            throws LogOperationException {
        assert best.isPaused() && !isUnderWay : best;
        assert answers.size() * 2 > surveyed.voters().size() : answers.keySet() + " of " + surveyed;
        assert !isLossless || best.fence() != 0 : best;
        long term =
                answers.values().stream()
                                .mapToLong(probe -> probe.state().term())
                                .reduce(successorTerm, Math::max)
                        + 1;
        var address = site().find(best.state().id()).orElseThrow().grpcAddress();
        var request =
                Map.of(
                        "founders",
                        MembershipText.format(site()),
                        "term",
                        Long.toString(term),
                        "rival_epoch",
                        Long.toString(successorEpoch),
                        "is_lossless",
                        Boolean.toString(isLossless),
                        "force",
                        Boolean.toString(isForced));
        var report = new HashMap<String, String>();
        try {
            report.putAll(node.call(address, "Promote", request, CALL_TIMEOUT));
        } catch (LogOperationException e) {
            if (String.valueOf(e.getMessage()).contains(PromotionClaim.TAKEN)) {
                cancel();
                throw e;
            }
            throw SiteNode.refusal(
                    "the promotion may have begun, so repeat the command: " + e.getMessage());
        }
        var primary =
                answers.values().stream()
                        .map(Probe::primary)
                        .max(Comparator.comparingLong(PrimaryPosition::micros))
                        .orElseThrow();
        report.putAll(SiteService.describe(best.position(), primary));
        report.put("node", best.state().id().name());
        report.put("is_lossless", Boolean.toString(isLossless));
        return report;
    }
}
