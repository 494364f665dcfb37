package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import dev.mainstay.jepsen.schedules.StepTiming.StepId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs one schedule on both servers in lockstep, and judges the first difference.
///
/// After a difference the servers are in different states, so the comparison ends there. If the
/// difference is a serialization failure, Mainstay runs the remaining steps alone, and what it has
/// committed must have a serial order.
final class ScheduleComparison {
    /// The statements that change rows of the table `part`, also by a cascade from `kind`.
    private static final Pattern WRITE_OF_PARTITIONS =
            Pattern.compile("^(update|delete from) (part|kind) ");

    private static final Pattern DDL = Pattern.compile("(create or replace|create|alter|drop) ");

    private static final Pattern OBJECT_DDL =
            Pattern.compile(DDL + "(schema|type|domain|function) ");

    private final SqlNodes postgres;
    private final SqlNodes mainstay;
    private final SqlSchedule schedule;
    private final Pace pace;
    private final StepTiming timing;
    private final List<ScheduleStep> remaining;
    private final Map<Character, ScheduleStep> latestSteps = new HashMap<>();
    private final SerialHistory history = new SerialHistory();
    private final TruncateReplay replay = new TruncateReplay();
    private final StringBuilder transcript = new StringBuilder();

    private final Map<Character, Integer> stepNumbers = new HashMap<>();
    private final List<StepId> stoppedSteps = new ArrayList<>();

    /// The sessions whose delayed steps PostgreSQL has yet to get, in the order of those steps.
    private final List<Character> heldBack = new ArrayList<>();

    /// The sessions that have released a savepoint in their current transaction.
    private final Set<Character> hasReleased = new HashSet<>();

    /// The sessions that have begun a transaction above READ COMMITTED.
    private final Set<Character> withFixedSnapshot = new HashSet<>();

    /// Mainstay's answers at the first difference, if only reads of fixed snapshots differ.
    private final Map<Character, StepOutcome> differingReads = new HashMap<>();

    private int comparedSteps;

    /// The sessions that wait on PostgreSQL, or whose steps are held back.
    private Set<Character> waiting = Set.of();

    private boolean hasWaited;
    private boolean hasSentObjectDdl;

    /// The sessions whose ATTACH PARTITION may not have committed yet.
    private final Set<Character> attaching = new HashSet<>();

    /// The sessions whose latest transaction began before an ATTACH PARTITION had committed.
    private final Set<Character> olderThanAttach = new HashSet<>();

    /// A choice that the servers have had, and whose effect may show at any later step.
    private Optional<Accepted> earlierChoice = Optional.empty();

    private ScheduleComparison(
            SqlNodes postgres,
            SqlNodes mainstay,
            SqlSchedule schedule,
            Pace pace,
            StepTiming timing) {
        this.timing = timing;
        this.postgres = postgres;
        this.mainstay = mainstay;
        this.schedule = schedule;
        this.pace = pace;
        remaining = schedule.stepsToTheEnd();
    }

    static ScheduleVerdict compare(
            SqlNodes postgres,
            SqlNodes mainstay,
            SqlSchedule schedule,
            Pace pace,
            StepTiming timing)
            throws IOException {
        return new ScheduleComparison(postgres, mainstay, schedule, pace, timing).run();
    }

    private ScheduleVerdict run() throws IOException {
        ScheduleVerdict verdict = Accepted.EQUAL;
        var needsSerialOrder = false;
        try (var tested = new ScheduleSessions(mainstay, schedule)) {
            try (var reference = new ScheduleSessions(postgres, schedule)) {
                while (verdict == Accepted.EQUAL && !remaining.isEmpty()) {
                    verdict = compareStep(takeNext(tested).orElseThrow(), reference, tested);
                }
            }
            if (verdict == Accepted.STRICTER_SERIALIZABLE
                    || verdict == Accepted.LATER_SERIALIZATION_FAILURE) {
                needsSerialOrder = SerialHistory.canCheck(schedule) && finishAlone(tested);
            }
        }
        if (verdict instanceof Finding && replay.endsWith(differingReads, postgres, schedule)) {
            return Accepted.SNAPSHOT_BEFORE_TRUNCATE;
        }
        if (needsSerialOrder && !history.hasSerialOrder(postgres, mainstay.contents())) {
            return finding("no serial order explains what was committed", "");
        }
        return verdict == Accepted.EQUAL ? compareContents() : verdict;
    }

