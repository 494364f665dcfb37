package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Everything that one run of a schedule on Mainstay has shown. The comparison judges this record,
/// so a wrong answer counts even if no second run would repeat it.
///
/// @param steps in the order in which they were sent
/// @param contents the tables and the catalog at the end
/// @param indexCheck the result of comparing the indexes with their tables at the end
record RecordedRun(
        SqlSchedule schedule,
        List<RecordedStep> steps,
        List<String> contents,
        StepOutcome indexCheck) {
    RecordedRun {
        steps = List.copyOf(steps);
        contents = List.copyOf(contents);
    }

    /// Runs the schedule to its end, or until a step hangs.
    static RecordedRun on(SqlNodes nodes, SqlSchedule schedule) throws IOException {
        var steps = new ArrayList<RecordedStep>();
        try (var sessions = new ScheduleSessions(nodes, schedule)) {
            var remaining = schedule.stepsToTheEnd();
            var latest = new HashMap<Character, Integer>();
            Map<Character, StepOutcome> outcomes = Map.of();
            while (!outcomes.containsValue(StepOutcome.HANGS)) {
                var next =
                        remaining.stream()
                                .filter(step -> !sessions.isWaiting(step.session()))
                                .findFirst();
                if (next.isEmpty()) {
                    break;
                }
                remaining.remove(next.get());
                latest.put(next.get().session(), steps.size());
                steps.add(new RecordedStep(steps.size(), next.get(), List.of(), StepOutcome.HANGS));
                sessions.start(next.get());
                outcomes = sessions.settle();
                outcomes.forEach((session, outcome) -> {
                    var step = steps.get(Objects.requireNonNull(latest.get(session)));
                    steps.set(
                            step.start(),
                            outcome.isWaiting()
                                    ? step.withWaitFor(sessions.blockersOf(session))
                                    : step.withAnswer(outcome));
                });
            }
        }
        return new RecordedRun(schedule, steps, nodes.contents(), nodes.checkIndexes());
    }

    boolean hasWaits() {
        return steps.stream().anyMatch(RecordedStep::hasWaited);
    }

    /// Returns the steps that waited or were answered in a round.
    List<RecordedStep> activeIn(int round) {
        return steps.stream().filter(step -> step.start() <= round && round <= step.end()).toList();
    }

    /// Returns the transactions in the order in which their last steps were sent.
    List<RecordedTransaction> transactions() {
        var all = new ArrayList<RecordedTransaction>();
        var open = new HashMap<Character, List<RecordedStep>>();
        for (var step : steps) {
            var own = open.computeIfAbsent(step.session(), _ -> new ArrayList<>());
            own.add(step);
            if (step.step().endsTransaction() || !own.getFirst().matches("begin.*")) {
                all.add(new RecordedTransaction(own));
                own.clear();
            }
        }
        return all;
    }

    RecordedTransaction transactionOf(RecordedStep step) {
        return transactions().stream()
                .filter(one -> one.steps().contains(step))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the last step that a session has sent up to a round.
    RecordedStep latestOf(char session, int round) {
        return steps.subList(0, round + 1).reversed().stream()
                .filter(step -> step.session() == session)
                .findFirst()
                .orElseThrow();
    }

    /// Returns the successful steps of the transactions that committed after a step's transaction
    /// had begun, and before the step was answered.
    Stream<RecordedStep> committedBeside(RecordedStep step) {
        int begin = transactionOf(step).first().start();
        return transactions().stream()
                .filter(other -> other.hasCommitted() && other.first().session() != step.session())
                .filter(other -> begin < other.end() && other.end() <= step.end())
                .flatMap(other -> other.steps().stream())
                .filter(other -> !other.answer().isError());
    }

    /// Prints the steps with their outcomes, and a remark after one round.
    String transcript(int remarkedRound, String remark) {
        var text = new StringBuilder();
        for (int round = 0; round < steps.size(); round++) {
            text.append(steps.get(round).step()).append('\n');
            for (var step : activeIn(round)) {
                if (round == step.end()) {
                    text.append("      %s: %s\n".formatted(step.session(), step.answer()));
                } else if (!step.blockersIn(round).equals(step.blockersIn(round - 1))) {
                    text.append(
                            "      %s: waits for %s\n"
                                    .formatted(step.session(), step.blockersIn(round)));
                }
            }
            if (round == Math.min(remarkedRound, steps.size() - 1)) {
                remark.lines().forEach(line -> text.append("  !!! ").append(line).append('\n'));
            }
        }
        return text.toString();
    }
}
