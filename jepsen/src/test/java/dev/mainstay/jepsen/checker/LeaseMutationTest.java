package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is changed is one answer: of a look at the lease's key, or of a renewal.
class LeaseMutationTest {

    private static final Duration SLACK = Duration.ofSeconds(LeaseSimulation.SLACK_SECONDS);
    private static final long SURELY_OVER =
            SLACK.plusSeconds(LeaseSimulation.TTL_SECONDS_MAX).toNanos();

    private final Trial trial = new Trial(new LeaseChecker(SLACK), LeaseSimulation::valid);

    private static Event end(Op op) {
        return Objects.requireNonNull(op.completion());
    }

    /// An answer about a lease.
    ///
    /// @param others the other calls on it
    /// @param terms what was told of leaders
    private record Sight(Op op, List<Op> others, List<Op> terms) {

        boolean isAlive() {
            return EventValues.number(op.value(), 1) > 0;
        }

        boolean isAfter(String function) {
            return others.stream()
                    .anyMatch(o -> is(o, function) && o.isOk() && o.end() < op.begin());
        }

        boolean mayBeRevoked() {
            return others.stream()
                    .anyMatch(o -> is(o, "revoke") && mayHaveHappened(o) && o.begin() < op.end());
        }

        /// Whether an acknowledged renewal, counted from when it was sent, lasts until after it.
        boolean isInTime() {
            return others.stream()
                    .filter(o -> isRenewal(o) && o.isOk() && o.end() < op.begin())
                    .anyMatch(o -> sent(o) + seconds(o) > end(op).nanos());
        }

        /// Whether all that may have renewed it, a new leader too, is long past.
        boolean isOver() {
            var since = sent(op) - SURELY_OVER;
            return isAfter("grant")
                    && others.stream()
                            .filter(o -> isRenewal(o) && mayHaveHappened(o) && o.begin() < op.end())
                            .allMatch(o -> end(o).nanos() < since)
                    && isOneLeader(since, sent(op));
        }

        private boolean isOneLeader(long from, long to) {
            var before = 0L;
            var after = 0L;
            for (var told : terms) {
                before = end(told).nanos() <= from ? told.about().term() : before;
                after = after == 0 && end(told).nanos() >= to ? told.about().term() : after;
            }
            return before != 0 && before == after;
        }

        private static boolean is(Op op, String function) {
            return op.function().equals(function);
        }

        private static boolean mayHaveHappened(Op op) {
            return op.type() != Event.Type.FAIL;
        }

        private static boolean isRenewal(Op op) {
            return is(op, "grant")
                    || (is(op, "keepalive")
                            && !(op.isOk() && EventValues.number(op.value(), 1) == 0));
        }

        private static long sent(Op op) {
            return op.invoke().nanos();
        }

        private static long seconds(Op op) {
            return Duration.ofSeconds(EventValues.number(op.value(), 1)).toNanos();
        }
    }

    /// Each answer of `function` that is picked by `which` says the opposite.
    private static Function<RunHistory, Stream<List<Event>>> opposite(
            String function, Predicate<Sight> which) {
        return history -> {
            var terms = history.ops().stream().filter(op -> Sight.is(op, "term")).toList();
            var leases =
                    history.ops().stream()
                            .filter(op -> !Sight.is(op, "term"))
                            .collect(
                                    Collectors.groupingBy(op -> EventValues.number(op.value(), 0)));
            return leases.values().stream()
                    .flatMap(ops -> ops.stream().map(op -> new Sight(op, without(ops, op), terms)))
                    .filter(sight -> Sight.is(sight.op(), function) && sight.op().isOk())
                    .filter(which)
                    .map(sight -> List.of(opposite(sight)));
        };
    }

    private static List<Op> without(List<Op> ops, Op one) {
        return ops.stream().filter(op -> op.begin() != one.begin()).toList();
    }

    private static Event opposite(Sight sight) {
        var lease = EventValues.number(sight.op().value(), 0);
        return Events.with(end(sight.op()), tree(lease, sight.isAlive() ? 0L : 1L));
    }

    @Test
    void simulatedLeases_areValid() {
        trial.assertAcquits();
    }

    @ParameterizedTest
    @ValueSource(strings = {"look", "keepalive"})
    void aLeaseThatIsGoneBeforeItsTime_isSeen(String function) {
        var made = function.equals("look") ? "attach" : "grant";
        trial.assertConvicts(
                "expired-early",
                opposite(
                        function,
                        sight ->
                                sight.isAlive()
                                        && sight.isAfter(made)
                                        && sight.isInTime()
                                        && !sight.mayBeRevoked()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"look", "keepalive"})
    void aLeaseThatLivesAfterItWasRevoked_isSeen(String function) {
        trial.assertConvicts(
                "outlived",
                opposite(function, sight -> !sight.isAlive() && sight.isAfter("revoke")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"look", "keepalive"})
    void aLeaseThatLivesLongAfterItsTime_isSeen(String function) {
        trial.assertConvicts(
                "outlived", opposite(function, sight -> !sight.isAlive() && sight.isOver()));
    }
}