    private Optional<ScheduleStep> takeNext(ScheduleSessions sessions) {
        var next =
                remaining.stream().filter(step -> !sessions.isWaiting(step.session())).findFirst();
        next.ifPresent(step -> {
            remaining.remove(step);
            latestSteps.put(step.session(), step);
            stepNumbers.merge(step.session(), 1, Integer::sum);
            comparedSteps++;
            history.started(step);
            replay.started(step);
            if (step.text().matches("begin .*(repeatable read|serializable)")) {
                withFixedSnapshot.add(step.session());
            }
            if (step.text().startsWith("release")) {
                hasReleased.add(step.session());
            } else if (step.endsTransaction()) {
                hasReleased.remove(step.session());
            }
            hasSentObjectDdl |= OBJECT_DDL.matcher(step.text()).lookingAt();
            noteAttach(step);
            transcript.append(step).append('\n');
        });
        return next;
    }

    private void noteAttach(ScheduleStep step) {
        if (step.text().contains("attach partition loose")) {
            attaching.add(step.session());
            olderThanAttach.addAll(schedule.sessions());
        } else if (step.endsTransaction()) {
            attaching.remove(step.session());
        } else if (step.text().startsWith("begin") && attaching.isEmpty()) {
            olderThanAttach.remove(step.session());
        }
    }

    private ScheduleVerdict compareStep(
            ScheduleStep step, ScheduleSessions reference, ScheduleSessions tested)
            throws IOException {
        var id = new StepId(step.session(), stepNumbers.getOrDefault(step.session(), 0));
        if (timing.delayed().contains(id)) {
            heldBack.add(step.session());
        } else {
            reference.start(step);
        }
        var expected = reference.settleExactly();
        heldBack.forEach(session -> expected.put(session, StepOutcome.WAITS));
        tested.start(step);
        var actual = tested.settle(waitingIn(expected), pace);
        sendAnsweredSteps(reference, expected, actual);
        noteChoices(step, expected);
        if (tested.isWaiting(step.session()) && outcomeOf(step.session(), expected).isStopped()) {
            stoppedSteps.add(id);
        }
        hasWaited |= !waiting.isEmpty() || actual.containsValue(StepOutcome.WAITS);
        var differing = new TreeSet<Character>();
        expected.forEach((session, outcome) -> {
            var other = outcomeOf(session, actual);
            if (!outcome.agreesWith(other)) {
                differing.add(session);
                note(session, "PostgreSQL: " + outcome);
                note(session, "Mainstay:   " + other);
            } else if (session == step.session() || !outcome.isWaiting()) {
                note(session, outcome.toString());
            }
        });
        history.noteCommits(actual);
        var verdict = differing.isEmpty() ? Accepted.EQUAL : judge(differing, expected, actual);
        if (verdict instanceof Finding && mayDiffer() && !isBroken(actual)) {
            noteDifferingReads(differing, expected, actual);
            var reason =
                    new PostgresEvidence(reference, latestSteps, expected, actual)
                            .explain(differing);
            verdict = reason.isPresent() ? reason.get() : verdict;
        }
        actual.forEach(history::answered);
        expected.forEach(replay::answered);
        return verdict;
    }

    private void noteDifferingReads(
            Set<Character> differing,
            Map<Character, StepOutcome> expected,
            Map<Character, StepOutcome> actual) {
        if (withFixedSnapshot.containsAll(differing)
                && differing.stream()
                        .allMatch(session ->
                                hasReadOtherRows(
                                        outcomeOf(session, expected),
                                        outcomeOf(session, actual)))) {
            differing.forEach(session -> differingReads.put(session, outcomeOf(session, actual)));
        }
    }

    /// Returns whether two queries have results, or only PostgreSQL has missed a parent row.
    private static boolean hasReadOtherRows(StepOutcome expected, StepOutcome actual) {
        return expected.isError("23503")
                ? !actual.isStopped()
                : expected.isQueryResult() && actual.isQueryResult();
    }

    private static boolean isBroken(Map<Character, StepOutcome> outcomes) {
        return outcomes.containsValue(StepOutcome.HANGS)
                || !failedWith("XX000", outcomes).isEmpty();
    }

