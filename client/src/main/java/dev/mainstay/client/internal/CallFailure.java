package dev.mainstay.client.internal;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Why a call has no answer.
///
/// @param status what the last attempt ended with
/// @param isFinal a node decided so; otherwise time ran out
/// @param maybeExecuted an attempt, not necessarily the last one, may have been carried out
/// @param leaderMissing the last that was heard is that there is no leader
/// @param attempts how often it was tried
/// @param node the last node tried; null when none was
public record CallFailure(
        Status status,
        boolean isFinal,
        boolean maybeExecuted,
        boolean leaderMissing,
        int attempts,
        @Nullable NodeConnection node) {

    /// Of calls that the client's own end has ended.
    static final Status CLOSED = Status.CANCELLED.withDescription("the database is closed");

    public boolean isClosed() {
        return status.equals(CLOSED);
    }

    /// What the node said, or an empty text.
    public String text() {
        var description = status.getDescription();
        return description == null ? "" : description;
    }

    /// The same, of a call of which nobody knows whether it was carried out before.
    public CallFailure inDoubt() {
        return with(true);
    }

    /// The same, of a call that changes nothing.
    public CallFailure ofAReading() {
        return with(false);
    }

    private CallFailure with(boolean isInDoubt) {
        return new CallFailure(status, isFinal, isInDoubt, leaderMissing, attempts, node);
    }

    public boolean says(String part) {
        return text().contains(part);
    }
}
