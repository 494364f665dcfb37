package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.json.JsonWriter;
import dev.mainstay.sql.type.json.path.JsonPath.*;
import dev.mainstay.sql.type.json.path.JsonPath.Conversion;
import java.util.Locale;

/// Writes a jsonpath as PostgreSQL does, with quoted keys and with parentheses around operator
/// expressions.
final class PathWriter {

    private static final int HIGHEST = 6;
    private static final int SIGN = 5;

    private final StringBuilder out = new StringBuilder();

    private PathWriter() {}

    static String write(JsonPath path) {
        var writer = new PathWriter();
        writer.out.append(path.isLax() ? "" : "strict ");
        writer.node(path.root(), true);
        return writer.out.toString();
    }

    private static int priority(Node node) {
        return switch (node) {
            case Binary binary -> binary.operator().priority;
            case Sign _ -> SIGN;
            default -> HIGHEST;
        };
    }

    private void node(Node node, boolean hasBrackets) {
        switch (node) {
            case Literal literal -> JsonWriter.write(out, literal.value());
            case Variable variable -> JsonWriter.quote(out.append('$'), variable.name());
            case Place place ->
                    out.append(
                            switch (place) {
                                case ROOT -> "$";
                                case CURRENT -> "@";
                                case LAST -> "last";
                            });
            case Chain chain -> {
                boolean isNumber = chain.head() instanceof Literal(Json.Numeral _);
                out.append(isNumber ? "(" : "");
                node(chain.head(), true);
                out.append(isNumber ? ")" : "");
                chain.steps().forEach(this::step);
            }
            case Not not -> bracketed("!(", not.argument(), ")");
            case IsUnknown test -> bracketed("(", test.argument(), ") is unknown");
            case Exists exists -> bracketed("exists (", exists.argument(), ")");
            case Binary _, Sign _, LikeRegex _ -> {
                out.append(hasBrackets ? "(" : "");
                operation(node);
                out.append(hasBrackets ? ")" : "");
            }
        }
    }

    private void bracketed(String before, Node argument, String after) {
        out.append(before);
        node(argument, false);
        out.append(after);
    }

    private void operation(Node node) {
        int priority = priority(node);
        switch (node) {
            case Binary binary -> {
                node(binary.left(), priority(binary.left()) <= priority);
                out.append(' ').append(binary.operator()).append(' ');
                node(binary.right(), priority(binary.right()) <= priority);
            }
            case Sign sign -> {
                out.append(sign.isMinus() ? '-' : '+');
                node(sign.argument(), priority(sign.argument()) <= priority);
            }
            case LikeRegex like -> {
                node(like.argument(), priority(like.argument()) <= priority);
                JsonWriter.quote(out.append(" like_regex "), like.pattern());
                if (!like.flags().isEmpty()) {
                    out.append(" flag \"").append(like.flags()).append('"');
                }
            }
            default -> throw new AssertionError("no operation: " + node);
        }
    }

    private void step(Step step) {
        switch (step) {
            case Key key -> JsonWriter.quote(out.append('.'), key.name());
            case Every every -> out.append(every == Every.KEY ? ".*" : "[*]");
            case Elements elements -> {
                char separator = '[';
                for (var range : elements.ranges()) {
                    node(range.from(), false, separator);
                    var to = range.to();
                    if (to != null) {
                        out.append(" to ");
                        node(to, false);
                    }
                    separator = ',';
                }
                out.append(']');
            }
            case Levels levels -> levels(levels);
            case Filter filter -> bracketed("?(", filter.predicate(), ")");
            case Method method ->
                    out.append('.').append(method.name().toLowerCase(Locale.ROOT)).append("()");
            case Conversion method -> {
                var arguments = method.arguments().stream().map(String::valueOf).toList();
                out.append('.')
                        .append(method.name())
                        .append('(')
                        .append(String.join(",", arguments))
                        .append(')');
            }
            case DateTime dateTime -> {
                out.append(".datetime(");
                var template = dateTime.template();
                if (template != null) {
                    JsonWriter.quote(out, template);
                }
                out.append(')');
            }
        }
    }

    private void node(Node node, boolean hasBrackets, char separator) {
        out.append(separator);
        node(node, hasBrackets);
    }

    private void levels(Levels levels) {
        out.append(".**");
        int first = levels.first();
        int last = levels.last();
        if (first == 0 && last == JsonPath.LAST_LEVEL) {
            return;
        }
        out.append('{').append(level(first));
        if (last != first) {
            out.append(" to ").append(level(last));
        }
        out.append('}');
    }

    private static String level(int level) {
        return level == JsonPath.LAST_LEVEL ? "last" : Integer.toString(level);
    }
}