    /// Sends PostgreSQL the delayed steps that Mainstay has just answered.
    private void sendAnsweredSteps(
            ScheduleSessions reference,
            Map<Character, StepOutcome> expected,
            Map<Character, StepOutcome> actual)
            throws IOException {
        for (char session : List.copyOf(heldBack)) {
            if (!outcomeOf(session, actual).isWaiting()) {
                heldBack.remove(Character.valueOf(session));
                reference.start(latestStep(session));
                expected.putAll(reference.settleExactly());
            }
        }
    }

    private void noteChoices(ScheduleStep step, Map<Character, StepOutcome> expected) {
        // A step that waits itself can wake the others only by closing a deadlock.
        if (waiting.size() > 1
                && (step.endsTransaction()
                        || step.text().startsWith("rollback to")
                        || expected.values().stream().anyMatch(StepOutcome::isError)
                        || waiting.stream()
                                .anyMatch(session -> !outcomeOf(session, expected).isWaiting()))) {
            earlierChoice = Optional.of(Accepted.ORDER_OF_WAITERS);
        }
        if (!step.endsTransaction()
                && !step.equals(ScheduleStep.SWITCHOVER)
                && waiting.stream().anyMatch(session -> latestStep(session).hasFreeLockOrder())) {
            earlierChoice = Optional.of(Accepted.ORDER_OF_LOCKS);
        }
        waiting = waitingIn(expected);
    }

    private static Set<Character> waitingIn(Map<Character, StepOutcome> outcomes) {
        return outcomes.keySet().stream()
                .filter(session -> outcomeOf(session, outcomes).isWaiting())
                .collect(Collectors.toSet());
    }

    private boolean mayDiffer() {
        return comparedSteps > timing.equalSteps();
    }

    private ScheduleVerdict judge(
            SortedSet<Character> differing,
            Map<Character, StepOutcome> expected,
            Map<Character, StepOutcome> actual) {
        if (mayDiffer() && !failedWith("XX000", expected).isEmpty()) {
            return Accepted.POSTGRES_FAILED;
        }

        var reason =
                isBroken(actual) || !mayDiffer()
                        ? Optional.<Accepted>empty()
                        : reasonToAccept(differing, expected, actual);
        if (reason.isPresent()) {
            return reason.get();
        }
        char session = differing.first();
        return finding(
                "%s instead of %s"
                        .formatted(
                                outcomeOf(session, actual).status(),
                                outcomeOf(session, expected).status()),
                latestStep(session).text());
    }

    private Optional<Accepted> reasonToAccept(
            Set<Character> differing,
            Map<Character, StepOutcome> expected,
            Map<Character, StepOutcome> actual) {
        var victims = failedWith("40P01", expected);
        var otherVictims = failedWith("40P01", actual);
        if (!victims.isEmpty() && !otherVictims.isEmpty() && !victims.equals(otherVictims)) {
            return Optional.of(Accepted.OTHER_DEADLOCK_VICTIM);
        }
        for (char session : differing) {
            var one = outcomeOf(session, expected);
            var other = outcomeOf(session, actual);
            if (isRefusedAtReadCommitted(session, other)) {
                return Optional.empty();
            }
            var stricter = reasonForOwnFailure(session, other);
            if (stricter.isPresent()) {
                return stricter;
            }
            var statement = latestStep(session).text();
            if (one.isError("23505")
                    && one.message().contains("constraint \"pg_")
                    && (other.status().startsWith("ERROR 42")
                            || statement.matches(".* (if not exists|or replace) .*"))) {
                return Optional.of(Accepted.DUPLICATE_NAME);
            }
            if (one.isError("42704")
                    && one.message().contains("was concurrently dropped")
                    && other.isMissingObject()) {
                return Optional.of(Accepted.DROPPED_OBJECT);
            }
            if (statement.matches("commit|set constraints all immediate")
                    && one.isError("23503")
                    && other.isError("23505")) {
                return Optional.of(Accepted.ORDER_OF_DEFERRED_ERRORS);
            }
            if ((other.isWaiting() || other.isError("40P01"))
                    && DDL.matcher(statement).lookingAt()
                    && hasSentObjectDdl) {
                return Optional.of(Accepted.STRICTER_OBJECT_LOCK);
            }
            if (one.isWaiting() && !other.isWaiting() && hasUndoneReleased(session, actual)) {
                return Optional.of(Accepted.WAIT_FOR_RELEASED_SAVEPOINT);
            }
            if (statement.matches(".*index concurrently .*")
                    && one.isWaiting()
                    && !other.isError()) {
                return Optional.of(Accepted.SHORTER_CONCURRENT_BUILD);
            }
            // The other 40001, for a row that was changed concurrently, is not PostgreSQL's choice.
            if (one.isError("40001") && one.message().contains("read/write dependencies")) {
                return Optional.of(Accepted.LATER_SERIALIZATION_FAILURE);
            }
            if (latestStep(session).hasFreeLockOrder() && one.isStopped() && other.isStopped()) {
                return Optional.of(Accepted.ORDER_OF_LOCKS);
            }
        }
        return earlierChoice;
    }

