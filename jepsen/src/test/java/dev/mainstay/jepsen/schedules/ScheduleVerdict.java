package dev.mainstay.jepsen.schedules;

import java.util.Set;

/// What the comparison of one run has shown.
sealed interface ScheduleVerdict {
    /// PostgreSQL has reproduced the whole run.
    ///
    /// @param differences why the replay had to be adjusted; usually empty
    record Accepted(Set<AcceptedDifference> differences) implements ScheduleVerdict {}

    /// An outcome that PostgreSQL did not give in any replay.
    ///
    /// @param kind the two statuses that differ, which shrinking preserves
    /// @param statement the step at which they differ
    /// @param transcript Mainstay's outcomes, and where the replay that came furthest differed
    record Finding(String kind, String statement, String transcript) implements ScheduleVerdict {}
}
