package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;

/// Checks a history against one guarantee.
public interface Checker {

    /// Returns a one-word name, such as `linearizable`.
    String name();

    /// Checks the history of one workload, which includes the run's faults.
    CheckerVerdict check(RunHistory history);
}
