package dev.mainstay.sql.service;

import org.jspecify.annotations.Nullable;

/// What this node has done with tables and indexes since it started.
public interface TableActivity {

    /// Scans of a table as a whole, or of an index; the rows that scans of a table have READ, and
    /// those of an index FETCHED; rows that were written.
    enum Kind {
        SCANS,
        READ,
        FETCHED,
        INSERTED,
        UPDATED,
        DELETED
    }

    /// Maintenance, of which the time and the counts at that time are remembered.
    enum Event {
        ANALYZE,
        VACUUM
    }

    /// @param relation of a table or an index
    long count(int relation, Kind kind);

    /// Of all relations together.
    long total(Kind kind);

    void count(int relation, Kind kind, long more);

    void note(int relation, Event event);

    long times(int relation, Event event);

    /// In microseconds since 2000-01-01 UTC; null if never.
    @Nullable Long last(int relation, Event event);

    /// The count since the event happened last, or else since the node started.
    long countSince(int relation, Kind kind, Event event);
}
