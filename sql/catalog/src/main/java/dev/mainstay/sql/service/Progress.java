package dev.mainstay.sql.service;

import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// How far a session's long command has come, for the `pg_stat_progress_*` views. The session's
/// thread writes it, and any thread reads it.
public final class Progress {

    public enum Counter {
        TUPLES_TOTAL,
        TUPLES_DONE,
        TUPLES_EXCLUDED,
        BYTES,

        /// The lines that COPY FROM has received before it stores its first row.
        LINES_AHEAD
    }

    /// A command that reports its progress.
    ///
    /// @param name the views' column `command`, such as `COPY FROM`
    /// @param table 0 for the COPY of a query
    /// @param index 0 if there is none yet
    public record Task(String name, int table, int index, String phase) {}

    private final AtomicLongArray counts = new AtomicLongArray(Counter.values().length);

    /// Volatile: written by the session's thread.
    private volatile @Nullable Task task;

    /// Begins a command, or its next phase. All counters start at 0.
    public void begin(Task next) {
        for (int i = 0; i < counts.length(); i++) {
            counts.set(i, 0);
        }
        task = next;
    }

    public void end() {
        task = null;
    }

    public @Nullable Task task() {
        return task;
    }

    @SuppressWarnings("EnumOrdinal") // the index of an array
    public void add(Counter counter, long more) {
        counts.lazySet(counter.ordinal(), counts.getPlain(counter.ordinal()) + more);
    }

    @SuppressWarnings("EnumOrdinal") // the index of an array
    public long count(Counter counter) {
        return counts.get(counter.ordinal());
    }
}
