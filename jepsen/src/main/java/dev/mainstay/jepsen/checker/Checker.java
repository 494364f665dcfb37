package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;

/// Checks a history against one guarantee.
public interface Checker {

    /// One word, such as `linearizable`.
    String name();

    /// @param history of one workload, with its faults if they matter
    CheckerVerdict check(RunHistory history);
}
