package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.mvcc.KeyRange;

/// One compare of a KV transaction, which every key in `range` must meet. A range without keys is
/// compared as one absent key, whose numbers are all 0 and for which a VALUE compare never holds.
///
/// @param number the operand for all targets but VALUE
/// @param value the operand for VALUE, else empty
public record KvCompare(KeyRange range, Target target, Result result, long number, byte[] value) {

    /// The order is part of the log format, and etcd's.
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE
    }

    /// The order is part of the log format, and etcd's.
    public enum Result {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }
}
