package dev.mainstay.sql.execute;

import dev.mainstay.sql.plan.tree.Gather;
import org.jspecify.annotations.Nullable;

/// The measurements of one step for EXPLAIN ANALYZE, summed over its loops. Times include those of
/// its inputs.
public final class StepStatistics {

    public long loops;
    public long rows;
    public long startupNanos;
    public long totalNanos;
    public long removedByFilter;
    public long removedByRecheck;
    public long removedByJoinFilter;
    public long removedByConflictFilter;

    /// For ON CONFLICT and MERGE: the rows that the input has supplied, and what became of them.
    public long offered;

    public boolean hasConflictClause;
    public long conflicts;
    public long inserted;
    public long updated;
    public long deleted;

    /// The distances that a scan of a vector index has estimated.
    public long entriesCompared;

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

    /// For the step above a parallel scan: its plan, the workers that it got, and the ranges that
    /// other nodes have computed.
    public @Nullable Gather gather;

    public int workers;
    public int remoteRanges;

    /// The ranges that the session has read as a serial plan would; 1 if the scan was not divided.
    public int serialRanges;

    /// Adds the rows and times of the same step in one range of a parallel scan.
    void add(StepStatistics other) {
        loops += other.loops;
        rows += other.rows;
        startupNanos += other.startupNanos;
        totalNanos += other.totalNanos;
        removedByFilter += other.removedByFilter;
        removedByRecheck += other.removedByRecheck;
        removedByJoinFilter += other.removedByJoinFilter;
    }
}
