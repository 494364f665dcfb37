package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Formats the output of EXPLAIN. PostgreSQL's counterpart is `explain.c`.
public final class Explain {

    private Explain() {}

    /// @param planning,execution in milliseconds, or negative if not measured
    public record Times(double planning, double execution) {

        public static final Times NONE = new Times(-1, -1);
    }

    /// Returns the result rows: one for each line of text, or a single row of JSON.
    ///
    /// @param measured null unless the statement was run
    public static List<String> lines(
            Plan.Statement statement,
            CatalogView catalog,
            ExplainOptions options,
            ActualFigures.@Nullable Source measured,
            Times times) {
        var root = new ExplainNodeBuilder(statement, catalog, options.isVerbose()).build();
        var summary = options.hasSummary() == null ? options.isAnalyze() : options.hasSummary();
        var shown = summary ? times : Times.NONE;
        return options.isJson()
                ? List.of(new JsonLayout(options, measured).write(root, shown))
                : new TextLayout(options, measured).write(root, shown);
    }
}
