package dev.mainstay.sql.analyze;

import org.jspecify.annotations.Nullable;

/// A function or an operator that a call may resolve to.
///
/// @param oid 0 if several are equally good
/// @param types the parameter types in the order of the call's arguments, with VARIADIC expanded
/// @param variadics how many arguments match the VARIADIC parameter; 0 if it is not expanded
/// @param order for a call with named arguments: the parameter index of each argument, then of each
///   default
/// @param pathPosition the index of the candidate's schema in the search path
record OverloadCandidate(
        int oid, int[] types, int variadics, int @Nullable [] order, int pathPosition) {

    OverloadCandidate(int oid, int[] types) {
        this(oid, types, 0, null, 0);
    }
}
