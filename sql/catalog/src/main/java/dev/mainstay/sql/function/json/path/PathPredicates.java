package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.regex.Regex;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.json.path.JsonPath.*;
import dev.mainstay.sql.type.json.path.RegexFlags;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the predicates of a path to true, false, or null for unknown. An error about the data
/// makes a predicate unknown.
final class PathPredicates {

    /// Tests one pair of items.
    private interface Test {
        @Nullable Boolean test(PathItem left, PathItem right);
    }

    private static final PathItem NOTHING = PathItem.of(Json.Null.VALUE);

    private final PathExecution run;

    PathPredicates(PathExecution run) {
        this.run = run;
    }

    static boolean isArithmetic(Operator operator) {
        return switch (operator) {
            case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO -> true;
            default -> false;
        };
    }

    @Nullable Boolean test(Node node, PathItem item) {
        return switch (node) {
            case Binary binary -> binary(binary, item);
            case Not not -> {
                var answer = test(not.argument(), item);
                yield answer == null ? null : (Boolean) !answer;
            }
            case IsUnknown unknown -> test(unknown.argument(), item) == null;
            case Exists exists -> exists(exists.argument(), item);
            case LikeRegex like -> {
                var finder =
                        Regex.finder(
                                like.pattern(),
                                RegexFlags.toOptions(like.flags()),
                                run.call.isDefaultAscii());
                yield any(
                        like.argument(),
                        item,
                        null,
                        (left, _) ->
                                left instanceof PathItem.Value(Json.Text(var text))
                                        ? (Boolean) finder.test(text)
                                        : null);
            }
            default -> throw new AssertionError("no predicate: " + node);
        };
    }

    private @Nullable Boolean binary(Binary binary, PathItem item) {
        var operator = binary.operator();
        return switch (operator) {
            case AND -> {
                var left = test(binary.left(), item);
                if (Boolean.FALSE.equals(left)) {
                    yield false;
                }
                var right = test(binary.right(), item);
                yield Boolean.TRUE.equals(right) ? left : right;
            }
            case OR -> {
                var left = test(binary.left(), item);
                if (Boolean.TRUE.equals(left)) {
                    yield true;
                }
                var right = test(binary.right(), item);
                yield Boolean.FALSE.equals(right) ? left : right;
            }
            case STARTS_WITH ->
                    any(binary.left(), item, binary.right(), PathPredicates::startsWith);
            default ->
                    any(
                            binary.left(),
                            item,
                            binary.right(),
                            (left, right) -> compare(operator, left, right));
        };
    }

    /// Returns true for errors about the data, which can be suppressed. Others, such as a missing
    /// variable, are always raised.
    static boolean isSoft(SqlException e) {
        return switch (e.state()) {
            case UNDEFINED_OBJECT,
                    QUERY_CANCELED,
                    FEATURE_NOT_SUPPORTED,
                    STATEMENT_TOO_COMPLEX,
                    INVALID_REGULAR_EXPRESSION ->
                    false;
            default -> true;
        };
    }

    private @Nullable Boolean exists(Node argument, PathItem item) {
        try {
            return run.exists(argument, item);
        } catch (SqlException e) {
            if (isSoft(e)) {
                return null;
            }
            throw e;
        }
    }

    /// Returns true if any pair of items passes the test. In strict mode, one unknown pair makes
    /// the result unknown.
    private @Nullable Boolean any(Node left, PathItem item, @Nullable Node right, Test test) {
        List<PathItem> lefts;
        List<PathItem> rights;
        try {
            lefts = run.collect(left, item, true);
            rights = right == null ? List.of(NOTHING) : run.collect(right, item, true);
        } catch (SqlException e) {
            if (isSoft(e)) {
                return null;
            }
            throw e;
        }
        boolean isFound = false;
        boolean isUnknown = false;
        for (var a : lefts) {
            for (var b : rights) {
                Interrupts.check();
                var answer = test.test(a, b);
                if (answer == null) {
                    if (!run.isLax) {
                        return null;
                    }
                    isUnknown = true;
                } else if (answer) {
                    if (run.isLax) {
                        return true;
                    }
                    isFound = true;
                }
            }
        }
        return isFound ? (Boolean) true : isUnknown ? null : (Boolean) false;
    }

    private static @Nullable Boolean startsWith(PathItem item, PathItem initial) {
        boolean areTexts =
                item instanceof PathItem.Value(Json.Text _)
                        && initial instanceof PathItem.Value(Json.Text _);
        return areTexts ? (Boolean) text(item).startsWith(text(initial)) : null;
    }

    private static String text(PathItem item) {
        return item instanceof PathItem.Value(Json.Text(var text)) ? text : "";
    }

    private @Nullable Boolean compare(Operator operator, PathItem a, PathItem b) {
        if (a instanceof PathItem.DateTime x && b instanceof PathItem.DateTime y) {
            var order = DateTimeOrder.compare(x, y, run);
            return order == null ? null : (Boolean) holds(operator, order);
        }
        boolean isNullLeft = a.equals(NOTHING);
        boolean isNullRight = b.equals(NOTHING);
        if (isNullLeft != isNullRight) {
            return operator == Operator.NOT_EQUAL;
        }
        if (!(a instanceof PathItem.Value(var left) && b instanceof PathItem.Value(var right))) {
            return null;
        }
        return switch (left) {
            case Json.Null _ -> holds(operator, 0);
            case Json.Bool(var x) when right instanceof Json.Bool(var y) ->
                    holds(operator, Boolean.compare(x, y));
            case Json.Numeral(var x) when right instanceof Json.Numeral(var y) ->
                    holds(operator, x.compareTo(y));
            case Json.Text(var x) when right instanceof Json.Text(var y) ->
                    holds(operator, Texts.compare(x, y));
            default -> null;
        };
    }

    private static boolean holds(Operator operator, int order) {
        return switch (operator) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case GREATER -> order > 0;
            case LESS_OR_EQUAL -> order <= 0;
            default -> order >= 0;
        };
    }
}
