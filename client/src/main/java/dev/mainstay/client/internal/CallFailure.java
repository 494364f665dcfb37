package dev.mainstay.client.internal;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Describes why a call failed.
///
/// @param status the status of the last attempt
/// @param isFinal true if a node returned a definite error, false if the client gave up
/// @param maybeExecuted true if any attempt may have been executed
/// @param leaderMissing true if the last response said that there is no leader
/// @param attempts the number of attempts
/// @param node the last node tried, or null
public record CallFailure(
        Status status,
        boolean isFinal,
        boolean maybeExecuted,
        boolean leaderMissing,
        int attempts,
        @Nullable NodeConnection node) {

    /// The status of calls that failed because the client was closed.
    static final Status CLOSED = Status.CANCELLED.withDescription("the database is closed");

    public boolean isClosed() {
        return status.equals(CLOSED);
    }

    /// Returns the node's error message, or the empty string.
    public String text() {
        var description = status.getDescription();
        return description == null ? "" : description;
    }

    /// Returns a copy that is marked as possibly executed.
    public CallFailure inDoubt() {
        return with(true);
    }

    /// Returns a copy that is marked as not executed, for a call that changes nothing.
    public CallFailure ofRead() {
        return with(false);
    }

    private CallFailure with(boolean isInDoubt) {
        return new CallFailure(status, isFinal, isInDoubt, leaderMissing, attempts, node);
    }

    public boolean says(String part) {
        return text().contains(part);
    }
}
