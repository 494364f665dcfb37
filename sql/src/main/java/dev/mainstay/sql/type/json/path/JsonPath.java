package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.type.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed jsonpath.
///
/// @param isLax true in lax mode, which unwraps arrays and ignores structural errors
public record JsonPath(boolean isLax, Node root) {

    /// An expression that yields items, or a predicate.
    public sealed interface Node {}

    /// A string, number, boolean or null.
    public record Literal(Json value) implements Node {}

    /// `$name`.
    public record Variable(String name) implements Node {}

    public enum Place implements Node {
        /// `$`.
        ROOT,
        /// `@`, inside a filter.
        CURRENT,
        /// `last`, inside a subscript.
        LAST
    }

    /// An expression followed by accessors.
    public record Chain(Node head, List<Step> steps) implements Node {}

    public enum Operator {
        OR("||", 0),
        AND("&&", 1),
        EQUAL("==", 2),
        NOT_EQUAL("!=", 2),
        LESS("<", 2),
        GREATER(">", 2),
        LESS_OR_EQUAL("<=", 2),
        GREATER_OR_EQUAL(">=", 2),
        STARTS_WITH("starts with", 2),
        ADD("+", 3),
        SUBTRACT("-", 3),
        MULTIPLY("*", 4),
        DIVIDE("/", 4),
        MODULO("%", 4);

        private final String text;
        final int priority;

        Operator(String text, int priority) {
            this.text = text;
            this.priority = priority;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    public record Binary(Operator operator, Node left, Node right) implements Node {}

    /// `+` or `-` before an expression.
    public record Sign(boolean isMinus, Node argument) implements Node {}

    public record Not(Node argument) implements Node {}

    public record IsUnknown(Node argument) implements Node {}

    public record Exists(Node argument) implements Node {}

    /// The `like_regex` predicate.
    ///
    /// @param flags XQuery's flag letters
    public record LikeRegex(Node argument, String pattern, String flags) implements Node {}

    /// An accessor, filter or method, which maps an item to other items.
    public sealed interface Step {}

    public record Key(String name) implements Step {}

    public enum Every implements Step {
        /// `.*`.
        KEY,
        /// `[*]`.
        ELEMENT
    }

    /// `[1, 2 to last]`.
    public record Elements(List<Range> ranges) implements Step {}

    public record Range(Node from, @Nullable Node to) {}

    /// `.**{first to last}`; [#LAST_LEVEL] is the deepest one.
    public record Levels(int first, int last) implements Step {}

    public static final int LAST_LEVEL = -1;

    public record Filter(Node predicate) implements Step {}

    public enum Method implements Step {
        TYPE,
        SIZE,
        ABS,
        FLOOR,
        CEILING,
        DOUBLE,
        KEYVALUE
    }

    /// `.datetime("template")`.
    public record DateTime(@Nullable String template) implements Step {}
}
