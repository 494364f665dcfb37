package dev.mainstay.jepsen.schedules;

import java.util.HashSet;
import java.util.Set;

/// When the steps of a schedule reach PostgreSQL. A client cannot tell a statement that waits for a
/// lock from one that arrives late, so PostgreSQL's outcome under any such timing is one that
/// Mainstay may give.
///
/// @param delayed the steps that PostgreSQL gets only when Mainstay has answered them
/// @param equalSteps in so many steps no difference is accepted, for whatever reason
record StepTiming(Set<StepId> delayed, int equalSteps) {
    /// Both servers get each step at the same point of the schedule.
    static final StepTiming LOCKSTEP = new StepTiming(Set.of(), 0);

    /// @param number counts the steps of the session
    record StepId(char session, int number) {}

    StepTiming {
        delayed = Set.copyOf(delayed);
    }

    StepTiming delaying(StepId step) {
        var more = new HashSet<>(delayed);
        more.add(step);
        return new StepTiming(more, equalSteps);
    }
}
