package dev.mainstay.jepsen.schedules;

import java.util.List;

/// What became of a step so far.
///
/// @param status the command tag, `ERROR` with the SQLSTATE, or that the step has not finished
/// @param rows sorted, since their order is the server's choice
/// @param message of an error; it is shown, but not compared
record StepOutcome(String status, List<String> rows, String message) {
    static final StepOutcome WAITS = success("waits", List.of());

    /// The step has not finished, although the server does not show it waiting for a lock.
    static final StepOutcome HANGS = success("hangs", List.of());

    private static final String ERROR = "ERROR ";

    static StepOutcome success(String tag, List<String> rows) {
        return new StepOutcome(tag, rows.stream().sorted().toList(), "");
    }

    static StepOutcome error(String sqlState, String message) {
        return new StepOutcome(ERROR + sqlState, List.of(), message);
    }

    boolean isError() {
        return status.startsWith(ERROR);
    }

    boolean isError(String sqlState) {
        return status.equals(ERROR + sqlState);
    }

    /// Returns whether the step hangs, has lost its connection, or has met an internal error.
    boolean isFailureOfServer() {
        return equals(HANGS) || isError("08006") || status.startsWith(ERROR + "XX");
    }

    /// Returns whether the step waits for a lock, or is the victim of a deadlock.
    boolean isBlocked() {
        return isWaiting() || isError("40P01");
    }

    boolean isQueryResult() {
        return status.matches("(SELECT|FETCH|MOVE) .*|suspended");
    }

    /// Returns whether NOWAIT or a `pg_try_advisory_…` function has not got its lock.
    boolean isRefusedLock() {
        return isError("55P03") || rows.equals(List.of("f"));
    }

    boolean isWaiting() {
        return equals(WAITS);
    }

    boolean isStopped() {
        return isWaiting() || isError();
    }

    boolean agreesWith(StepOutcome other) {
        return status.equals(other.status) && rows.equals(other.rows);
    }

    @Override
    public String toString() {
        return (status + " " + (rows.isEmpty() ? message : rows)).strip();
    }
}
