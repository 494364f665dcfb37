package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.Adjustment.Kind;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// Sends the steps of a recorded run to PostgreSQL, with some adjustments, until an outcome
/// differs.
final class PostgresReplay {
    /// The first difference of a replay.
    ///
    /// @param round the number of steps, if only the contents at the end differ
    /// @param alternatives the adjustments of further replays, which may get past this difference
    record Mismatch(int round, Finding finding, List<List<Adjustment>> alternatives) {}

    private final SqlNodes postgres;
    private final RecordedRun run;
    private final List<Adjustment> adjustments;
    private final boolean allowsAnyWait;

    /// PostgreSQL's outcome of each session's latest step. A delayed step counts as waiting.
    private final Map<Character, StepOutcome> outcomes = new HashMap<>();

    /// @param allowsAnyWait whether Mainstay may have waited where PostgreSQL answers
    PostgresReplay(
            SqlNodes postgres,
            RecordedRun run,
            List<Adjustment> adjustments,
            boolean allowsAnyWait) {
        this.postgres = postgres;
        this.run = run;
        this.adjustments = adjustments;
        this.allowsAnyWait = allowsAnyWait;
    }

    Optional<Mismatch> findMismatch() throws IOException {
        try (var sessions = new ScheduleSessions(postgres, run.schedule())) {
            adjustments.forEach(
                    one -> Substitutes.prepare(one.reason(), sessions.wire(one.step().session())));
            for (int round = 0; round < run.steps().size(); round++) {
                play(round, sessions);
                var differing = differingIn(round);
                if (!differing.isEmpty()) {
                    return Optional.of(mismatchOfSteps(round, differing, sessions));
                }
            }
        }
        adjustments.forEach(one -> Substitutes.complete(one, run, postgres.monitor(0)));
        return compareContents();
    }

    private void play(int round, ScheduleSessions sessions) throws IOException {
        var due = adjustments.stream().filter(one -> one.round() == round).toList();
        for (var adjustment : due) {
            char session = adjustment.step().session();
            if (adjustment.kind() == Kind.FAIL && sessions.isWaiting(session)) {
                sessions.cancel(session);
                outcomes.putAll(sessions.settle());
            } else if (adjustment.kind() == Kind.WAKE_LATE && sessions.isWaiting(session)) {
                sessions.pause(session);
            }
        }
        var step = run.steps().get(round);
        outcomes.put(step.session(), StepOutcome.WAITS);
        if (latest(Kind.DELAY, step).isEmpty()) {
            send(step, round, sessions);
        } else if (latest(Kind.TAKE_SNAPSHOT, step).isPresent()) {
            var _ = sessions.wire(step.session()).run("select");
        }
        for (var adjustment : due) {
            if (latest(Kind.DELAY, adjustment.step()).equals(Optional.of(adjustment))) {
                send(adjustment.step(), round, sessions);
            } else if (adjustment.kind() == Kind.WAKE_LATE) {
                sessions.resume(adjustment.step().session());
                outcomes.putAll(sessions.settle());
            } else if (adjustment.kind() == Kind.END_BUILD) {
                endBuild(adjustment.step(), sessions);
            }
        }
    }

    private void send(RecordedStep step, int round, ScheduleSessions sessions) throws IOException {
        var substitute = latest(Kind.SUBSTITUTE, step);
        if (round == step.end() && latest(Kind.FAIL, step).isPresent()) {
            sessions.start(
                    ScheduleStep.of(
                            step.session(),
                            step.step().endsTransaction() ? "rollback" : "select 1 / 0"));
        } else if (substitute.isPresent()) {
            sessions.start(
                    step.session(),
                    wire -> Substitutes.run(substitute.get().reason(), step.text(), wire));
        } else {
            sessions.start(step.step());
        }
        outcomes.putAll(sessions.settle());
    }

    /// Declares an index finished that PostgreSQL has built and validated.
    private void endBuild(RecordedStep step, ScheduleSessions sessions) throws IOException {
        if (!new PostgresEvidence(sessions).waitsForOldSnapshots(step.session())) {
            return;
        }
        var isNew = step.matches("create .*");
        if (isNew) {
            var _ =
                    sessions.askMonitor(
                            step.session(),
                            """
                            update pg_index set indisvalid = true from pg_stat_progress_create_index
                            where indexrelid = index_relid and pid = %d
                            """);
        }
        sessions.cancel(step.session());
        outcomes.putAll(sessions.settle());
        outcomes.put(
                step.session(), StepOutcome.success(isNew ? "CREATE INDEX" : "REINDEX", List.of()));
    }

    /// Returns PostgreSQL's outcomes of the steps that have another outcome on Mainstay.
    private Map<RecordedStep, StepOutcome> differingIn(int round) {
        var differing = new LinkedHashMap<RecordedStep, StepOutcome>();
        for (var step : run.activeIn(round)) {
            var expected = Objects.requireNonNull(outcomes.get(step.session()));
            if (!(step.waitsIn(round) ? expected.isWaiting() : confirms(expected, step))) {
                differing.put(step, expected);
            }
        }
        return differing;
    }

    private boolean confirms(StepOutcome expected, RecordedStep step) {
        if (latest(Kind.FAIL, step).isPresent()) {
            return expected.isError() || expected.status().equals("ROLLBACK");
        }
        return expected.agreesWith(step.answer())
                || (latest(Kind.CONFIRMED, step).isPresent() && expected.isQueryResult());
    }

    private Mismatch mismatchOfSteps(
            int round, Map<RecordedStep, StepOutcome> differing, ScheduleSessions sessions)
            throws IOException {
        var alternatives = new ReplayAlternatives(run, adjustments, round);
        new DifferenceRules(run, round, alternatives, new PostgresEvidence(sessions))
                .apply(differing);
        var remark = new StringBuilder();
        differing.forEach((step, expected) -> {
            remark.append("PostgreSQL gives %s: %s\n".formatted(step.session(), expected));
            if (allowsAnyWait && step.waitsIn(round)) {
                alternatives.delay(step, step.end(), AcceptedDifference.TRANSIENT_WAIT);
            }
        });
        var first = differing.entrySet().iterator().next();
        var kind =
                first.getKey().outcomeIn(round).status()
                        + " instead of "
                        + first.getValue().status();
        var finding =
                new Finding(kind, first.getKey().text(), transcript(round, remark.toString()));
        return new Mismatch(round, finding, alternatives.withOtherTimings());
    }

    private Optional<Mismatch> compareContents() throws IOException {
        var expected = postgres.contents();
        if (expected.equals(run.contents())) {
            return Optional.empty();
        }
        int round = run.steps().size();
        var remark =
                "only PostgreSQL has %s\nonly Mainstay has   %s\n"
                        .formatted(
                                without(expected, run.contents()),
                                without(run.contents(), expected));
        var finding =
                new Finding("other tables or catalog at the end", "", transcript(round, remark));
        return Optional.of(
                new Mismatch(
                        round,
                        finding,
                        new ReplayAlternatives(run, adjustments, round).withOtherTimings()));
    }

    private String transcript(int round, String remark) {
        return run.transcript(
                round,
                remark
                        + adjustments.stream()
                                .map(one -> "after " + one + "\n")
                                .collect(Collectors.joining()));
    }

    private static List<String> without(List<String> facts, List<String> others) {
        var left = new ArrayList<>(facts);
        others.forEach(left::remove);
        return left;
    }

    private Optional<Adjustment> latest(Kind kind, RecordedStep step) {
        return adjustments.reversed().stream().filter(one -> one.is(kind, step)).findFirst();
    }
}
