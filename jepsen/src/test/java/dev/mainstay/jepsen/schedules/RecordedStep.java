package dev.mainstay.jepsen.schedules;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A step with what Mainstay made of it. A run has one *round* for each step: the step is sent, and
/// every session then gets its answer or comes to wait for a lock.
///
/// @param start the round in which the step was sent
/// @param blockers for each round in which the step waited, the sessions that it waited for
record RecordedStep(
        int start, ScheduleStep step, List<Set<Character>> blockers, StepOutcome answer) {
    RecordedStep {
        blockers = List.copyOf(blockers);
    }

    /// Returns the round in which the step was answered.
    int end() {
        return start + blockers.size();
    }

    char session() {
        return step.session();
    }

    String text() {
        return step.text();
    }

    boolean matches(String regex) {
        return text().matches(regex);
    }

    boolean hasWaited() {
        return !blockers.isEmpty();
    }

    boolean waitsIn(int round) {
        return start <= round && round < end();
    }

    Set<Character> blockersIn(int round) {
        return waitsIn(round) ? blockers.get(round - start) : Set.of();
    }

    StepOutcome outcomeIn(int round) {
        return waitsIn(round) ? StepOutcome.WAITS : answer;
    }

    RecordedStep withAnswer(StepOutcome outcome) {
        return new RecordedStep(start, step, blockers, outcome);
    }

    /// Returns this step after one more round of waiting.
    RecordedStep withWaitFor(Set<Character> sessions) {
        var longer = new ArrayList<>(blockers);
        longer.add(sessions);
        return new RecordedStep(start, step, longer, answer);
    }
}
