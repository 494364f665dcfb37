package dev.mainstay.sql.analyze;

import org.jspecify.annotations.Nullable;

/// A function or an operator that a call may mean.
///
/// @param oid 0 where several are equally good
/// @param types what it takes, in the order of the call's arguments, VARIADIC ones spread out
/// @param variadics how many arguments go into the VARIADIC parameter, 0 if they are not spread out
/// @param defaults how many arguments are missing at the end
/// @param order with named arguments: the parameter, from 0, for each one of the call, then for
///   each missing one
/// @param pathPosition of its schema in the search path
record OverloadCandidate(
        int oid,
        int[] types,
        int variadics,
        int defaults,
        int @Nullable [] order,
        int pathPosition) {

    OverloadCandidate(int oid, int[] types) {
        this(oid, types, 0, 0, null, 0);
    }
}
