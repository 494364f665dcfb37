package dev.mainstay.sql.execute;

import org.jspecify.annotations.Nullable;

/// The measurements of one step for EXPLAIN ANALYZE, summed over its loops. Times include those of
/// its inputs.
public final class StepStatistics {

    public long loops;
    public long rows;
    public long startupNanos;
    public long totalNanos;
    public long removedByFilter;
    public long removedByJoinFilter;

    /// Bytes of temporary files.
    public long tempRead;

    public long tempWritten;

    /// The keys that the step has written to the transaction, and their bytes with their values.
    public long keysWritten;

    public long bytesWritten;

    /// A sort's method as EXPLAIN names it, such as `quicksort`. The fields below hold the space it
    /// took.
    public @Nullable String sortMethod;

    public boolean isOnDisk;
    public long kilobytes;
}
