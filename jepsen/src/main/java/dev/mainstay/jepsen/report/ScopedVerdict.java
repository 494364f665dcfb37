package dev.mainstay.jepsen.report;

import dev.mainstay.jepsen.checker.CheckerVerdict;

/// A verdict and its scope.
///
/// @param scope a workload's name, or `run` for checks of the whole run
/// @param millis the checker's running time
public record ScopedVerdict(String scope, CheckerVerdict verdict, long millis) {

    public static final String RUN = "run";

    public String id() {
        return scope + "/" + verdict.checker();
    }
}
