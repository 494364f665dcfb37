package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Plan;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What EXPLAIN ANALYZE measured for one step; PostgreSQL's `Instrumentation`. Times are in
/// milliseconds. Times and `rows` are averages per loop.
///
/// @param notes further lines by their labels, such as `Rows Removed by Filter`
public record ActualFigures(
        double startup,
        double total,
        double rows,
        long loops,
        Map<String, String> notes,
        Usage usage) {

    /// What a step and its inputs have read and written in all loops.
    ///
    /// @param tempRead blocks of temporary files; likewise `tempWritten`
    /// @param records the keys that were written or deleted
    /// @param bytes the size of these keys and their values
    public record Usage(long tempRead, long tempWritten, long records, long bytes) {
        static final Usage NONE = new Usage(0, 0, 0, 0);
    }

    /// Supplies the measurements of each step.
    @FunctionalInterface
    public interface Source {

        /// Returns the step's measurements, or null if it never ran.
        @Nullable ActualFigures of(Plan plan);
    }
}
