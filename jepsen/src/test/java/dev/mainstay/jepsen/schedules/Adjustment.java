package dev.mainstay.jepsen.schedules;

/// One way in which a replay on PostgreSQL departs from sending each step as Mainstay got it.
///
/// @param round when the adjustment takes effect
record Adjustment(Kind kind, RecordedStep step, int round, AcceptedDifference reason) {
    enum Kind {
        /// The step arrives at the end of the round.
        DELAY,
        /// The transaction takes its snapshot on time, although the step is delayed.
        TAKE_SNAPSHOT,
        /// The step's waiting backend does not run until the end of the round.
        WAKE_LATE,
        /// The step fails, and its error counts as Mainstay's.
        FAIL,
        /// PostgreSQL runs the step as [Substitutes] has it for the reason.
        SUBSTITUTE,
        /// A concurrent build of an index ends where it would wait for old snapshots.
        END_BUILD,
        /// The rows of this query are not compared, because another replay has confirmed them.
        CONFIRMED
    }

    /// Makes an adjustment for the round in which Mainstay answered the step.
    Adjustment(Kind kind, RecordedStep step, AcceptedDifference reason) {
        this(kind, step, step.end(), reason);
    }

    boolean is(Kind wanted, RecordedStep adjusted) {
        return kind == wanted && step.start() == adjusted.start();
    }

    @Override
    public String toString() {
        return "%s in round %d for %s: %s".formatted(kind, round, reason, step.step());
    }
}
