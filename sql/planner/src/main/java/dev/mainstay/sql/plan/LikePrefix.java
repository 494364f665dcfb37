package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.IndexCondition.PatternSyntax;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Extracts the fixed prefix of a pattern, so that an index can be used. PostgreSQL's counterpart
/// is `like_support.c`.
public final class LikePrefix {
    private static final int STARTS_WITH = 3696;

    /// The operator families of `text` and `char(n)`: the default one and that for patterns.
    private static final Set<Integer> TEXT_FAMILIES = Set.of(1994, 2095);

    static final Set<Integer> PADDED_FAMILIES = Set.of(426, 2097);

    private static final int BYTEA_FAMILY = 428;

    /// A regular expression with one group around everything, as from SIMILAR TO or psql.
    private static final Pattern WRAPPED = Pattern.compile("\\^\\((?:\\?:)?([^()|]*)\\)\\$");

    private LikePrefix() {}

    /// A condition that matches `text` with a pattern.
    record Match(Expr text, IndexCondition.Prefix condition) {
        /// Returns whether an index of this operator family sorts the texts as the match sees them.
        boolean suits(int family) {
            return condition.syntax() == PatternSyntax.BINARY_LIKE
                    ? family == BYTEA_FAMILY
                    : (condition.isPadded() ? PADDED_FAMILIES : TEXT_FAMILIES).contains(family);
        }
    }

    /// The values that begin with a prefix.
    ///
    /// @param length the prefix's characters or bytes
    /// @param end exclusive; null if no value is greater than all that have the prefix
    public record Bounds(int length, Expr.Const begin, Expr.@Nullable Const end) {}

    /// Returns null unless the condition is a match with a pattern that may have a fixed prefix.
    static @Nullable Match of(Expr condition) {
        if (condition instanceof Expr.FunctionCall call && call.function() == STARTS_WITH) {
            return of(PatternSyntax.STARTS_WITH, call.arguments(), false);
        }
        if (!(condition instanceof Expr.OperatorCall call)
                || call.kind() != OperatorForm.PLAIN
                || call.arguments().size() != 2) {
            return null;
        }
        var operator = BuiltInOperators.get(call.operator());
        // Under a nondeterministic collation, a match need not begin with the prefix's characters.
        if (!operator.isCore() || !CollatedOperators.isDeterministic(call.operator())) {
            return null;
        }
        if (operator.name().equals("~~") && operator.right() == Oids.BYTEA) {
            return of(PatternSyntax.BINARY_LIKE, call.arguments(), false);
        }
        var syntax =
                switch (operator.name()) {
                    case "~~" -> PatternSyntax.LIKE;
                    case "~~*" -> PatternSyntax.ILIKE;
                    case "~" -> PatternSyntax.REGEX;
                    case "~*" -> PatternSyntax.CASELESS_REGEX;
                    case "^@" -> PatternSyntax.STARTS_WITH;
                    default -> null;
                };
        return syntax == null || operator.right() != Oids.TEXT
                ? null
                : of(syntax, call.arguments(), operator.left() == Oids.BPCHAR);
    }

    private static @Nullable Match of(
            PatternSyntax syntax, List<Expr> arguments, boolean isPadded) {
        var condition = new IndexCondition.Prefix(syntax, arguments.getLast(), isPadded);
        return arguments.getLast() instanceof Expr.Const known
                        && known.value() != null
                        && bounds(condition, known.value()).length() == 0
                ? null
                : new Match(arguments.getFirst(), condition);
    }

    /// Returns the range in which the key of every matching value lies.
    public static Bounds bounds(IndexCondition.Prefix condition, Object pattern) {
        if (pattern instanceof Bytes bytes) {
            var prefix = prefix(condition, new String(bytes.bytes(), StandardCharsets.ISO_8859_1));
            return binaryBounds(prefix.getBytes(StandardCharsets.ISO_8859_1));
        }
        var prefix = prefix(condition, (String) pattern);
        var end = upperBound(prefix);
        return new Bounds(prefix.length(), text(prefix), end == null ? null : text(end));
    }

