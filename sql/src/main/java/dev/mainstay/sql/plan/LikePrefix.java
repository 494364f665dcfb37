package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// Extracts the fixed prefix of a pattern, so that an index can be used. PostgreSQL's counterpart
/// is `like_support.c`.
final class LikePrefix {

    private LikePrefix() {}

    static boolean isPattern(Expr condition) {
        return condition instanceof Expr.OperatorCall call
                && call.kind() == OperatorForm.PLAIN
                && call.arguments().size() == 2
                && call.arguments().getLast() instanceof Expr.Const
                && BuiltInOperators.get(call.operator()).name().equals("~~")
                && BuiltInOperators.get(call.operator()).left() == Oids.TEXT;
    }

    /// Returns the fixed prefix of a LIKE pattern, or null if there is none.
    static @Nullable String prefix(Expr.OperatorCall call) {
        if (!(call.arguments().getLast() instanceof Expr.Const known)
                || !(known.value() instanceof String pattern)) {
            return null;
        }
        var prefix = new StringBuilder();
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '%' || c == '_') {
                break;
            }
            if (c == '\\' && ++i < pattern.length()) {
                c = pattern.charAt(i);
            }
            prefix.append(c);
        }
        return prefix.isEmpty() ? null : prefix.toString();
    }

    /// Returns the only text that matches a regular expression of the form `^(orders)$`, as psql
    /// generates for names. Returns null for other patterns and operators.
    static @Nullable String exactMatch(Expr.OperatorCall call) {
        if (!(call.arguments().getLast() instanceof Expr.Const known)
                || !(known.value() instanceof String pattern)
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
    static @Nullable String upperBound(String prefix) {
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

    static Expr text(String value) {
        return new Expr.Const(Oids.TEXT, -1, value, 0);
    }
}
