package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.plan.tree.Gather;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Formats the output of EXPLAIN. PostgreSQL's counterpart is `explain.c`.
public final class Explain {

    private Explain() {}

    /// What is shown below the plan. Times are in milliseconds.
    ///
    /// @param settings the parameters of the planner that do not have their built-in values
    public record Summary(
            Map<String, String> settings,
            double planning,
            List<TriggerTime> triggers,
            @Nullable Serialization serialization,
            double execution) {
        public static final Summary NONE = new Summary(Map.of(), 0, List.of(), null, 0);
    }

    /// What it took to convert the result rows for the client.
    public record Serialization(double millis, long kilobytes, String format) {}

    public record TriggerTime(String name, String table, double millis, long calls) {}

    /// Returns the result rows: one for each line of text, or a single row in another format.
    ///
    /// @param measured null unless the statement was run
    /// @param gathers returns how a step runs in parallel, or null
    public static List<String> lines(
            Plan.Statement statement,
            CatalogView catalog,
            ExplainOptions options,
            ActualFigures.@Nullable Source measured,
            Function<Plan, @Nullable Gather> gathers,
            Summary summary) {
        var root = new ExplainNodeBuilder(statement, catalog, options.isVerbose()).build();
        root.markParallel(gathers, List.of());
        if (options.format() == ExplainOptions.Format.TEXT) {
            return new TextLayout(options, measured).write(root, summary);
        }
        return List.of(
                DocumentFormats.write(
                        new ExplainDocument(options, measured).build(root, summary),
                        options.format()));
    }
}
