package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One step as EXPLAIN shows it. Steps of a plan that PostgreSQL has no node for are parts of the
/// one below them.
final class ExplainNode {

    /// As `Nested Loop Left Join`, in one line; for a scan without what is scanned.
    final String title;

    /// `Node Type` in JSON, and the fields that make up the title.
    final Map<String, Object> kind = new LinkedHashMap<>();

    /// Fields by their labels; strings or lists of strings.
    final LinkedHashMap<String, Object> details = new LinkedHashMap<>();

    final List<ExplainNode> children = new ArrayList<>();

    /// `InitPlan 1 (returns $0)`, or null.
    @Nullable String label;

    String relationship = "Outer";
    String scanned = "";
    Plan plan;
    private final List<Plan> covered = new ArrayList<>();

    ExplainNode(String title, Plan plan) {
        this.title = title;
        this.plan = plan;
    }

    /// Makes a step above a part of this one, which shows its cost and time from now on.
    void cover(Plan above) {
        covered.add(plan);
        plan = above;
    }

    /// What was noted of all its parts while they ran.
    Map<String, String> notes(ActualFigures.Source measured) {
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

    ExplainNode kind(String label, Object value) {
        kind.put(label, value);
        return this;
    }

    ExplainNode detail(String label, Object value) {
        details.put(label, value);
        return this;
    }
}
