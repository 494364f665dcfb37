package dev.mainstay.sql.engine.explain;

import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.plan.explain.ActualFigures;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts the statistics of an executed plan step into the figures of EXPLAIN ANALYZE.
final class StepMeasurements {

    static final double MILLI = 1e6;
    private static final int BLOCK = 8192;

    private StepMeasurements() {}

    /// Returns the figures, or null for a step that never ran.
    static @Nullable ActualFigures of(@Nullable StepStatistics actual) {
        if (actual == null || actual.loops == 0) {
            return null;
        }
        return new ActualFigures(
                actual.startupNanos / MILLI / actual.loops,
                actual.totalNanos / MILLI / actual.loops,
                (double) actual.rows / actual.loops,
                actual.loops,
                notes(actual),
                new ActualFigures.Usage(
                        Math.ceilDiv(actual.tempRead, BLOCK),
                        Math.ceilDiv(actual.tempWritten, BLOCK),
                        actual.keysWritten,
                        actual.bytesWritten));
    }

    private static Map<String, String> notes(StepStatistics actual) {
        var notes = new LinkedHashMap<String, String>();
        if (actual.sortMethod != null) {
            var place = actual.isOnDisk ? "Disk" : "Memory";
            notes.put(
                    "Sort Method",
                    actual.sortMethod + "  " + place + ": " + actual.kilobytes + "kB");
        }
        if (actual.gather != null) {
            notes.put("Workers Launched", Integer.toString(actual.workers));
        }
        if (actual.gather != null && !actual.gather.nodes().isEmpty()) {
            notes.put("Ranges from Other Nodes", Integer.toString(actual.remoteRanges));
        }
        if (actual.serialRanges > 0) {
            notes.put("Ranges Read Serially", Integer.toString(actual.serialRanges));
        }
        if (actual.entriesCompared > 0) {
            notes.put("Entries Compared", perLoop(actual.entriesCompared, actual));
        }
        if (actual.removedByRecheck > 0) {
            notes.put("Rows Removed by Index Recheck", perLoop(actual.removedByRecheck, actual));
        }
        if (actual.removedByJoinFilter > 0) {
            notes.put("Rows Removed by Join Filter", perLoop(actual.removedByJoinFilter, actual));
        }
        if (actual.removedByFilter > 0) {
            notes.put("Rows Removed by Filter", perLoop(actual.removedByFilter, actual));
        }
        if (actual.removedByConflictFilter > 0) {
            notes.put(
                    "Rows Removed by Conflict Filter",
                    perLoop(actual.removedByConflictFilter, actual));
        }
        if (actual.hasConflictClause) {
            notes.put("Tuples Inserted", Long.toString(actual.offered - actual.conflicts));
            notes.put("Conflicting Tuples", Long.toString(actual.conflicts));
        } else if (actual.offered > 0) {
            notes.put("Tuples", merged(actual));
        }
        return notes;
    }

    /// Returns the counts of a MERGE that are not zero, as `inserted=2 skipped=1`.
    private static String merged(StepStatistics actual) {
        long skipped = actual.offered - actual.inserted - actual.updated - actual.deleted;
        return (named("inserted", actual.inserted)
                        + named("updated", actual.updated)
                        + named("deleted", actual.deleted)
                        + named("skipped", skipped))
                .strip();
    }

    private static String named(String name, long count) {
        return count > 0 ? " " + name + "=" + count : "";
    }

    private static String perLoop(long rows, StepStatistics actual) {
        return Long.toString((long) Math.rint((double) rows / actual.loops));
    }
}
