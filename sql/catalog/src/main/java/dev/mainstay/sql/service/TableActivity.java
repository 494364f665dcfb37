package dev.mainstay.sql.service;

import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import org.jspecify.annotations.Nullable;

/// This node's counters of the use of tables, indexes and functions since it started, for
/// `pg_stat_user_tables` and its relatives.
public interface TableActivity {

    /// A maintenance command. Its time is recorded, along with the counters at that time.
    enum Event {
        ANALYZE,
        VACUUM
    }

    /// @param relation the oid of a table or an index
    long count(int relation, Kind kind);

    /// Returns the sum over all relations, including those that were reset or dropped.
    long total(Kind kind);

    void count(int relation, Kind kind, long more);

    /// Counts a scan of a table or index, for the node and for a transaction.
    ///
    /// @param kind how to count the `rows` that the scan has found
    /// @param micros when the scanning statement began
    void countScan(int relation, RelationCounts transaction, Kind kind, long rows, long micros);

    /// Returns when the last statement that has scanned a table or index began; null if none has.
    @Nullable Long lastScan(int relation);

    /// Records that a plan assumes a table of this many rows.
    void notePlanned(int relation, double rows);

    /// Whether this node's inserts have tripled a table since a plan was made.
    ///
    /// @param nanos when the plan was made, by `System.nanoTime`
    boolean hasGrownSince(int relation, long nanos);

    /// Sets the counters of a table, an index or a function to zero.
    void reset(int relation);

    void resetAll();

    void note(int relation, Event event);

    long times(int relation, Event event);

    /// Returns when the event last happened, in microseconds since 2000-01-01 UTC; null if never.
    @Nullable Long last(int relation, Event event);

    /// Returns the count since the event last happened, or else since the node started.
    long countSince(int relation, Kind kind, Event event);
}
