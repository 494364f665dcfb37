package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.plan.tree.Gather;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Formats the output of EXPLAIN. PostgreSQL's counterpart is `explain.c`.
public final class Explain {

    private Explain() {}

    /// What is shown below the plan. Times are in milliseconds.
    ///
    /// @param settings the parameters of the planner that do not have their built-in values
    /// @param queryId 0 if none is shown
    public record Summary(
            Map<String, String> settings,
            long queryId,
            double planning,
            List<TriggerTime> triggers,
            @Nullable Serialization serialization,
            double execution) {
        public static final Summary NONE = new Summary(Map.of(), 0, 0, List.of(), null, 0);
    }

    /// What it took to convert the result rows for the client.
    public record Serialization(double millis, long kilobytes, String format) {}

    /// @param isConstraint whether `name` is that of a foreign key
    public record TriggerTime(
            String name, String table, boolean isConstraint, double millis, long calls) {}

    /// Returns a plan as `auto_explain` logs it: below a heading, and not as an element of a list.
    /// The other parameters are those of [#lines].
    public static String logged(
            Map<String, String> heading,
            Plan.Statement statement,
            CatalogView catalog,
            ExplainOptions options,
            ActualFigures.@Nullable Source measured,
            Function<Plan, @Nullable Gather> gathers,
            Summary summary) {
        if (options.format() == ExplainOptions.Format.TEXT) {
            var text = new StringJoiner("\n");
            heading.forEach((name, value) -> text.add(name + ": " + value));
            lines(statement, catalog, options, measured, gathers, summary).forEach(text::add);
            return text.toString();
        }
        var root = new ExplainNodeBuilder(statement, catalog, options.isVerbose(), null).build();
        root.markParallel(gathers, List.of());
        var document = new LinkedHashMap<String, Object>(heading);
        document.putAll(new ExplainDocument(options, measured).build(root, summary));
        return DocumentFormats.writeAlone(document, options.format());
    }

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
        var root = new ExplainNodeBuilder(statement, catalog, options.isVerbose(), null).build();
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
