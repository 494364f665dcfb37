package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.AExprKind;
import dev.mainstay.sql.ast.Expression.BoolTestType;
import dev.mainstay.sql.ast.Expression.BooleanTest;
import dev.mainstay.sql.ast.Expression.ExprList;
import dev.mainstay.sql.ast.Expression.NullTest;
import dev.mainstay.sql.ast.Expression.SubLink;
import dev.mainstay.sql.ast.Expression.SubLinkType;
import dev.mainstay.sql.ast.Expression.XmlExpr;
import dev.mainstay.sql.ast.ExpressionLocations;
import java.util.ArrayList;
import java.util.List;

/// Parses keyword operators such as IS, IN, BETWEEN and LIKE, and `operator ANY (…)`.
final class PredicateParser {

    private PredicateParser() {}

    /// Returns true if the operator at token `from` ends with an operand. A second operator of the
    /// same precedence would then be ambiguous.
    static boolean isOpen(Tokens t, int from) {
        return switch (t.kind(from)) {
            case IS -> t.kind(from + 1) == DISTINCT || t.kind(from + 2) == DISTINCT;
            case ISNULL, NOTNULL, IN -> false;
            case NOT -> t.kind(from + 1) != IN && !isQuantifier(t.kind(from + 2));
            default -> !isQuantifier(t.kind(from + 1));
        };
    }

    static boolean isQuantifier(Token token) {
        return token == ANY || token == ALL || token == SOME;
    }

    /// Parses `left IS …`, ISNULL or NOTNULL. A restricted expression allows only IS DISTINCT FROM
    /// and IS DOCUMENT.
    static Expression is(Tokens t, Expression left, boolean isRestricted) {
        var location = t.location();
        var word = t.peek();
        t.skip();
        if (word != IS) {
            return new NullTest(left, word == NOTNULL, location);
        }
        var isNot = t.accept(NOT);
        if (t.accept(DISTINCT)) {
            t.expect(FROM);
            var right = ExpressionParser.right(t, ExpressionParser.IS_LEVEL, isRestricted);
            var kind = isNot ? AExprKind.NOT_DISTINCT : AExprKind.DISTINCT;
            return new AExpr(kind, List.of("="), left, right, location);
        }
        if (t.accept(DOCUMENT)) {
            var test = new XmlExpr(location);
            return isNot ? ExpressionParser.not(test, location) : test;
        }
        if (isRestricted) {
            throw t.syntaxError();
        }
        return isValue(t, left, isNot, location);
    }

    private static Expression isValue(Tokens t, Expression left, boolean isNot, int location) {
        var type =
                switch (t.peek()) {
                    case TRUE -> isNot ? BoolTestType.IS_NOT_TRUE : BoolTestType.IS_TRUE;
                    case FALSE -> isNot ? BoolTestType.IS_NOT_FALSE : BoolTestType.IS_FALSE;
                    case UNKNOWN -> isNot ? BoolTestType.IS_NOT_UNKNOWN : BoolTestType.IS_UNKNOWN;
                    default -> null;
                };
        if (type != null) {
            t.skip();
            return new BooleanTest(left, type, location);
        }
        if (t.accept(NULL)) {
            return new NullTest(left, isNot, location);
        }
        if (JsonClauseParser.acceptWord(t, "json")) {
            var test = SqlJsonParser.predicate(t, left);
            return isNot ? ExpressionParser.not(test, test.location()) : test;
        }
        var args = new ArrayList<Expression>();
        args.add(left);
        if (FunctionCallParser.isNormalForm(t.peek())) {
            args.add(OperandParser.string(t.value(), t.location()));
            t.skip();
        }
        t.expect(NORMALIZED);
        var test = FunctionCallParser.special("is_normalized", args, location);
        return isNot ? ExpressionParser.not(test, location) : test;
    }

    /// `left [NOT] BETWEEN | IN | LIKE | ILIKE | SIMILAR TO …`
    static Expression read(Tokens t, Expression left) {
        var location = t.location();
        var isNot = t.accept(NOT);
        var word = t.peek();
        t.skip();
        return switch (word) {
            case BETWEEN -> between(t, left, isNot, location);
            case IN -> in(t, left, isNot, location);
            case LIKE, ILIKE -> {
                var name = List.of((isNot ? "!~~" : "~~") + (word == ILIKE ? "*" : ""));
                if (isQuantifier(t.peek())) {
                    yield quantified(t, left, name, location);
                }
                var kind = word == ILIKE ? AExprKind.ILIKE : AExprKind.LIKE;
                var pattern = ExpressionParser.right(t, ExpressionParser.LIKE_LEVEL, false);
                if (t.accept(ESCAPE)) {
                    var escape = ExpressionParser.right(t, ExpressionParser.LIKE_LEVEL, false);
                    pattern =
                            FunctionCallParser.system(
                                    "like_escape", List.of(pattern, escape), location);
                }
                yield new AExpr(kind, name, left, pattern, location);
            }
            default -> {
                t.expect(TO);
                var args = new ArrayList<Expression>();
                args.add(ExpressionParser.right(t, ExpressionParser.LIKE_LEVEL, false));
                if (t.accept(ESCAPE)) {
                    args.add(ExpressionParser.right(t, ExpressionParser.LIKE_LEVEL, false));
                }
                var pattern = FunctionCallParser.system("similar_to_escape", args, location);
                var name = List.of(isNot ? "!~" : "~");
                yield new AExpr(AExprKind.SIMILAR, name, left, pattern, location);
            }
        };
    }

    private static Expression between(Tokens t, Expression left, boolean isNot, int location) {
        var isSymmetric = t.accept(SYMMETRIC);
        if (!isSymmetric) {
            t.accept(ASYMMETRIC);
        }
        var low = ExpressionParser.restricted(t);
        t.expect(AND);
        var high = ExpressionParser.right(t, ExpressionParser.LIKE_LEVEL, false);
        var kind =
                isSymmetric
                        ? isNot ? AExprKind.NOT_BETWEEN_SYM : AExprKind.BETWEEN_SYM
                        : isNot ? AExprKind.NOT_BETWEEN : AExprKind.BETWEEN;
        var name = (isNot ? "NOT BETWEEN" : "BETWEEN") + (isSymmetric ? " SYMMETRIC" : "");
        var bounds = new ExprList(List.of(low, high), ExpressionLocations.start(low));
        return new AExpr(kind, List.of(name), left, bounds, location);
    }

    private static Expression in(Tokens t, Expression left, boolean isNot, int location) {
        var from = t.location();
        var list = OperandParser.parentheses(t);
        if (list.select() != null) {
            var link = new SubLink(SubLinkType.ANY, left, List.of(), list.select(), location);
            return isNot ? ExpressionParser.not(link, location) : link;
        }
        var name = List.of(isNot ? "<>" : "=");
        return new AExpr(AExprKind.IN, name, left, new ExprList(list.items(), from), location);
    }

    /// `left name ANY | SOME | ALL (…)`
    static Expression quantified(Tokens t, Expression left, List<String> name, int location) {
        var isAll = t.is(ALL);
        t.skip();
        var list = OperandParser.parentheses(t, false);
        if (list.select() != null) {
            var type = isAll ? SubLinkType.ALL : SubLinkType.ANY;
            return new SubLink(type, left, name, list.select(), location);
        }
        var kind = isAll ? AExprKind.OP_ALL : AExprKind.OP_ANY;
        return new AExpr(kind, name, left, list.items().getFirst(), location);
    }
}
