package dev.mainstay.jepsen.history;

import org.jspecify.annotations.Nullable;

/// One line of a history.
///
/// A value is a tree of only `Long`, `String`, `Boolean`, `null`, `List` and `Map<String, …>`, so
/// that it survives a round trip through a file unchanged.
///
/// @param index increases by one with each event, across all workloads
/// @param nanos the time since the run began, by the suite's clock
/// @param process the single-threaded client, which gets a new number after an [Type#INFO];
///   [#NEMESIS] for faults
/// @param function the operation's name, such as `read` or `txn`
/// @param value the call's arguments, with `null` for the results; an [Type#OK] has the results
///   filled in
public record Event(
        long index,
        long nanos,
        long process,
        Type type,
        String workload,
        String function,
        @Nullable Object value,
        @Nullable OpFailure failure,
        CallMetadata about) {

    /// The process number of faults; written as `"nemesis"`.
    public static final long NEMESIS = -1;

    public enum Type {
        /// The call begins. Recorded before its first byte is sent.
        INVOKE,
        /// The call was acknowledged.
        OK,
        /// The call certainly had no effect.
        FAIL,
        /// The outcome is unknown: the call may have taken effect, or may do so later.
        INFO
    }

    public boolean isCompletion() {
        return type != Type.INVOKE;
    }
}
