package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.server.condition.Survey.BrokenLink;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when this member gives its leadership to a member that is clearly better. For one
/// thread.
///
/// A leader may be slow only because it carries the load, and then each successor would be slow
/// too. So when a member is in trouble right after it began to lead, it waits twice as long as the
/// last time before it hands over.
final class HandoverPolicy {

    /// Trouble that begins within this time of an election may come from leading.
    private static final Duration EARLY = Duration.ofSeconds(10);

    /// After this time without a handover, the waits are short again.
    private static final Duration MEMORY = Duration.ofMinutes(2);

    private static final int DOUBLINGS_MAX = 7;

    /// A delay that is noticeable but not serious must last up to this many times longer.
    private static final int MILD_FACTOR = 4;

    private static final String SERIOUS = "serious trouble";

    record Handover(MemberId successor, String reason) {}

    private final MemberId self;
    private final Duration patience;

    private Duration ledWithoutTrouble = Duration.ZERO;
    private Duration sinceHandover = Duration.ZERO;
    private int doublings;
    private int attempts;

    HandoverPolicy(MemberId self, Duration electionTimeout) {
        this.self = self;
        // The other members' reports are up to a second old.
        this.patience = electionTimeout.dividedBy(2).plusSeconds(1);
    }

    /// Returns the handover that is due, or null. Call this in every round, whoever leads.
    @Nullable Handover check(Survey survey, FaultAges ages, Duration elapsed) {
        var links = survey.brokenLinks();
        boolean leads = survey.of(self).getLeading();
        var unreachable = unreachablePort(survey, links);
        var reason =
                unreachable
                        .map(BrokenLink::describe)
                        .or(() ->
                                survey.noticeableDelay(self)
                                        .map(delay -> delay.describe(self, survey.of(self))));
        if (!leads || reason.isEmpty()) {
            if (survey.isWorse(self, Delay.SYNC, Delay.SYNC.serious)) {
                // The time before an election counts, because that trouble cannot come from
                // leading.
                var _ = ages.hasLasted(patience, SERIOUS, attempts);
            }
            forget(leads, elapsed);
            return null;
        }
        var successor = successor(survey, links, unreachable.isPresent());
        if (successor == null) {
            return null;
        }
        var wait = patience.multipliedBy(1L << doublings);
        // A leader's network delays every lock and commit several times.
        boolean isSerious =
                unreachable.isPresent()
                        || survey.seriousDelay(self).isPresent()
                        || survey.hasSlowNetwork(self);
        boolean isOverdue = ages.hasLasted(prolonged(wait, survey), "trouble", attempts);
        if (!isOverdue && !(isSerious && ages.hasLasted(wait, SERIOUS, attempts))) {
            return null;
        }
        attempts++;
        if (ledWithoutTrouble.compareTo(EARLY) < 0) {
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        }
        ledWithoutTrouble = Duration.ZERO;
        sinceHandover = Duration.ZERO;
        return new Handover(successor, reason.get());
    }

    /// The nearer a step of each commit comes to a serious delay, the shorter is the wait. Writers
    /// thus get about the same number of slow commits before the handover.
    private Duration prolonged(Duration wait, Survey survey) {
        long percent =
                Stream.of(Delay.SYNC, Delay.APPLY)
                        .filter(delay -> survey.isWorse(self, delay, delay.noticeable))
                        .mapToLong(delay -> 100 * delay.of(survey.of(self)) / delay.serious)
                        .sum();
        return wait.multipliedBy(100).dividedBy(Math.clamp(percent, 100 / MILD_FACTOR, 100));
    }

    private void forget(boolean leads, Duration elapsed) {
        ledWithoutTrouble = leads ? ledWithoutTrouble.plus(elapsed) : Duration.ZERO;
        sinceHandover = sinceHandover.plus(elapsed);
        if (ledWithoutTrouble.compareTo(EARLY) >= 0
                || sinceHandover.compareTo(MEMORY.multipliedBy(doublings)) >= 0) {
            doublings = 0;
        }
    }

    /// Finds a port that a leader needs. Nobody calls a leader's Raft port, and a SQL port that one
    /// other member can reach is taken to work for the clients too.
    private Optional<BrokenLink> unreachablePort(Survey survey, List<BrokenLink> links) {
        var own = links.stream().filter(link -> link.to().equals(self)).toList();
        var sql = own.stream().filter(link -> link.port() == Port.SQL).toList();
        return !sql.isEmpty() && sql.size() == survey.servingVoters().size() - 1
                ? Optional.of(sql.getFirst())
                : own.stream().filter(BrokenLink::stopsForwarding).findFirst();
    }

    /// @param isUnreachable whether the successor must have fewer broken links than this leader
    private @Nullable MemberId successor(
            Survey survey, List<BrokenLink> links, boolean isUnreachable) {
        Function<MemberId, Long> obstacles =
                member ->
                        links.stream()
                                // A leader calls the Raft ports of the others, and is called on its
                                // other ports.
                                .filter(link ->
                                        member.equals(
                                                link.port() == Port.RAFT ? link.from() : link.to()))
                                .count();
        long most = obstacles.apply(self) - (isUnreachable ? 1 : 0);
        return survey.servingVoters().stream()
                .filter(voter -> !voter.equals(self) && obstacles.apply(voter) <= most)
                .filter(voter ->
                        survey.noticeableDelay(voter).isEmpty() && !survey.of(voter).getDiskFull())
                .filter(voter -> links.stream().noneMatch(link -> rulesOut(link, voter)))
                .min(
                        Comparator.comparing(obstacles)
                                .thenComparingLong(voter ->
                                        links.stream().filter(link -> link.involves(voter)).count())
                                .thenComparingLong(voter ->
                                        survey.of(voter).getLagMillis()
                                                + survey.of(voter).getSyncMillis()))
                .orElse(null);
    }

    /// A successor must get this leader's offer, and gRPC must work between it and the other
    /// followers.
    private boolean rulesOut(BrokenLink link, MemberId successor) {
        return link.port() == Port.RAFT
                ? link.from().equals(self) && link.to().equals(successor)
                : link.stopsForwarding() && link.involves(successor) && !link.involves(self);
    }
}
