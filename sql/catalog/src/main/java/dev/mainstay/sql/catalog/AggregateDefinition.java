package dev.mainstay.sql.catalog;

import org.jspecify.annotations.Nullable;

/// What a user-defined aggregate has beyond its [Routine]; a row of `pg_aggregate`. Functions and
/// operators are oids, 0 where there is none.
///
/// @param moving the implementation for window frames whose start moves, or null
/// @param combine only shown, as are `serialize`, `deserialize` and `sortOperator`: they serve
///   plans that this engine does not make
public record AggregateDefinition(
        Implementation plain,
        @Nullable Implementation moving,
        int combine,
        int serialize,
        int deserialize,
        int sortOperator) {

    /// One way to compute the aggregate.
    ///
    /// @param inverse removes a row from the state; only a moving implementation has one
    /// @param isFinalExtra whether the final function gets a null for each of the aggregate's
    ///   arguments
    /// @param finalModify `r`, `s` or `w`, as `aggfinalmodify`
    /// @param stateType may be polymorphic
    /// @param initial the text of the first state, or null
    public record Implementation(
            int transition,
            int inverse,
            int finalFunction,
            boolean isFinalExtra,
            char finalModify,
            int stateType,
            int stateSpace,
            @Nullable String initial) {}
}
