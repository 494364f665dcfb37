package dev.mainstay.server.condition;

import com.google.common.collect.Comparators;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.Standing.Grade;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when this member gives its leadership to a voter that has ranked clearly higher for long
/// enough. A voter ranks clearly higher if it has a better grade, or if it is good, keeps up and
/// has a higher priority. Warm-up and backlog only choose among such voters. Thread-safe.
///
/// A leader may be slow only because it carries the load, and then each successor would be slow
/// too. A preferred member may fail whenever it leads. So each handover doubles the waits, unless a
/// proven leader hands over because of a fault.
///
/// | state | the member | goes to | when |
/// |---|---|---|---|
/// | `FOLLOWING` | does not lead | `ON_TRIAL` | it leads |
/// | `ON_TRIAL` | leads; all waits have the backoff | `PROVEN` | it has been good for 10 s |
/// | | | `HANDING_OVER` | a wait is over |
/// | | | `FOLLOWING` | it no longer leads |
/// | `PROVEN` | leads; only a priority waits with the backoff | `HANDING_OVER` | a wait is over |
/// | | | `FOLLOWING` | it no longer leads |
/// | `HANDING_OVER` | transfers the leadership | `FOLLOWING` | the transfer has ended, or failed |
final class HandoverPolicy {

    private enum State {
        FOLLOWING,
        ON_TRIAL,
        PROVEN,
        HANDING_OVER
    }

    /// A fault that begins within this time of an election may come from leading.
    private static final Duration TRIAL = Duration.ofSeconds(10);

    /// The wait before a handover to a voter of higher priority.
    private static final Duration PREFERENCE_WAIT = Duration.ofSeconds(10);

    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    /// The backoff ends when nobody has ranked clearly higher for this time per doubling.
    private static final Duration MEMORY = Duration.ofMinutes(2);

    private static final int DOUBLINGS_MAX = 8;

    /// A delay that is noticeable but not serious must last up to this many times longer.
    private static final int MILD_FACTOR = 4;

    private static final String OUTRANKED = "outranked";

    /// @param isForFault false for a handover to a voter of higher priority
    record Handover(MemberId successor, String reason, boolean isForFault) {}

    private final MemberId self;

    /// The wait before a leader with a serious fault hands over.
    private final Duration patience;

    private State state = State.FOLLOWING;
    private Duration ledWell = Duration.ZERO;
    private Duration calm = Duration.ZERO;
    private int doublings;

    /// Part of the key of each wait, so that the waits begin anew after a handover.
    private int attempts;

    HandoverPolicy(MemberId self, Duration electionTimeout) {
        this.self = self;
        // The other members' reports are up to a second old.
        this.patience = electionTimeout.dividedBy(2).plusSeconds(1);
    }

    /// Returns the handover that is due, or null. Call this in every round, whoever leads, and call
    /// [#transferEnded] after each handover.
    synchronized @Nullable Handover check(
            Survey survey, List<Standing> standings, FaultAges ages, Duration elapsed) {
        if (state == State.HANDING_OVER) {
            return null;
        }
        var own =
                standings.stream().filter(it -> it.member().equals(self)).findFirst().orElse(null);
        if (own == null || !survey.of(self).getLeading()) {
            follow();
            if (survey.isWorse(self, Delay.SYNC, Delay.SYNC.serious)) {
                // The time before an election counts, because this fault cannot come from leading.
                var _ = ages.hasLasted(patience, OUTRANKED, attempts);
            }
            passCalmly(elapsed);
            return null;
        }
        ledWell = own.grade() == Grade.GOOD ? ledWell.plus(elapsed) : ledWell;
        state = ledWell.compareTo(TRIAL) < 0 ? State.ON_TRIAL : State.PROVEN;
        var higher =
                Standing.rank(standings).stream().filter(it -> isClearlyHigher(it, own)).toList();
        if (higher.isEmpty()) {
            passCalmly(elapsed);
        }
        for (var other : higher) {
            if (other.grade().isBetterThan(own.grade())) {
                var wait = waitForFault(survey, own);
                if (ages.hasLasted(
                        state == State.PROVEN ? wait : withBackoff(wait), OUTRANKED, attempts)) {
                    return begin(new Handover(other.member(), own.reason(), true));
                }
            } else if (ages.hasLasted(
                    withBackoff(PREFERENCE_WAIT), OUTRANKED, attempts, other.member())) {
                return begin(
                        new Handover(other.member(), "its ha.leader_priority is higher", false));
            }
        }
        return null;
    }

    synchronized void transferEnded() {
        assert state == State.HANDING_OVER : "a transfer has ended in the state " + state;
        follow();
    }

    private void follow() {
        state = State.FOLLOWING;
        ledWell = Duration.ZERO;
    }

    private static boolean isClearlyHigher(Standing other, Standing own) {
        return other.grade().isBetterThan(own.grade())
                || (other.grade() == Grade.GOOD
                        && other.keepsUp()
                        && other.priority() > own.priority());
    }

    private Handover begin(Handover due) {
        assert !due.successor.equals(self) : self + " ranks higher than itself: " + due;
        doublings =
                due.isForFault && state == State.PROVEN
                        ? 0
                        : Math.min(doublings + 1, DOUBLINGS_MAX);
        attempts++;
        calm = Duration.ZERO;
        state = State.HANDING_OVER;
        return due;
    }

    private void passCalmly(Duration elapsed) {
        calm = calm.plus(elapsed);
        if (calm.compareTo(MEMORY.multipliedBy(doublings)) >= 0) {
            doublings = 0;
        }
    }

    private Duration withBackoff(Duration wait) {
        return Comparators.min(wait.multipliedBy(1L << doublings), WAIT_MAX);
    }

    /// Returns how long this leader's fault must last. The nearer a step of each commit comes to a
    /// serious delay, the shorter is the wait. Writers thus get about the same number of slow
    /// commits before the handover.
    private Duration waitForFault(Survey survey, Standing own) {
        if (survey.of(self).getDiskFull()) {
            // Writes fail meanwhile.
            return ConditionMonitor.PAUSE;
        }
        // A leader's network delays every lock and commit several times.
        if (own.grade() == Grade.UNUSABLE
                || !survey.linksThatStopForwardingTo(self).isEmpty()
                || survey.seriousDelay(self).isPresent()
                || survey.hasSlowNetwork(self)) {
            return patience;
        }
        long percent =
                Stream.of(Delay.SYNC, Delay.APPLY)
                        .filter(delay -> survey.isWorse(self, delay, delay.noticeable))
                        .mapToLong(delay -> 100 * delay.of(survey.of(self)) / delay.serious)
                        .sum();
        return patience.multipliedBy(100).dividedBy(Math.clamp(percent, 100 / MILD_FACTOR, 100));
    }
}
