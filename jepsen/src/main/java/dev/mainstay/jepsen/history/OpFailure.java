package dev.mainstay.jepsen.history;

/// The reason why a call failed or has an unknown outcome.
public record OpFailure(Kind kind, String message) {

    public enum Kind {
        /// The comparison failed. Unlike other failures, this one is an observation of the state.
        PRECONDITION,
        CONFLICT,
        NOT_SENT,
        TIMEOUT,
        DISCONNECTED,
        OVERLOAD,
        /// The store rejected the call (compacted, expired, lease not found).
        REFUSED
    }
}
