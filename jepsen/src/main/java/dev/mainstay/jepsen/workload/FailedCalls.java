package dev.mainstay.jepsen.workload;

import dev.mainstay.client.DataLossException;
import dev.mainstay.client.DiskFullException;
import dev.mainstay.client.MainstayException;
import dev.mainstay.client.NoLeaderException;
import dev.mainstay.client.OutcomeUnknownException;
import dev.mainstay.client.UnavailableException;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.OpFailure;
import io.grpc.Status;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;

/// Classifies a failed call for the history: it certainly had no effect, or its outcome is unknown.
///
/// A failed read is always [Event.Type#FAIL], because reads have no effect. A failed write is
/// unknown unless the exception proves that it was not executed.
///
/// @param type [Event.Type#FAIL] or [Event.Type#INFO]
public record FailedCalls(Event.Type type, OpFailure failure) {

    static FailedCalls ofRead(MainstayException e) {
        return new FailedCalls(Event.Type.FAIL, new OpFailure(kind(e), text(e)));
    }

    static FailedCalls ofWrite(MainstayException e) {
        // A data-loss error does not say whether the node noticed the damage before or after the
        // write.
        var isUnknown = e.isMaybeCommitted() || e instanceof DataLossException || isPlain(e);
        return new FailedCalls(
                isUnknown ? Event.Type.INFO : Event.Type.FAIL, new OpFailure(kind(e), text(e)));
    }

    /// Classifies a failed raw gRPC read.
    static FailedCalls ofRead(Status status) {
        return new FailedCalls(Event.Type.FAIL, new OpFailure(kind(status), text(status)));
    }

    /// Classifies a failed raw gRPC write. The failure is definite only if the store itself
    /// rejected the write.
    static FailedCalls ofWrite(Status status) {
        var kind = kind(status);
        var isCertain = kind == OpFailure.Kind.REFUSED || kind == OpFailure.Kind.OVERLOAD;
        return new FailedCalls(
                isCertain ? Event.Type.FAIL : Event.Type.INFO, new OpFailure(kind, text(status)));
    }

    /// Returns whether an error says that a transaction with the same idempotency key has
    /// committed.
    public static boolean isRepeat(SQLException e) {
        var fields = e instanceof PSQLException ours ? ours.getServerErrorMessage() : null;
        return fields != null && "ha.idempotency_key".equals(fields.getConstraint());
    }

    /// Classifies a failed SQL transaction. Its outcome is unknown only if the connection or the
    /// leader was lost during the commit. Throws for errors that a correct client should never get.
    static FailedCalls ofSql(SQLException e, boolean isCommitting) {
        var state = String.valueOf(e.getSQLState());
        var kind =
                switch (state) {
                    case "40001", "40P01" -> OpFailure.Kind.CONFLICT;
                    case "23514" -> OpFailure.Kind.REFUSED;
                    case "08001", "25006", "57P03" -> OpFailure.Kind.NOT_SENT;
                    case "55P03", "57014" -> OpFailure.Kind.TIMEOUT;
                    case "53100", "53200", "53300" -> OpFailure.Kind.OVERLOAD;
                    case "08003", "08006", "08007", "57P01", "57P02" -> OpFailure.Kind.DISCONNECTED;
                    default -> throw new IllegalStateException("%s: %s".formatted(state, e), e);
                };
        var isUnknown = isCommitting && kind == OpFailure.Kind.DISCONNECTED;
        return new FailedCalls(
                isUnknown ? Event.Type.INFO : Event.Type.FAIL,
                new OpFailure(kind, state + ": " + shortened(e.getMessage())));
    }

    /// Returns this failure as that of a read, which certainly had no effect.
    FailedCalls ofRead() {
        return new FailedCalls(Event.Type.FAIL, failure);
    }

    /// Returns this failure with an unknown outcome, because an earlier attempt may have taken
    /// effect.
    FailedCalls maybeDone() {
        return new FailedCalls(Event.Type.INFO, failure);
    }

    /// Returns true if the caller may retry at once.
    boolean isConflict() {
        return failure.kind() == OpFailure.Kind.CONFLICT
                || failure.kind() == OpFailure.Kind.REFUSED;
    }

    /// Classifies a call whose thread was interrupted because the run is over.
    static FailedCalls interrupted(boolean isRead) {
        return new FailedCalls(
                isRead ? Event.Type.FAIL : Event.Type.INFO,
                new OpFailure(OpFailure.Kind.TIMEOUT, "interrupted"));
    }

    private static OpFailure.Kind kind(MainstayException e) {
        return switch (e) {
            case OutcomeUnknownException _, DataLossException _ -> broken(e);
            case NoLeaderException _ -> OpFailure.Kind.NOT_SENT;
            case UnavailableException u ->
                    u.isMaybeCommitted() || isOverload(u) ? broken(u) : OpFailure.Kind.NOT_SENT;
            case DiskFullException _ -> OpFailure.Kind.OVERLOAD;
            default -> isPlain(e) ? broken(e) : OpFailure.Kind.REFUSED;
        };
    }

    /// Returns true if the SDK has no specific exception type for the status.
    private static boolean isPlain(MainstayException e) {
        return e.getClass() == MainstayException.class;
    }

    private static boolean isOverload(MainstayException e) {
        return status(e).getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    private static OpFailure.Kind broken(MainstayException e) {
        return kind(status(e));
    }

    /// Reads the code from the cause's message, because the SDK has its own copy of gRPC's classes.
    private static Status status(MainstayException e) {
        for (var cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause.getClass().getSimpleName().matches("Status(Runtime)?Exception")) {
                var code = String.valueOf(cause.getMessage()).split(":", 2)[0];
                return Status.Code.valueOf(code).toStatus();
            }
        }
        return Status.UNKNOWN;
    }

    private static OpFailure.Kind kind(Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> OpFailure.Kind.TIMEOUT;
            case RESOURCE_EXHAUSTED -> OpFailure.Kind.OVERLOAD;
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    UNAUTHENTICATED ->
                    OpFailure.Kind.REFUSED;
            case OK, CANCELLED, UNKNOWN, INTERNAL, UNAVAILABLE, DATA_LOSS ->
                    OpFailure.Kind.DISCONNECTED;
        };
    }

    private static String text(MainstayException e) {
        var name = e.getClass().getSimpleName().replace("Exception", "");
        return name + ": " + shortened(e.getMessage());
    }

    private static String text(Status status) {
        return status.getCode() + ": " + shortened(status.getDescription());
    }

    private static String shortened(@Nullable String text) {
        var whole = text == null ? "" : text;
        return whole.length() <= 200 ? whole : whole.substring(0, 200);
    }
}
