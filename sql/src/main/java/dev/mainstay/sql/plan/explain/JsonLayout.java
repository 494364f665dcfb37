package dev.mainstay.sql.plan.explain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// EXPLAIN (FORMAT JSON): an array with one object, laid out as PostgreSQL does.
final class JsonLayout {

    private final ExplainOptions options;
    private final ActualFigures.@Nullable Source measured;

    JsonLayout(ExplainOptions options, ActualFigures.@Nullable Source measured) {
        this.options = options;
        this.measured = measured;
    }

    /// A value that is written without quotes.
    private record Raw(String text) {}

    String write(ExplainNode root, Explain.Times times) {
        var top = new LinkedHashMap<String, Object>();
        top.put("Plan", fields(root, false));
        if (times.planning() >= 0) {
            top.put("Planning Time", number(times.planning(), 3));
        }
        if (times.execution() >= 0) {
            top.put("Triggers", List.of());
            top.put("Execution Time", number(times.execution(), 3));
        }
        return "[\n  " + object(top, 1) + "\n]";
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
        fields.put("Parallel Aware", new Raw("false"));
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
            fields.putAll(node.notes(measured));
        }
        node.details.forEach((label, value) -> fields.put(label.replace("\0", " "), value));
        if (!node.children.isEmpty()) {
            var children = new ArrayList<Object>();
            node.children.forEach(child -> children.add(fields(child, true)));
            fields.put("Plans", children);
        }
        return fields;
    }

    private void run(Map<String, Object> fields, @Nullable ActualFigures run) {
        var seen = run == null ? new ActualFigures(0, 0, 0, 0, Map.of()) : run;
        if (options.hasTiming()) {
            fields.put("Actual Startup Time", number(seen.startup(), 3));
            fields.put("Actual Total Time", number(seen.total(), 3));
        }
        fields.put("Actual Rows", number(seen.rows(), 0));
        fields.put("Actual Loops", new Raw(Long.toString(seen.loops())));
    }

    private static String object(Map<?, ?> fields, int depth) {
        var inner = "  ".repeat(depth + 1);
        return fields.entrySet().stream()
                .map(f ->
                        inner + text(f.getKey().toString()) + ": " + value(f.getValue(), depth + 1))
                .collect(Collectors.joining(",\n", "{\n", "\n" + "  ".repeat(depth) + "}"));
    }

    private static String value(Object value, int depth) {
        return switch (value) {
            case Raw raw -> raw.text();
            case Map<?, ?> map -> object(map, depth);
            case List<?> list when list.isEmpty() -> "[\n" + "  ".repeat(depth) + "]";
            case List<?> list when list.getFirst() instanceof Map<?, ?> ->
                    list.stream()
                            .map(e -> "  ".repeat(depth + 1) + value(e, depth + 1))
                            .collect(
                                    Collectors.joining(
                                            ",\n", "[\n", "\n" + "  ".repeat(depth) + "]"));
            case List<?> list ->
                    list.stream()
                            .map(e -> text(e.toString()))
                            .collect(Collectors.joining(", ", "[", "]"));
            default -> text(value.toString());
        };
    }

    private static String text(String value) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default ->
                        text.append(c < ' ' ? String.format(Locale.ROOT, "\\u%04x", (int) c) : c);
            }
        }
        return text.append('"').toString();
    }
}
