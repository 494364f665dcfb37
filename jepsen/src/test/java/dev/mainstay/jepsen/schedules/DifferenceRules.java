package dev.mainstay.jepsen.schedules;

import static dev.mainstay.jepsen.schedules.AcceptedDifference.EARLIER_DEADLOCK;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.KEY_SHARE_DOES_NOT_WAIT;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.LATER_SERIALIZATION_FAILURE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.NEEDLESS_SERIALIZATION_FAILURE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.NO_WAIT_AS_IN_15;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.ORDER_OF_DEFERRED_ERRORS;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.ORDER_OF_LOCKS;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.OTHER_DEADLOCK_VICTIM;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.PARENT_NOT_LOCKED;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.REINDEX_LOCKS_TABLE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.SHORTER_CONCURRENT_BUILD;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.SNAPSHOT_BEFORE_TRUNCATE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.STALE_CATALOG_CACHE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.STRICTER_AFTER_REWRITE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.STRICTER_OBJECT_LOCK;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.STRICTER_REUSE_OF_KEY;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.STRICTER_SERIALIZABLE;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.UNCHANGED_KEY_NOT_CHECKED;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.WAIT_BEFORE_ERROR;

import dev.mainstay.jepsen.schedules.Adjustment.Kind;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// The conditions of the accepted differences. A rule accepts nothing itself: it proposes an
/// adjustment, under which PostgreSQL must reproduce the whole run.
///
/// @param round the round in which a replay has differed
record DifferenceRules(
        RecordedRun run, int round, ReplayAlternatives alternatives, PostgresEvidence evidence) {
    private static final String DDL = "(create|alter|drop|truncate|reindex) .*";
    private static final String OBJECT_DDL =
            "(create or replace|create|alter|drop) (schema|type|domain|function) .*";
    private static final String WRITE =
            DDL + "|.*\\b(insert into|update \\w+ set|delete from|merge into|bump)\\b.*";

    /// The names of `setup.sql` and `statements.txt`, in groups that views, triggers, foreign keys
    /// and renames connect.
    private static final List<String> TABLES =
            List.of(
                    "t|tv|nv",
                    "w|w_v|n|o|nv|item|bump",
                    "parent|child|follower|late|n",
                    "kind|part|part_\\d|loose|note",
                    "tagged\\w*",
                    "extra");

    private static final List<String> OBJECTS =
            List.of("extra|moved", "fresh", "mood|temper", "amount", "colour", "f|g");

    /// @param differing PostgreSQL's outcomes of the steps that differ
    void apply(Map<RecordedStep, StepOutcome> differing) throws IOException {
        for (var entry : differing.entrySet()) {
            var step = entry.getKey();
            var expected = entry.getValue();
            var actual = step.outcomeIn(round);
            if (actual.isWaiting()) {
                explainWait(step, expected);
            } else if (actual.isError("40001")) {
                reasonForSerializationFailure(step, expected)
                        .ifPresent(reason -> alternatives.add(Kind.FAIL, step, reason));
            } else if (actual.isError("40P01")) {
                explainDeadlock(step, differing.values());
            }
            if (actual.isBlocked() || expected.isBlocked()) {
                substituteLocks();
            }
            explainAnswer(step, expected, actual);
            explainMissingWait(step, expected, actual);
        }
        explainEarlyErrors(differing);
    }

    private void explainWait(RecordedStep step, StepOutcome expected) {
        for (char blocker : step.blockersIn(round)) {
            if (expected.status().matches("ERROR (23...|40001)")
                    && run.transactionOf(run.latestOf(blocker, round))
                            .stepsUpTo(round)
                            .anyMatch(held -> shareName(TABLES, step, held))) {
                alternatives.delay(step, step.end(), WAIT_BEFORE_ERROR);
            }
            int until =
                    IntStream.rangeClosed(round, step.end())
                            .filter(later -> !step.blockersIn(later).contains(blocker))
                            .findFirst()
                            .orElseThrow();
            reasonToWait(step, run.latestOf(blocker, round))
                    .ifPresent(reason -> alternatives.delay(step, until, reason));
        }
    }

    /// Returns why a step may wait for the session of another step only on Mainstay.
    private Optional<AcceptedDifference> reasonToWait(RecordedStep step, RecordedStep blocker) {
        if (run.transactionOf(blocker).stepsUpTo(round).anyMatch(held -> sharesObject(step, held))
                || (alternatives.isDelayed(blocker, STRICTER_OBJECT_LOCK)
                        && shareName(TABLES, step, blocker))) {
            return Optional.of(STRICTER_OBJECT_LOCK);
        }
        return isBetweenLocks(blocker) && shareName(TABLES, step, blocker)
                ? Optional.of(ORDER_OF_LOCKS)
                : Optional.empty();
    }

    private boolean isBetweenLocks(RecordedStep step) {
        return step.step().hasFreeLockOrder() && step.waitsIn(round - 1);
    }

    private boolean sharesObject(RecordedStep one, RecordedStep other) {
        return one.matches(DDL)
                && other.matches(DDL)
                && (one.matches(OBJECT_DDL) || other.matches(OBJECT_DDL))
                && shareName(OBJECTS, one, other);
    }

    private void explainDeadlock(RecordedStep victim, Collection<StepOutcome> expected) {
        if (evidence.isInDeadlock(victim.session(), expected)) {
            alternatives.add(Kind.FAIL, victim, OTHER_DEADLOCK_VICTIM);
        }
        for (var other : run.activeIn(round)) {
            if (other.session() != victim.session() && hasWaitedFor(other, victim.session())) {
                reasonToWait(victim, other)
                        .ifPresent(reason -> alternatives.add(Kind.FAIL, victim, reason));
                if (alternatives.isDelayed(other, STRICTER_OBJECT_LOCK)) {
                    alternatives.add(Kind.FAIL, victim, STRICTER_OBJECT_LOCK);
                }
            }
        }
    }

    /// Returns whether a step waited for a session before this round, directly or through a third.
    private boolean hasWaitedFor(RecordedStep step, char session) {
        return step.blockersIn(round - 1).stream()
                .anyMatch(blocker ->
                        blocker == session
                                || run.latestOf(blocker, round)
                                        .blockersIn(round - 1)
                                        .contains(session));
    }

    /// Returns why Mainstay may give a 40001 that PostgreSQL does not give.
    private Optional<AcceptedDifference> reasonForSerializationFailure(
            RecordedStep step, StepOutcome expected) {
        var own = run.transactionOf(step);
        if (!own.hasFixedSnapshot()) {
            return Optional.empty();
        }
        var hasWritten = own.stepsUpTo(round).anyMatch(one -> one.matches(WRITE));
        if (own.isSerializable()
                && hasWritten
                && (step.matches("commit") || expected.isError("23505"))
                && own.stepsUpTo(round).anyMatch(read -> hasMissed(step, WRITE, read))) {
            return Optional.of(STRICTER_SERIALIZABLE);
        }
        if (hasWritten
                && step.answer().message().contains("was freed")
                && hasMissed(step, ".*\\b(delete|update)\\b.*", step)) {
            return Optional.of(STRICTER_REUSE_OF_KEY);
        }
        var rewrite = Substitutes.CHANGE_OF_TYPE + "|.* attach partition loose .*";
        return (hasWritten || step.matches(".* for .*(update|share).*"))
                        && hasMissed(step, rewrite, step)
                ? Optional.of(STRICTER_AFTER_REWRITE)
                : Optional.empty();
    }

    /// Returns whether such a change of the reader's tables has committed beside the failed step.
    private boolean hasMissed(RecordedStep failed, String change, RecordedStep reader) {
        return run.committedBeside(failed)
                .anyMatch(other ->
                        other.matches(change)
                                && !other.answer().status().endsWith(" 0")
                                && (shareName(TABLES, other, reader)
                                        || shareName(OBJECTS, other, reader)));
    }

    private void substituteLocks() {
        alternatives.substituteAll(
                step -> step.matches("reindex index tagged_\\w+"), REINDEX_LOCKS_TABLE);
        alternatives.substituteAll(
                step -> step.matches("insert into part_1 .*"), PARENT_NOT_LOCKED);
        alternatives.substituteAll(
                step -> step.matches("update (child|part) set v = v \\+ \\d+ where .*"),
                UNCHANGED_KEY_NOT_CHECKED);
    }

    private void explainAnswer(RecordedStep step, StepOutcome expected, StepOutcome actual) {
        // The other 40001, for a row that was changed concurrently, is not PostgreSQL's choice.
        if (expected.isError("40001") && expected.message().contains("read/write dependencies")) {
            alternatives.substituteAll(
                    begin ->
                            begin.step().beginsSerializable()
                                    && !run.transactionOf(begin).hasCommitted(),
                    LATER_SERIALIZATION_FAILURE);
            alternatives.add(
                    Kind.SUBSTITUTE,
                    run.transactionOf(step).first(),
                    NEEDLESS_SERIALIZATION_FAILURE);
        }
        if (step.matches("commit|set constraints all immediate")
                && expected.isError("23503")
                && actual.isError("23505")) {
            alternatives.add(Kind.SUBSTITUTE, step, ORDER_OF_DEFERRED_ERRORS);
        }
        if (run.committedBeside(step).anyMatch(other -> other.matches(OBJECT_DDL))) {
            alternatives.add(Kind.SUBSTITUTE, step, STALE_CATALOG_CACHE);
        }
        if (expected.isError("23503")
                ? !actual.isStopped()
                : expected.isQueryResult() && actual.isQueryResult()) {
            alternatives.substituteAll(
                    other ->
                            other.matches("truncate .*|" + Substitutes.CHANGE_OF_TYPE)
                                    && other.session() != step.session()
                                    && !other.answer().isError(),
                    SNAPSHOT_BEFORE_TRUNCATE);
        }
    }

    private void explainMissingWait(RecordedStep step, StepOutcome expected, StepOutcome actual)
            throws IOException {
        if (expected.isWaiting() && step.matches(".*index concurrently .*")) {
            alternatives.add(Kind.END_BUILD, step, SHORTER_CONCURRENT_BUILD);
        }
        if (expected.isBlocked() && step.matches(".*for key share (nowait|skip locked).*")) {
            alternatives.add(Kind.SUBSTITUTE, step, KEY_SHARE_DOES_NOT_WAIT);
        }
        if (step.matches("lock .* nowait|select pg_try_advisory_.*")
                && actual.isRefusedLock()
                && !expected.isStopped()
                && evidence.mayHavePassedWaiters(step.session())) {
            alternatives.add(
                    actual.isError() ? Kind.FAIL : Kind.SUBSTITUTE, step, NO_WAIT_AS_IN_15);
        }
    }

    /// Lets PostgreSQL's waiters go on, to see whether they get to the errors that Mainstay has
    /// already given. This rule comes last, because it ends PostgreSQL's transactions.
    private void explainEarlyErrors(Map<RecordedStep, StepOutcome> differing) throws IOException {
        var failed =
                differing.keySet().stream()
                        .filter(step ->
                                StepOutcome.WAITS.equals(differing.get(step))
                                        && step.answer().isError())
                        .toList();
        if (failed.isEmpty()) {
            return;
        }
        var later = evidence.sessions().rollBackIdleSessions();
        for (var step : failed) {
            if (step.answer().isError("40P01")
                    && evidence.isInDeadlock(step.session(), later.values())) {
                alternatives.add(Kind.FAIL, step, EARLIER_DEADLOCK);
            } else if (step.step().hasFreeLockOrder()
                    && step.answer()
                            .agreesWith(later.getOrDefault(step.session(), StepOutcome.WAITS))) {
                alternatives.add(Kind.FAIL, step, ORDER_OF_LOCKS);
            }
        }
    }

    private boolean shareName(List<String> groups, RecordedStep one, RecordedStep other) {
        return groups.stream()
                .map(names -> ".*\\b(" + names + ")\\b.*")
                .anyMatch(names -> mentions(one, names) && mentions(other, names));
    }

    /// A step that reads from a cursor or a portal uses the names of the query behind it.
    private boolean mentions(RecordedStep step, String names) {
        return step.matches("(fetch|move|resume) .*")
                ? run.transactionOf(step)
                        .stepsUpTo(step.start())
                        .anyMatch(query -> query.matches("(declare|execute) " + names))
                : step.matches(names);
    }
}
