package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Gather;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One node of EXPLAIN's output. A step for which PostgreSQL has no node is shown as part of the
/// node below it.
final class ExplainNode {

    /// The label of each condition whose rejected rows are counted, and the label of that count.
    private static final Map<String, String> COUNTS =
            Map.of(
                    "Filter", "Rows Removed by Filter",
                    "Join Filter", "Rows Removed by Join Filter",
                    "Conflict Filter", "Rows Removed by Conflict Filter",
                    "Index Cond", "Rows Removed by Index Recheck");

    /// The node's heading, such as `Nested Loop Left Join`; for a scan without the table.
    final String title;

    /// `Node Type` and the other JSON fields that make up the title.
    final Map<String, Object> kind = new LinkedHashMap<>();

    /// Fields by their labels; strings, integers or lists of strings.
    final LinkedHashMap<String, Object> details = new LinkedHashMap<>();

    final List<ExplainNode> children = new ArrayList<>();

    /// `InitPlan 1 (returns $0)`, or null.
    @Nullable String label;

    String relationship = "Outer";
    String scanned = "";
    boolean isParallel;
    Plan plan;
    private final List<Plan> covered = new ArrayList<>();

    ExplainNode(String title, Plan plan) {
        this.title = title;
        this.plan = plan;
    }

    /// Absorbs the step above, whose cost and time this node shows from now on.
    void cover(Plan above) {
        covered.add(plan);
        plan = above;
    }

    /// Marks the parallel steps in this tree, and the scans that they divide.
    @SuppressWarnings("ReferenceEquality") // a self-join has equal scans
    void markParallel(Function<Plan, @Nullable Gather> gathers, List<Plan> divided) {
        var own = covered.isEmpty() ? plan : covered.getFirst();
        // A Hash node has the plan of its input.
        var gather = title.equals("Hash") ? null : gathers.apply(own);
        if (gather != null) {
            detail("Workers Planned", gather.workers());
            if (!gather.nodes().isEmpty()) {
                detail("Other Nodes Planned", gather.nodes().size());
            }
        }
        isParallel = divided.stream().anyMatch(scan -> scan == own);
        children.forEach(child ->
                child.markParallel(
                        gathers, gather == null ? divided : gather.fragment().divided()));
    }

    /// Returns the notes of EXPLAIN ANALYZE for all steps that this node covers.
    private Map<String, String> notes(ActualFigures.Source measured) {
        var notes = new LinkedHashMap<String, String>();
        for (var part : covered) {
            var run = measured.of(part);
            if (run != null) {
                notes.putAll(run.notes());
            }
        }
        var run = measured.of(plan);
        if (run != null) {
            notes.putAll(run.notes());
        }
        return notes;
    }

    /// Returns the details, each filter followed by the number of rows that it has removed, and
    /// then the other notes of EXPLAIN ANALYZE.
    ///
    /// @param showsZero whether a filter that has removed no row has a count too
    Map<String, Object> fields(ActualFigures.@Nullable Source measured, boolean showsZero) {
        // A Hash node has the plan of its input, whose node shows the notes.
        if (measured == null || title.equals("Hash")) {
            return details;
        }
        var notes = notes(measured);
        var fields = new LinkedHashMap<String, Object>();
        details.forEach((label, value) -> {
            fields.put(label, value);
            var removed = COUNTS.get(label);
            if (removed != null && (showsZero || notes.containsKey(removed))) {
                fields.put(removed, notes.getOrDefault(removed, "0"));
            }
        });
        notes.forEach(fields::putIfAbsent);
        return fields;
    }

    ExplainNode kind(String label, Object value) {
        kind.put(label, value);
        return this;
    }

    ExplainNode detail(String label, Object value) {
        details.put(label, value);
        return this;
    }
}
