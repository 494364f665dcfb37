package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import java.io.IOException;
import java.util.Set;

/// Converts a failed call into the exception that the application catches.
final class Exceptions {

    /// The errors that can be the stored result of a transaction.
    private static final Set<Class<? extends MainstayException>> VERDICTS =
            Set.of(
                    LeaseNotFoundException.class,
                    LeaseExistsException.class,
                    KeyNotFoundException.class,
                    CompactedException.class,
                    FutureRevisionException.class,
                    InvalidRequestException.class,
                    TransactionAbortedException.class);

    private Exceptions() {}

    static MainstayException of(CallFailure fault) {
        return fault.isFinal() ? definite(fault) : indefinite(fault);
    }

    /// Converts the failure of a transaction. An uncertain outcome becomes an exception that
    /// carries the id.
    static MainstayException of(CallFailure fault, TransactionId id) {
        // An earlier attempt may have been executed, and this response does not settle that.
        if (fault.maybeExecuted() && !(fault.isFinal() && isVerdict(fault))) {
            return new OutcomeUnknownException(
                    "outcome of transaction " + id + " unknown: " + describeAttempts(fault),
                    id,
                    cause(fault));
        }
        return of(fault);
    }

    /// Returns true if the error is the result stored under the transaction's id, and not just one
    /// node's refusal of one attempt.
    private static boolean isVerdict(CallFailure fault) {
        if (fault.says("too many operations")) {
            // Each node has its own limit on operations.
            return false;
        }
        return VERDICTS.contains(definite(fault).getClass());
    }

    static boolean isExpired(CallFailure fault) {
        return fault.isFinal() && fault.says("expired");
    }

    private static MainstayException indefinite(CallFailure fault) {
        if (fault.isClosed()) {
            return new ClosedException(fault.maybeExecuted(), cause(fault));
        }
        var story = describeAttempts(fault);
        if (fault.leaderMissing() && !fault.maybeExecuted()) {
            return new NoLeaderException("no leader: " + story, cause(fault));
        }
        return new UnavailableException("no answer: " + story, fault.maybeExecuted(), cause(fault));
    }

    private static MainstayException definite(CallFailure fault) {
        var text = fault.text();
        var cause = cause(fault);
        if (text.contains("lease not found")) {
            return new LeaseNotFoundException(text, cause);
        }
        if (text.contains("has been compacted")) {
            return new CompactedException(text, 0, cause);
        }
        if (text.contains("future revision")) {
            return new FutureRevisionException(text, cause);
        }
        if (text.contains("request is too large") || text.contains("larger than max")) {
            return new RequestTooLargeException(text, cause);
        }
        return switch (fault.status().getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE ->
                    text.contains("key not found")
                            ? new KeyNotFoundException(text, cause)
                            : new InvalidRequestException(text, cause);
            case RESOURCE_EXHAUSTED ->
                    text.contains("space exceeded")
                            ? new DiskFullException(text, cause)
                            : new RequestTooLargeException(text, cause);
            case DATA_LOSS -> new DataLossException(text, cause);
            case ABORTED -> new TransactionAbortedException(text, cause);
            case FAILED_PRECONDITION, ALREADY_EXISTS ->
                    text.contains("lease already exists")
                            ? new LeaseExistsException(text, cause)
                            : new RefusedException(text, cause);
            case NOT_FOUND, PERMISSION_DENIED, UNAUTHENTICATED -> new RefusedException(text, cause);
            default -> new MainstayException(describeAttempts(fault), cause);
        };
    }

    private static String describeAttempts(CallFailure fault) {
        // gRPC says only "io exception" when a connection fails.
        var cause = fault.status().getCause();
        return "%d attempts, the last at the gRPC port %s: %s%s"
                .formatted(
                        fault.attempts(),
                        fault.node(),
                        message(fault),
                        cause instanceof IOException && cause.getMessage() != null
                                ? " (" + cause.getMessage() + ")"
                                : "");
    }

    private static String message(CallFailure fault) {
        var status = fault.status();
        return fault.text().isEmpty() ? status.getCode().name() : fault.text();
    }

    private static Throwable cause(CallFailure fault) {
        return fault.status().asException();
    }
}