    /// Returns why Mainstay may give a 40001 that PostgreSQL does not give.
    private Optional<Accepted> reasonForOwnFailure(char session, StepOutcome outcome) {
        if (!outcome.isError("40001") || !history.overlapsCommit(session)) {
            return Optional.empty();
        }
        if (history.mayFailSerialization(session)) {
            return Optional.of(Accepted.STRICTER_SERIALIZABLE);
        }
        if (outcome.message().contains("was freed")) {
            return Optional.of(Accepted.STRICTER_REUSE_OF_KEY);
        }
        return olderThanAttach.contains(session)
                        && WRITE_OF_PARTITIONS.matcher(latestStep(session).text()).find()
                ? Optional.of(Accepted.STRICTER_AFTER_REWRITE)
                : Optional.empty();
    }

    /// At READ COMMITTED, PostgreSQL gives 40001 only for a row that has left its partition.
    private boolean isRefusedAtReadCommitted(char session, StepOutcome outcome) {
        return outcome.isError("40001")
                && !withFixedSnapshot.contains(session)
                && !outcome.message().contains("moved to another partition");
    }

    /// Returns whether all steps have finished.
    private boolean finishAlone(ScheduleSessions tested) throws IOException {
        transcript.append("-- Mainstay goes on alone.\n");
        for (var next = takeNext(tested); next.isPresent(); next = takeNext(tested)) {
            tested.start(next.get());
            tested.settle(Set.of(), Pace.QUICK)
                    .forEach((session, outcome) -> {
                        history.answered(session, outcome);
                        note(session, outcome.toString());
                    });
        }
        return schedule.sessions().stream().noneMatch(tested::isWaiting);
    }

    /// Returns true if another session than `waiter` has just rolled back, by a statement or by an
    /// error, after it had released a savepoint.
    private boolean hasUndoneReleased(char waiter, Map<Character, StepOutcome> actual) {
        return hasReleased.stream()
                .filter(session -> session != waiter && actual.containsKey(session))
                .anyMatch(session ->
                        outcomeOf(session, actual).isError()
                                || latestStep(session).text().startsWith("rollback to"));
    }

    private ScheduleVerdict compareContents() throws IOException {
        comparedSteps++;
        var expected = postgres.contents();
        var actual = mainstay.contents();
        var damage = mainstay.checkIndexes();
        if (damage.isError()) {
            note('*', damage.toString());
            return finding("an index differs from its table", "");
        }
        if (expected.equals(actual)) {
            return Accepted.EQUAL;
        }
        if (earlierChoice.isPresent() && mayDiffer()) {
            return earlierChoice.get();
        }
        transcript.append("at the end\n");
        note('*', "only PostgreSQL has " + without(expected, actual));
        note('*', "only Mainstay has   " + without(actual, expected));
        return finding("other tables or catalog at the end", "");
    }

    private static List<String> without(List<String> facts, List<String> others) {
        var left = new ArrayList<>(facts);
        others.forEach(left::remove);
        return left;
    }

    private static Set<Character> failedWith(
            String sqlState, Map<Character, StepOutcome> outcomes) {
        return outcomes.keySet().stream()
                .filter(session -> outcomeOf(session, outcomes).isError(sqlState))
                .collect(Collectors.toSet());
    }

    private static StepOutcome outcomeOf(char session, Map<Character, StepOutcome> outcomes) {
        return Objects.requireNonNull(outcomes.get(session));
    }

    private ScheduleStep latestStep(char session) {
        return Objects.requireNonNull(latestSteps.get(session));
    }

    private void note(char session, String text) {
        transcript.append("      ").append(session).append(": ").append(text).append('\n');
    }

    private Finding finding(String kind, String statement) {
        return new Finding(
                kind,
                statement,
                hasWaited,
                transcript.toString(),
                comparedSteps,
                List.copyOf(stoppedSteps));
    }
}
