package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.explain.ExplainDocument.Raw;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes an [ExplainDocument] as JSON, YAML or XML, with PostgreSQL's line breaks and indentation.
final class DocumentFormats {

    private DocumentFormats() {}

    static String write(Map<String, Object> document, ExplainOptions.Format format) {
        return switch (format) {
            case JSON -> json(List.of(document), "");
            case YAML -> yaml(List.of(document), "").substring(1);
            case XML ->
                    "<explain xmlns=\"http://www.postgresql.org/2009/explain\">\n"
                            + xml("Query", document, "  ")
                            + "</explain>";
            case TEXT -> throw new AssertionError();
        };
    }

    /// Writes a document without the list around it.
    static String writeAlone(Map<String, Object> document, ExplainOptions.Format format) {
        return switch (format) {
            case JSON -> json(document, "");
            case YAML -> yaml(document, "").substring(1);
            case XML ->
                    xml("explain", document, "")
                            .replaceFirst(
                                    ">", " xmlns=\"http://www.postgresql.org/2009/explain\">");
            case TEXT -> throw new AssertionError();
        };
    }

    private static String json(Object value, String indent) {
        var inner = indent + "  ";
        return switch (value) {
            case Map<?, ?> map ->
                    block(
                            "{",
                            map.entrySet().stream()
                                    .map(field ->
                                            scalar(field.getKey())
                                                    + ": "
                                                    + json(field.getValue(), inner)),
                            indent,
                            "}");
            case List<?> list when list.isEmpty() || list.getFirst() instanceof Map<?, ?> ->
                    block("[", list.stream().map(item -> json(item, inner)), indent, "]");
            case List<?> list ->
                    list.stream()
                            .map(DocumentFormats::scalar)
                            .collect(Collectors.joining(", ", "[", "]"));
            default -> scalar(value);
        };
    }

    private static String block(String open, Stream<String> items, String indent, String close) {
        return items.map(item -> "\n" + indent + "  " + item)
                .collect(Collectors.joining(",", open, "\n" + indent + close));
    }

    /// Returns a scalar, or else lines that each begin with a line break.
    private static String yaml(Object value, String indent) {
        var inner = indent + "  ";
        var text = new StringBuilder();
        switch (value) {
            case Map<?, ?> map ->
                    map.forEach((key, field) ->
                            text.append("\n" + indent + key + ": ").append(yaml(field, inner)));
            case List<?> list ->
                    list.forEach(item ->
                            text.append("\n" + indent + "- ")
                                    .append(yaml(item, inner).stripLeading()));
            default -> text.append(scalar(value));
        }
        return text.toString();
    }

    private static String xml(String label, Object value, String indent) {
        var tag = label.replaceAll("[^\\w.-]", "-");
        var inner = indent + "  ";
        var text = new StringBuilder(indent + "<" + tag + ">");
        switch (value) {
            case Map<?, ?> map -> {
                text.append('\n');
                map.forEach((key, field) -> text.append(xml(key.toString(), field, inner)));
                text.append(indent);
            }
            case List<?> list -> {
                text.append('\n');
                // The items of Plans are each a Plan.
                list.forEach(item ->
                        text.append(
                                xml(
                                        item instanceof Map<?, ?>
                                                ? tag.substring(0, tag.length() - 1)
                                                : "Item",
                                        item,
                                        inner)));
                text.append(indent);
            }
            case Raw raw -> text.append(raw.text());
            default ->
                    text.append(
                            value.toString()
                                    .replace("&", "&amp;")
                                    .replace("<", "&lt;")
                                    .replace(">", "&gt;")
                                    .replace("\r", "&#x0d;"));
        }
        return text.append("</" + tag + ">\n").toString();
    }

    private static String scalar(Object value) {
        if (value instanceof Raw raw) {
            return raw.text();
        }
        var text = new StringBuilder("\"");
        var plain = value.toString();
        for (int i = 0; i < plain.length(); i++) {
            char c = plain.charAt(i);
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