    private static Bounds binaryBounds(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xFF) {
                var end = Arrays.copyOf(prefix, last + 1);
                end[last]++;
                return new Bounds(prefix.length, binary(prefix), binary(end));
            }
        }
        return new Bounds(prefix.length, binary(prefix), null);
    }

    /// Returns a text that the key of every matching value begins with. It may be empty.
    private static String prefix(IndexCondition.Prefix condition, String pattern) {
        var prefix =
                switch (condition.syntax()) {
                    case LIKE, BINARY_LIKE -> ofLike(pattern);
                    case ILIKE -> caseless(ofLike(pattern));
                    case REGEX -> ofRegex(pattern);
                    case CASELESS_REGEX -> caseless(ofRegex(pattern));
                    case STARTS_WITH -> pattern;
                };
        int end = prefix.length();
        // Neither the prefix nor its upper bound may end with a blank, which a key would drop.
        while (condition.isPadded() && end > 0 && prefix.charAt(end - 1) <= ' ') {
            end--;
        }
        return prefix.substring(0, end);
    }

    private static String ofLike(String pattern) {
        var prefix = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '%' || c == '_' || (c == '\\' && ++i == pattern.length())) {
                break;
            }
            prefix.append(pattern.charAt(i));
        }
        return prefix.toString();
    }

    /// Cuts a prefix before its first character that may have another case.
    private static String caseless(String prefix) {
        int end = 0;
        while (end < prefix.length() && isAsciiNonLetter(prefix.charAt(end))) {
            end++;
        }
        return prefix.substring(0, end);
    }

    private static boolean isAsciiNonLetter(char c) {
        return c < 0x80 && !Character.isLetter(c);
    }

    private static String ofRegex(String written) {
        var wrapped = WRAPPED.matcher(written);
        var pattern = wrapped.matches() ? "^" + wrapped.group(1) : written;
        if (!pattern.startsWith("^") || mayHaveBranches(pattern)) {
            return "";
        }
        var prefix = new StringBuilder();
        for (int i = 1; i < pattern.length(); ) {
            int c = pattern.codePointAt(i);
            if (c == '\\'
                    && i + 1 < pattern.length()
                    && isAsciiNonLetter(pattern.charAt(i + 1))
                    && !Character.isDigit(pattern.charAt(i + 1))) {
                c = pattern.charAt(++i);
            } else if ("\\.[](){}*+?^$|".indexOf(c) >= 0) {
                break;
            }
            i += Character.charCount(c);
            // A quantifier makes the character optional, also from behind a comment.
            if ((i < pattern.length() && "*?{".indexOf(pattern.charAt(i)) >= 0)
                    || pattern.startsWith("(?#", i)) {
                break;
            }
            prefix.appendCodePoint(c);
        }
        return prefix.toString();
    }

    /// Returns false if no `|` can stand outside all parentheses.
    private static boolean mayHaveBranches(String pattern) {
        if (pattern.contains("[") || pattern.contains("\\") || pattern.contains("(?#")) {
            return pattern.contains("|");
        }
        int depth = 0;
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && depth <= 0) {
                return true;
            }
        }
        return false;
    }

    /// Returns the only text that matches a regular expression of the form `^(orders)$`, as psql
    /// generates for names. Returns null for other patterns and operators.
    static @Nullable String exactMatch(Expr.OperatorCall call) {
        if (!(call.arguments().getLast() instanceof Expr.Const known)
                || !(known.value() instanceof String pattern)
                || !BuiltInOperators.get(call.operator()).isCore()
                || !BuiltInOperators.get(call.operator()).name().equals("~")
                || !pattern.startsWith("^(")
                || !pattern.endsWith(")$")) {
            return null;
        }
        var name = pattern.substring(2, pattern.length() - 2);
        return !name.isEmpty() && name.chars().allMatch(LikePrefix::isPlain) ? name : null;
    }

    private static boolean isPlain(int c) {
        return Character.isLetterOrDigit(c) || c == '_';
    }

    /// Returns the smallest text, by code points, that is greater than all texts with this prefix,
    /// or null if there is none.
    private static @Nullable String upperBound(String prefix) {
        for (int end = prefix.length(); end > 0; ) {
            int last = prefix.codePointBefore(end);
            int start = end - Character.charCount(last);
            if (last < Character.MAX_CODE_POINT) {
                int next = last + 1 == Character.MIN_SURROGATE ? 0xE000 : last + 1;
                return prefix.substring(0, start) + Character.toString(next);
            }
            end = start;
        }
        return null;
    }

    static Expr.Const text(String value) {
        return new Expr.Const(Oids.TEXT, -1, value, 0);
    }

    private static Expr.Const binary(byte[] value) {
        return new Expr.Const(Oids.BYTEA, -1, Bytes.wrap(value), 0);
    }
}
