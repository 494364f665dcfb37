package dev.mainstay.sql.plan.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Writes EXPLAIN's text format.
final class TextLayout {

    private final ExplainOptions options;
    private final ActualFigures.@Nullable Source measured;
    private final List<String> lines = new ArrayList<>();

    TextLayout(ExplainOptions options, ActualFigures.@Nullable Source measured) {
        this.options = options;
        this.measured = measured;
    }

    List<String> write(ExplainNode root, Explain.Summary summary) {
        write(root, 0);
        if (options.hasSettings() && !summary.settings().isEmpty()) {
            add(
                    0,
                    "Settings",
                    summary.settings().entrySet().stream()
                            .map(one -> one.getKey() + " = '" + one.getValue() + "'")
                            .toList());
        }
        if (options.isVerbose() && summary.queryId() != 0) {
            add(0, "Query Identifier", summary.queryId());
        }
        if (options.hasSummary()) {
            lines.add(String.format(Locale.ROOT, "Planning Time: %.3f ms", summary.planning()));
        }
        boolean namesTables =
                summary.triggers().stream().map(Explain.TriggerTime::table).distinct().count() > 1;
        for (var trigger : summary.triggers()) {
            var time =
                    options.hasTiming()
                            ? String.format(Locale.ROOT, "time=%.3f ", trigger.millis())
                            : "";
            add(
                    0,
                    (trigger.isConstraint() ? "Trigger for constraint " : "Trigger ")
                            + trigger.name()
                            + (namesTables ? " on " + trigger.table() : ""),
                    time + "calls=" + trigger.calls());
        }
        var sent = summary.serialization();
        if (sent != null) {
            var time =
                    options.hasTiming()
                            ? String.format(Locale.ROOT, "time=%.3f ms  ", sent.millis())
                            : "";
            add(
                    0,
                    "Serialization",
                    time + "output=" + sent.kilobytes() + "kB  format=" + sent.format());
        }
        if (options.hasSummary() && measured != null) {
            lines.add(String.format(Locale.ROOT, "Execution Time: %.3f ms", summary.execution()));
        }
        return lines;
    }

    /// Adds the counts that are not zero.
    private void usage(int indent, ActualFigures.Usage usage) {
        if (options.hasBuffers() && usage.tempRead() + usage.tempWritten() > 0) {
            add(
                    indent,
                    "Buffers",
                    "temp"
                            + (usage.tempRead() > 0 ? " read=" + usage.tempRead() : "")
                            + (usage.tempWritten() > 0 ? " written=" + usage.tempWritten() : ""));
        }
        if (options.hasWal() && usage.records() > 0) {
            add(indent, "WAL", "records=" + usage.records() + " bytes=" + usage.bytes());
        }
    }

    private void write(ExplainNode node, int depth) {
        int indent = depth;
        if (node.label != null) {
            lines.add("  ".repeat(indent) + node.label);
            indent++;
        }
        var line = new StringBuilder("  ".repeat(indent));
        if (indent > 0) {
            line.append("->  ");
            indent += 2;
        }
        line.append(node.isParallel ? "Parallel " : "").append(node.title).append(node.scanned);
        var run = measured == null ? null : measured.of(node.plan);
        if (options.hasCosts()) {
            var cost = node.plan.cost();
            line.append(
                    String.format(
                            Locale.ROOT,
                            "  (cost=%.2f..%.2f rows=%.0f width=%d)",
                            cost.startup(),
                            cost.total(),
                            cost.rows(),
                            cost.width()));
        }
        if (run != null) {
            line.append(run(run));
        } else if (measured != null) {
            line.append(" (never executed)");
        }
        lines.add(line.toString());
        indent++;
        for (var detail : node.fields(run == null ? null : measured, false).entrySet()) {
            add(indent, detail.getKey().replace("\0", ""), detail.getValue());
        }
        if (run != null) {
            usage(indent, run.usage());
        }
        for (var child : node.children) {
            write(child, indent);
        }
    }

    private String run(ActualFigures run) {
        return options.hasTiming()
                ? String.format(
                        Locale.ROOT,
                        " (actual time=%.3f..%.3f rows=%.0f loops=%d)",
                        run.startup(),
                        run.total(),
                        run.rows(),
                        run.loops())
                : String.format(
                        Locale.ROOT, " (actual rows=%.0f loops=%d)", run.rows(), run.loops());
    }

    private void add(int indent, String label, Object value) {
        var text =
                value instanceof List<?> list
                        ? String.join(", ", list.stream().map(Object::toString).toList())
                        : value.toString();
        lines.add("  ".repeat(indent) + label + ": " + text);
    }
}
