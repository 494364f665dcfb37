package dev.mainstay.client.internal;

import io.grpc.Status;

/// Classifies a failed attempt by whether its request can have been executed.
public enum AttemptOutcome {
    /// The node returned a definite error. A retry would get the same.
    FINAL,
    /// Certainly not executed, because the node refused the request or was unreachable.
    REFUSED,
    /// Certainly not executed, because there is no leader.
    LEADERLESS,
    /// The request may or may not have been executed.
    UNKNOWN;

    private static final String ANOTHER_CLUSTER = "this node belongs to another cluster";

    /// @param sent whether the request reached a connection at all
    static AttemptOutcome of(Status status, boolean sent) {
        var description = status.getDescription();
        var text = description == null ? "" : description;
        return switch (status.getCode()) {
            case UNAVAILABLE -> {
                if (sent && text.contains("no leader")) {
                    yield LEADERLESS;
                }
                yield sent ? UNKNOWN : REFUSED;
            }
            case DEADLINE_EXCEEDED, CANCELLED, INTERNAL, UNKNOWN -> sent ? UNKNOWN : REFUSED;
            case RESOURCE_EXHAUSTED -> text.contains("too many requests") ? REFUSED : FINAL;
            case FAILED_PRECONDITION -> {
                if (isOfAnotherCluster(status)) {
                    yield REFUSED;
                }
                yield text.endsWith("not leader") ? LEADERLESS : FINAL;
            }
            case UNAUTHENTICATED -> status.equals(Authentication.TOKEN_REJECTED) ? REFUSED : FINAL;
            default -> FINAL;
        };
    }

    /// Returns true if the node refused because it belongs to a different cluster than the client.
    static boolean isOfAnotherCluster(Status status) {
        var description = status.getDescription();
        return description != null && description.startsWith(ANOTHER_CLUSTER);
    }
}
