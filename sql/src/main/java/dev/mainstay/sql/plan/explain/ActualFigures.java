package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Plan;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a step really did. Times are in milliseconds, like `rows` those of one loop on average.
///
/// @param notes further lines by their labels, as `Rows Removed by Filter`
public record ActualFigures(
        double startup, double total, double rows, long loops, Map<String, String> notes) {

    /// Where measurements come from.
    @FunctionalInterface
    public interface Source {

        /// Null for a step that never ran.
        @Nullable ActualFigures of(Plan plan);
    }
}
