package dev.mainstay.sql.plan.explain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fields of EXPLAIN as nested maps and lists, which [DocumentFormats] writes as JSON, YAML or
/// XML.
final class ExplainDocument {

    private static final Pattern SORT = Pattern.compile("(.+)  (Disk|Memory): (\\d+)kB");

    private final ExplainOptions options;
    private final ActualFigures.@Nullable Source measured;

    ExplainDocument(ExplainOptions options, ActualFigures.@Nullable Source measured) {
        this.options = options;
        this.measured = measured;
    }

    /// A value that is written without quotes.
    record Raw(String text) {}

    Map<String, Object> build(ExplainNode root, Explain.Summary summary) {
        var top = new LinkedHashMap<String, Object>();
        top.put("Plan", fields(root, false));
        if (options.hasSettings()) {
            top.put("Settings", summary.settings());
        }
        if (options.isVerbose() && summary.queryId() != 0) {
            top.put("Query Identifier", count(summary.queryId()));
        }
        if (options.hasBuffers()) {
            top.put("Planning", buffers(ActualFigures.Usage.NONE));
        }
        if (options.hasSummary()) {
            top.put("Planning Time", number(summary.planning(), 3));
        }
        if (measured != null) {
            top.put("Triggers", summary.triggers().stream().map(this::trigger).toList());
            if (summary.serialization() != null) {
                top.put("Serialization", serialization(summary.serialization()));
            }
            if (options.hasSummary()) {
                top.put("Execution Time", number(summary.execution(), 3));
            }
        }
        return top;
    }

    private Map<String, Object> serialization(Explain.Serialization sent) {
        var fields = new LinkedHashMap<String, Object>();
        if (options.hasTiming()) {
            fields.put("Time", number(sent.millis(), 3));
        }
        fields.put("Output Volume", count(sent.kilobytes()));
        fields.put("Format", sent.format());
        return fields;
    }

    private Map<String, Object> trigger(Explain.TriggerTime trigger) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put(
                "Trigger Name", trigger.isConstraint() ? "RI_ConstraintTrigger" : trigger.name());
        if (trigger.isConstraint()) {
            fields.put("Constraint Name", trigger.name());
        }
        fields.put("Relation", trigger.table());
        if (options.hasTiming()) {
            fields.put("Time", number(trigger.millis(), 3));
        }
        fields.put("Calls", count(trigger.calls()));
        return fields;
    }

    private static Map<String, Object> buffers(ActualFigures.Usage usage) {
        var fields = new LinkedHashMap<String, Object>();
        // The store has no pool of buffers.
        for (var pool : List.of("Shared", "Local")) {
            List.of("Hit", "Read", "Dirtied", "Written")
                    .forEach(use -> fields.put(pool + " " + use + " Blocks", count(0)));
        }
        fields.put("Temp Read Blocks", count(usage.tempRead()));
        fields.put("Temp Written Blocks", count(usage.tempWritten()));
        return fields;
    }

    private void usage(Map<String, Object> fields, @Nullable ActualFigures run) {
        var usage = run == null ? ActualFigures.Usage.NONE : run.usage();
        if (options.hasBuffers()) {
            fields.putAll(buffers(usage));
        }
        if (options.hasWal()) {
            fields.put("WAL Records", count(usage.records()));
            fields.put("WAL FPI", count(0));
            fields.put("WAL Bytes", count(usage.bytes()));
        }
    }

    /// Adds a line of EXPLAIN ANALYZE's text, with its numbers as numbers.
    private static void note(Map<String, Object> fields, String label, String text) {
        var sort = SORT.matcher(text);
        if (sort.matches()) {
            fields.put(label, sort.group(1));
            fields.put("Sort Space Used", new Raw(sort.group(3)));
            fields.put("Sort Space Type", sort.group(2));
        } else if (label.equals("Tuples")) {
            for (var action : List.of("Inserted", "Updated", "Deleted", "Skipped")) {
                var count = Pattern.compile("(?i)" + action + "=(\\d+)").matcher(text);
                fields.put("Tuples " + action, new Raw(count.find() ? count.group(1) : "0"));
            }
        } else {
            fields.put(label, text.matches("\\d+") ? new Raw(text) : text);
        }
    }

    private static Raw count(long value) {
        return new Raw(Long.toString(value));
    }

    private static Raw number(double value, int digits) {
        return new Raw(String.format(Locale.ROOT, "%." + digits + "f", value));
    }

    private Map<String, Object> fields(ExplainNode node, boolean isChild) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("Node Type", node.kind.getOrDefault("Node Type", node.title));
        if (isChild) {
            fields.put("Parent Relationship", node.relationship);
        }
        if (node.label != null) {
            fields.put("Subplan Name", node.label);
        }
        fields.put("Parallel Aware", new Raw(Boolean.toString(node.isParallel)));
        fields.put("Async Capable", new Raw("false"));
        node.kind.forEach(fields::putIfAbsent);
        if (options.hasCosts()) {
            var cost = node.plan.cost();
            fields.put("Startup Cost", number(cost.startup(), 2));
            fields.put("Total Cost", number(cost.total(), 2));
            fields.put("Plan Rows", number(cost.rows(), 0));
            fields.put("Plan Width", new Raw(Integer.toString(cost.width())));
        }
        if (measured != null) {
            run(fields, measured.of(node.plan));
        }
        node.fields(measured, true)
                .forEach((label, value) -> {
                    if (node.details.containsKey(label)) {
                        fields.put(
                                label.replace("\0", " "),
                                value instanceof Integer number ? count(number) : value);
                    } else {
                        note(fields, label, value.toString());
                    }
                });
        usage(fields, measured == null ? null : measured.of(node.plan));
        if (!node.children.isEmpty()) {
            var children = new ArrayList<Object>();
            node.children.forEach(child -> children.add(fields(child, true)));
            fields.put("Plans", children);
        }
        return fields;
    }

    private void run(Map<String, Object> fields, @Nullable ActualFigures run) {
        var seen =
                run == null
                        ? new ActualFigures(0, 0, 0, 0, Map.of(), ActualFigures.Usage.NONE)
                        : run;
        if (options.hasTiming()) {
            fields.put("Actual Startup Time", number(seen.startup(), 3));
            fields.put("Actual Total Time", number(seen.total(), 3));
        }
        fields.put("Actual Rows", number(seen.rows(), 0));
        fields.put("Actual Loops", new Raw(Long.toString(seen.loops())));
    }
}
