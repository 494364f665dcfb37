package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.List;
import java.util.Map;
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
            double execution) {
        public static final Summary NONE = new Summary(Map.of(), 0, List.of(), 0);
    }

    public record TriggerTime(String name, String table, double millis, long calls) {}

    /// Returns the result rows: one for each line of text, or a single row in another format.
    ///
    /// @param measured null unless the statement was run
    public static List<String> lines(
            Plan.Statement statement,
            CatalogView catalog,
            ExplainOptions options,
            ActualFigures.@Nullable Source measured,
            Summary summary) {
        var root = new ExplainNodeBuilder(statement, catalog, options.isVerbose()).build();
        if (options.format() == ExplainOptions.Format.TEXT) {
            return new TextLayout(options, measured).write(root, summary);
        }
        return List.of(
                DocumentFormats.write(
                        new ExplainDocument(options, measured).build(root, summary),
                        options.format()));
    }
}
