package dev.mainstay.consensus;

import java.io.Serial;

/// Thrown when a leadership transfer, a membership change or a checkpoint fails. The message is
/// written for the operator.
public final class LogOperationException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    /// The kind of failure, for callers that map it to an error code.
    public enum Kind {
        NOT_LEADER,
        NO_SUCH_MEMBER,
        ALREADY_A_MEMBER,
        ADDRESS_IN_USE,
        CHANGE_UNDER_WAY,
        /// The replica to be promoted lacks entries, or does not respond.
        NOT_CAUGHT_UP,
        TIMED_OUT,
        FAILED
    }

    private final Kind kind;

    public LogOperationException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
