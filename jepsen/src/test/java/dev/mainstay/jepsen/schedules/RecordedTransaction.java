package dev.mainstay.jepsen.schedules;

import java.util.List;
import java.util.stream.Stream;

/// The steps of a transaction block, or a single step outside any block.
record RecordedTransaction(List<RecordedStep> steps) {
    RecordedTransaction {
        steps = List.copyOf(steps);
    }

    RecordedStep first() {
        return steps.getFirst();
    }

    /// Returns the round in which the transaction ended.
    int end() {
        return steps.getLast().end();
    }

    boolean isSerializable() {
        return first().step().beginsSerializable();
    }

    boolean hasFixedSnapshot() {
        return first().matches("begin .*(repeatable read|serializable)");
    }

    boolean hasCommitted() {
        var answer = steps.getLast().answer();
        return !answer.isError() && !answer.status().equals("ROLLBACK");
    }

    Stream<RecordedStep> stepsUpTo(int round) {
        return steps.stream().filter(step -> step.start() <= round);
    }
}
