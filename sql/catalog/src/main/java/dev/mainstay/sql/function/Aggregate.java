package dev.mainstay.sql.function;

import org.jspecify.annotations.Nullable;

/// An aggregate function: it creates the [State] of one group. Spilling is left to the executor,
/// which adds values in any order unless the call has an ORDER BY.
@FunctionalInterface
public interface Aggregate {

    State begin(CallSite call);

    /// The transition state of one group. Used by one thread.
    interface State {

        /// Adds one row's arguments. If the transition function is strict, the executor skips rows
        /// with a null. The array is reused for the next row, so keep the values and not the array.
        /// An ordered-set aggregate gets its rows in the order of WITHIN GROUP.
        void add(@Nullable Object[] arguments);

        /// Returns the aggregate of all rows added so far. A growing window frame calls this
        /// repeatedly and adds rows in between.
        @Nullable Object result();

        /// As [#result()], with the direct arguments of an ordered-set aggregate such as
        /// `percentile_cont`.
        default @Nullable Object result(@Nullable Object[] direct) {
            return result();
        }

        /// Removes a row that was added before, for a moving window frame (PostgreSQL's inverse
        /// transition). Returns false if the state cannot do that.
        default boolean remove(@Nullable Object[] arguments) {
            return false;
        }

        /// Estimates the state's size in bytes, which counts against `work_mem`.
        default long bytes() {
            return 64;
        }
    }

    /// A state that can be computed in parts. Combining the parts in the order of their rows gives
    /// exactly the state that adding all rows gives, so a sum of floats is none.
    interface Combinable extends State {

        /// Returns the state as SQL values, which may be spilled or sent to another node.
        @Nullable Object[] partial();

        /// Adds the rows of another state, which come after the rows of this one.
        void combine(@Nullable Object[] partial);
    }
}
