package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A run of `differences.txt`, whose first lines explain the notation.
///
/// @param wrongSteps the steps with their planted answers
/// @param effects SQL that makes the final tables
record WrittenRun(
        SqlSchedule schedule,
        List<RecordedStep> steps,
        List<RecordedStep> wrongSteps,
        String effects) {
    static WrittenRun parse(String text) {
        var schedule = SqlSchedule.parse(text);
        var steps = new ArrayList<RecordedStep>();
        var wrongSteps = new ArrayList<RecordedStep>();
        var effects = "";
        for (var line : text.lines().toList()) {
            if (line.matches("[ABC] .*")) {
                var step = schedule.steps().get(steps.size());
                var tag = step.text().replaceFirst(" .*", "").toUpperCase(Locale.ROOT);
                steps.add(new RecordedStep(steps.size(), step, List.of(), parseAnswer(tag)));
            } else if (line.startsWith("  waits for ")) {
                line.chars()
                        .filter(Character::isUpperCase)
                        .forEach(blocker ->
                                steps.add(steps.removeLast().withWaitFor(Set.of((char) blocker))));
            } else if (line.startsWith("  wrong: ")) {
                wrongSteps.add(
                        steps.getLast().withAnswer(parseAnswer(line.replace("  wrong: ", ""))));
            } else if (line.startsWith("  ")) {
                steps.add(steps.removeLast().withAnswer(parseAnswer(line.strip())));
            } else if (line.startsWith("leaves ")) {
                effects = line.replace("leaves ", "");
            }
        }
        return new WrittenRun(schedule, steps, wrongSteps, effects);
    }

    private static StepOutcome parseAnswer(String text) {
        if (text.startsWith("ERROR ")) {
            return StepOutcome.error(text.split(" ", -1)[1], text);
        }
        var parts = List.of(text.replace("]", "").split(" \\[|, ", -1));
        return StepOutcome.success(parts.getFirst(), parts.subList(1, parts.size()));
    }

    /// Completes the run with its final tables, which PostgreSQL computes.
    RecordedRun toRecord(SqlNodes postgres) throws IOException {
        postgres.reset(schedule.hasDdl());
        var _ = postgres.monitor(0).rows(effects);
        return new RecordedRun(
                schedule, steps, postgres.contents(), StepOutcome.success("", List.of()));
    }
}
