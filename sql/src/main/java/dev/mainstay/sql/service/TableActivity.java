package dev.mainstay.sql.service;

import dev.mainstay.sql.txn.RelationCounts.Kind;
import org.jspecify.annotations.Nullable;

/// This node's counters of table and index use since it started, for `pg_stat_user_tables` and its
/// relatives.
public interface TableActivity {

    /// A maintenance command. Its time is recorded, along with the counters at that time.
    enum Event {
        ANALYZE,
        VACUUM
    }

    /// @param relation the oid of a table or an index
    long count(int relation, Kind kind);

    /// Returns the sum over all relations.
    long total(Kind kind);

    void count(int relation, Kind kind, long more);

    /// Records that a plan assumes a table of this many rows.
    void notePlanned(int relation, double rows);

    /// Whether this node's inserts have tripled a table since a plan was made.
    ///
    /// @param nanos when the plan was made, by `System.nanoTime`
    boolean hasGrownSince(int relation, long nanos);

    /// Sets the counters of a table or an index to zero.
    void reset(int relation);

    void note(int relation, Event event);

    long times(int relation, Event event);

    /// Returns when the event last happened, in microseconds since 2000-01-01 UTC; null if never.
    @Nullable Long last(int relation, Event event);

    /// Returns the count since the event last happened, or else since the node started.
    long countSince(int relation, Kind kind, Event event);
}
