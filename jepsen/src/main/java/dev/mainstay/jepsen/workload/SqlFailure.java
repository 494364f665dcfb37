package dev.mainstay.jepsen.workload;

/// A failed SQL call. It is unchecked, so that a [RecordingClient.Call] may throw it.
final class SqlFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient FailedCalls attempt;

    SqlFailure(FailedCalls attempt) {
        super(attempt.failure().message());
        this.attempt = attempt;
    }

    /// Returns the failure's classification for the history.
    FailedCalls attempt() {
        return attempt;
    }
}
