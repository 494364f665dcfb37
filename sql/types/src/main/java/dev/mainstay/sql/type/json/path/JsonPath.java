package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.type.Json;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A jsonpath. A path from storage is parsed only when it runs, so that a path of any depth can be
/// read, compared and dumped. Thread-safe.
public final class JsonPath {

    /// @param isLax true in lax mode, which unwraps arrays and ignores structural errors
    record Tree(boolean isLax, Node root, boolean hasKeyValue) {}

    /// At least one of the two forms is known. Races are harmless: every thread would compute the
    /// same immutable value.
    private @Nullable Tree tree;

    private @Nullable String text;

    JsonPath(Tree tree) {
        this.tree = tree;
    }

    /// @param text what [PathWriter] has written
    JsonPath(String text) {
        this.text = text;
    }

    public boolean isLax() {
        return tree().isLax();
    }

    public Node root() {
        return tree().root();
    }

    /// Returns whether the path calls `keyvalue()` anywhere.
    public boolean hasKeyValue() {
        return tree().hasKeyValue();
    }

    private Tree tree() {
        var known = tree;
        if (known == null) {
            known = PathParser.parseStored(Objects.requireNonNull(text));
            tree = known;
        }
        return known;
    }

    String text() {
        var known = text;
        if (known == null) {
            known = PathWriter.write(this);
            text = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JsonPath path && text().equals(path.text());
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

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

    /// A method that converts to an SQL type, such as `.decimal(5, 2)`.
    public record Conversion(Target target, List<Integer> arguments) implements Step {

        public enum Target {
            BIGINT(0),
            BOOLEAN(0),
            DATE(0),
            DECIMAL(2),
            INTEGER(0),
            NUMBER(0),
            STRING(0),
            TIME(1),
            TIME_TZ(1),
            TIMESTAMP(1),
            TIMESTAMP_TZ(1);

            final int maxArguments;

            Target(int maxArguments) {
                this.maxArguments = maxArguments;
            }
        }

        public String name() {
            return target.name().toLowerCase(Locale.ROOT);
        }
    }

    /// `.datetime("template")`.
    public record DateTime(@Nullable String template) implements Step {}
}
