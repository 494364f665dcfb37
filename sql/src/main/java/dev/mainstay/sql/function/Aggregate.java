package dev.mainstay.sql.function;

import org.jspecify.annotations.Nullable;

/// Makes the state of one group. `merge` and spilling are the executor's: it adds values in any
/// order unless the call has an ORDER BY.
@FunctionalInterface
public interface Aggregate {

    State begin(CallSite call);

    /// What has been added up so far. One thread.
    interface State {

        /// One row's arguments; with a strict transition the executor leaves rows with a null out.
        /// The array is used again for the next row: keep values, not the array. For an ordered-set
        /// aggregate rows come in the order of its WITHIN GROUP.
        void add(@Nullable Object[] arguments);

        /// The value of all rows added; may be called more than once, with rows added in between,
        /// as window frames that grow need it.
        @Nullable Object result();

        /// As [#result()], with the direct arguments of an ordered-set aggregate such as
        /// `percentile_cont`.
        default @Nullable Object result(@Nullable Object[] direct) {
            return result();
        }

        /// Takes a row out again that was added before, for moving window frames; false if it
        /// cannot.
        default boolean remove(@Nullable Object[] arguments) {
            return false;
        }

        /// About how many bytes it holds, for `work_mem`.
        default long bytes() {
            return 64;
        }
    }
}
