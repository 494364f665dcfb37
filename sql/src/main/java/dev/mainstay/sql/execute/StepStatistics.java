package dev.mainstay.sql.execute;

import org.jspecify.annotations.Nullable;

/// What a step of a plan really did, summed over its loops, for EXPLAIN ANALYZE. Times include
/// those of its inputs.
public final class StepStatistics {

    public long loops;
    public long rows;
    public long startupNanos;
    public long totalNanos;
    public long removedByFilter;
    public long removedByJoinFilter;

    /// Of a sort: as EXPLAIN names it, `quicksort` and the like, with the space it took.
    public @Nullable String sortMethod;

    public boolean isOnDisk;
    public long kilobytes;
}
