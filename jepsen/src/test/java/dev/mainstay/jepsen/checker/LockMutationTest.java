package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A token is the revision at which its lock was taken: writes under it have greater ones.
class LockMutationTest {

    private final Trial trial = new Trial(new LockChecker(), LockSimulation::valid);

    /// Two calls on one lock, of which the first was acknowledged.
    private record Pair(Op first, Op second) {

        boolean areBothOk() {
            return second.isOk();
        }

        boolean isRefusedAfterwards() {
            return second.type() == Event.Type.FAIL && isInOrder();
        }

        boolean isInOrder() {
            return first.end() < second.begin();
        }

        long firstToken() {
            return EventValues.number(first.value(), 1);
        }

        long secondToken() {
            return EventValues.number(second.value(), 1);
        }

        Event firstEnd() {
            return Objects.requireNonNull(first.completion());
        }

        Event secondEnd() {
            return Objects.requireNonNull(second.completion());
        }

        /// The second went well after all, at a revision at which its token was still good.
        List<Event> secondWentWell() {
            return List.of(Script.withRevision(Events.succeeded(secondEnd()), secondToken()));
        }
    }

    private static Stream<Pair> pairs(RunHistory history, String first, String second) {
        var seconds = history.ops().stream().filter(op -> op.function().equals(second)).toList();
        return history.ops().stream()
                .filter(op -> op.isOk() && op.function().equals(first))
                .flatMap(op -> seconds.stream().map(other -> new Pair(op, other)))
                .filter(pair -> pair.first().begin() != pair.second().begin())
                .filter(pair -> lock(pair.first()) == lock(pair.second()));
    }

    private static long lock(Op op) {
        return EventValues.number(op.value(), 0);
    }

    @Test
    void simulatedLocks_areValid() {
        trial.assertAcquits();
    }

    @Test
    void aTokenGivenTwice_isSeen() {
        trial.assertConvicts(
                "token-reuse",
                history ->
                        pairs(history, "acquire", "acquire")
                                .filter(Pair::areBothOk)
                                .map(p -> List.of(Events.with(p.secondEnd(), p.first().value()))));
    }

    @Test
    void aTokenThatGoesBack_isSeen() {
        trial.assertConvicts(
                "token-regression",
                history ->
                        pairs(history, "acquire", "acquire")
                                .filter(pair -> pair.areBothOk() && pair.isInOrder())
                                .map(LockMutationTest::withValuesSwapped));
    }

    private static List<Event> withValuesSwapped(Pair pair) {
        return List.of(
                Events.with(pair.firstEnd(), pair.second().value()),
                Events.with(pair.secondEnd(), pair.first().value()));
    }

    @Test
    void writesInAnotherOrderThanTheirTokens_areSeen() {
        trial.assertConvicts(
                "fence-broken",
                history ->
                        pairs(history, "fenced", "fenced")
                                .filter(Pair::areBothOk)
                                .filter(pair -> pair.firstToken() < pair.secondToken())
                                .map(LockMutationTest::withRevisionsSwapped));
    }

    private static List<Event> withRevisionsSwapped(Pair pair) {
        return List.of(
                Script.withRevision(pair.firstEnd(), pair.second().about().revision()),
                Script.withRevision(pair.secondEnd(), pair.first().about().revision()));
    }

    @Test
    void aWriteUnderAnOldToken_isSeen_onceANewerOneWasGiven() {
        trial.assertConvicts(
                "fence-broken",
                history ->
                        pairs(history, "acquire", "fenced")
                                .filter(Pair::isRefusedAfterwards)
                                .filter(pair -> pair.firstToken() > pair.secondToken())
                                .map(Pair::secondWentWell));
    }

    @Test
    void aWriteUnderAToken_isSeen_onceThatWasGivenBack() {
        trial.assertConvicts(
                "fence-broken",
                history ->
                        pairs(history, "release", "fenced")
                                .filter(Pair::isRefusedAfterwards)
                                .filter(pair -> pair.firstToken() == pair.secondToken())
                                .map(Pair::secondWentWell));
    }
}
