package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.condition.FailedConnection.Port;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The members' reports at one moment, and how each member compares with a majority.
///
/// @param reports has no entry for a member that does not answer
record Survey(List<MemberId> voters, Map<MemberId, ConditionReport> reports) {

    /// A member is clearly worse if its delay is this many times the majority's.
    static final int FACTOR = 4;

    /// The most of a disk's delay that a busy processor may explain.
    private static final long QUEUED_MILLIS_MAX = 100;

    private static final Duration SILENCE_MAX = Duration.ofSeconds(6);

    /// A port of the voter `to` that the voter `from` cannot reach, although both serve.
    record BrokenLink(MemberId from, MemberId to, FailedConnection failure) {

        Port port() {
            return failure.getPort();
        }

        boolean involves(MemberId member) {
            return from.equals(member) || to.equals(member);
        }

        /// Returns whether `from` could not write if `to` were the leader.
        boolean stopsForwarding() {
            return port() == Port.GRPC && !failure.getOnlyNew();
        }

        String describe() {
            var name =
                    switch (port()) {
                        case GRPC -> "the gRPC port";
                        case RAFT -> "the Raft port";
                        case SQL -> "the SQL port";
                        case UNRECOGNIZED -> "a port";
                    };
            return "%s cannot connect to %s of %s (%s)"
                    .formatted(from.name(), name, to.name(), failure.getReason());
        }
    }

    ConditionReport of(MemberId member) {
        return reports.getOrDefault(member, ConditionReport.getDefaultInstance());
    }

    /// Returns this survey with the earlier delays of the impaired members that have just fallen
    /// silent. A starved member misses polls, and must not pass for sound then. It may also be
    /// dead, so it counts neither as serving nor as leading.
    Survey remembering(Survey earlier, Set<MemberId> impaired, FaultAges ages) {
        var all = new HashMap<>(reports);
        for (var member : impaired) {
            if (!all.containsKey(member)
                    && voters.contains(member)
                    && !ages.hasLasted(SILENCE_MAX, member, "silent")) {
                all.put(
                        member,
                        earlier.of(member).toBuilder().clearServing().clearLeading().build());
            }
        }
        return new Survey(voters, all);
    }

    /// Returns the least delay that a majority of the voters achieves, if a majority reports.
    private Optional<Long> ofMajority(Delay delay) {
        return voters.stream()
                .filter(reports::containsKey)
                .map(voter -> delay.of(of(voter)))
                .sorted()
                .skip(voters.size() / 2)
                .findFirst();
    }

    /// Returns whether a member's delay is at least `threshold`, and clearly worse than the
    /// majority's. When all members are slow, none is worse.
    boolean isWorse(MemberId member, Delay delay, long threshold) {
        long value = delay.of(of(member));
        long usual =
                switch (delay) {
                    // Between equally slow disks, a member outside the quorum lags by a few syncs.
                    case LAG -> ofMajority(Delay.SYNC).orElse(0L);
                    case NETWORK -> of(member).getQueueMillis();
                    case SYNC, PAUSE, APPLY -> 0;
                };
        // A busy leader's threads wait for a processor while they are timed, as its successor's
        // would.
        long queued =
                delay == Delay.SYNC || delay == Delay.APPLY
                        ? Math.min(of(member).getQueueMillis(), QUEUED_MILLIS_MAX)
                        : 0;
        return value - queued >= threshold
                && ofMajority(delay)
                        .filter(others -> value >= FACTOR * Math.max(usual, others))
                        .isPresent();
    }

    /// Returns whether a member's syncs are seriously slow beside those of the best voter.
    boolean hasSlowDisk(MemberId member) {
        long millis = of(member).getSyncMillis();
        return millis >= Delay.SYNC.serious
                && servingVoters().stream()
                        .anyMatch(voter -> millis >= FACTOR * of(voter).getSyncMillis());
    }

    /// Returns whether a call between two members waits for the event loop of either. A silent
    /// member may be dead, and does not count.
    boolean isBusy(MemberId from, MemberId to) {
        return of(to).getServing() && (of(from).getBusy() || of(to).getBusy());
    }

    boolean hasSlowNetwork(MemberId member) {
        return isWorse(member, Delay.NETWORK, Delay.NETWORK.noticeable);
    }

    Optional<Delay> noticeableDelay(MemberId member) {
        return Stream.of(Delay.values())
                .filter(delay -> isWorse(member, delay, delay.noticeable))
                .findFirst();
    }

    Optional<Delay> seriousDelay(MemberId member) {
        return Stream.of(Delay.values())
                .filter(delay -> isWorse(member, delay, delay.serious))
                .findFirst();
    }

    List<MemberId> servingVoters() {
        return voters.stream().filter(voter -> of(voter).getServing()).toList();
    }

    List<BrokenLink> linksThatStopForwardingTo(MemberId member) {
        return brokenLinks().stream()
                .filter(link -> link.to().equals(member) && link.stopsForwarding())
                .toList();
    }

    List<BrokenLink> brokenLinks() {
        var links = new ArrayList<BrokenLink>();
        var serving = servingVoters();
        for (var from : serving) {
            // The calls of a starved process run out of time through its own fault.
            if (!isWorse(from, Delay.PAUSE, Delay.PAUSE.noticeable)) {
                for (var failure : of(from).getFailedList()) {
                    serving.stream()
                            .filter(to -> to.number() == failure.getMember())
                            .forEach(to -> links.add(new BrokenLink(from, to, failure)));
                }
            }
        }
        return links;
    }
}
