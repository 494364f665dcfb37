package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Constant.FloatValue;
import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.AExprKind;
import dev.mainstay.sql.ast.Expression.BoolExpr;
import dev.mainstay.sql.ast.Expression.BoolExprType;
import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.Expression.SetToDefault;
import dev.mainstay.sql.ast.Expression.TypeCast;
import java.util.ArrayList;
import java.util.List;

/// Parses operators by their precedence: the grammar's `a_expr` and `b_expr`.
///
/// The method is precedence climbing: an operand consumes all following operators that bind tighter
/// than `floor`. Chains of operators are loops, so only nesting uses the stack.
final class ExpressionParser {

    /// The precedence levels, loosest first. [Token#infix] returns one of them.
    static final int OR_LEVEL = 1;

    static final int AND_LEVEL = 2;
    static final int NOT_LEVEL = 3;
    static final int IS_LEVEL = 4;
    static final int COMPARISON_LEVEL = 5;
    static final int LIKE_LEVEL = 6;
    static final int OPERATOR_LEVEL = 7;
    static final int ADDITION_LEVEL = 8;
    static final int PRODUCT_LEVEL = 9;
    static final int POWER_LEVEL = 10;
    static final int ZONE_LEVEL = 11;
    static final int COLLATE_LEVEL = 12;
    static final int SIGN_LEVEL = 13;
    static final int CAST_LEVEL = 14;

    private ExpressionParser() {}

    /// Parses any expression: `a_expr`.
    static Expression any(Tokens t) {
        return climb(t, 0, false);
    }

    /// Parses a `b_expr`: an expression in a position where AND, IN and similar keywords end it.
    static Expression restricted(Tokens t) {
        return climb(t, 0, true);
    }

    /// Parses a comma-separated list of expressions.
    static List<Expression> list(Tokens t) {
        var first = any(t);
        if (!t.is(COMMA)) {
            return List.of(first);
        }
        var list = new ArrayList<Expression>();
        list.add(first);
        while (t.accept(COMMA)) {
            list.add(any(t));
        }
        return list;
    }

    private static Expression climb(Tokens t, int floor, boolean isRestricted) {
        t.enter();
        var expression = follow(t, operand(t, isRestricted), floor, isRestricted);
        t.leave();
        return expression;
    }

    /// Parses the rest of an expression whose first operand is already parsed.
    static Expression follow(Tokens t, Expression first) {
        return follow(t, first, 0, false);
    }

    private static Expression follow(Tokens t, Expression first, int floor, boolean isRestricted) {
        var left = first;
        var refused = 0;
        while (true) {
            var level = level(t, isRestricted);
            if (level <= floor) {
                return left;
            }
            if (level == refused) {
                throw t.syntaxError();
            }
            var from = t.index();
            left = infix(t, left, level, isRestricted);
            // Comparisons do not chain, unless the first ends with a keyword or a parenthesis, like
            // IS NULL.
            refused =
                    level >= IS_LEVEL && level <= LIKE_LEVEL && PredicateParser.isOpen(t, from)
                            ? level
                            : 0;
        }
    }

    /// Returns the precedence of the current token as an infix operator, or 0.
    private static int level(Tokens t, boolean isRestricted) {
        var token = t.peek();
        var level = token.infix();
        if (level == 0) {
            return token == NOT && !isRestricted && isMatch(t.peek(1)) ? LIKE_LEVEL : 0;
        }
        if (isRestricted) {
            return switch (token) {
                case OR, AND, ISNULL, NOTNULL, BETWEEN, IN, LIKE, ILIKE, SIMILAR, AT, COLLATE -> 0;
                default -> level;
            };
        }
        return token.word().length() > 1 && isLabel(t) ? 0 : level;
    }

    private static boolean isMatch(Token token) {
        return token == BETWEEN
                || token == IN
                || token == LIKE
                || token == ILIKE
                || token == SIMILAR;
    }

    /// Returns true if the current keyword is a column alias and not an operator, as in `SELECT 1
    /// is, 2 at`.
    private static boolean isLabel(Tokens t) {
        return switch (t.peek()) {
            case AT -> t.peek(1) != TIME && t.peek(1) != Token.LOCAL;
            case OPERATOR -> t.peek(1) != LPAREN;
            case OR, AND, IS, LIKE, ILIKE, IN, BETWEEN, COLLATE ->
                    SelectParser.isTargetEnd(t.peek(1)) && t.isInTarget();
            case SIMILAR -> t.peek(1) != TO;
            default -> false;
        };
    }

    private static Expression operand(Tokens t, boolean isRestricted) {
        var location = t.location();
        switch (t.peek()) {
            case MINUS -> {
                t.skip();
                return negate(climb(t, SIGN_LEVEL, isRestricted), location);
            }
            case PLUS -> {
                t.skip();
                var right = climb(t, SIGN_LEVEL, isRestricted);
                return new AExpr(AExprKind.OP, List.of("+"), null, right, location);
            }
            case OP -> {
                var name = List.of(t.take());
                var right = climb(t, OPERATOR_LEVEL, isRestricted);
                return new AExpr(AExprKind.OP, name, null, right, location);
            }
            case OPERATOR -> {
                if (t.peek(1) == LPAREN) {
                    var name = NameParser.boundOperator(t);
                    var right = climb(t, OPERATOR_LEVEL, isRestricted);
                    return new AExpr(AExprKind.OP, name, null, right, location);
                }
            }
            case NOT -> {
                if (!isRestricted) {
                    t.skip();
                    return not(climb(t, NOT_LEVEL, false), location);
                }
            }
            case DEFAULT -> {
                if (!isRestricted) {
                    t.skip();
                    return new SetToDefault(location);
                }
            }
            case UNIQUE -> {
                if (!isRestricted && t.peek(1) == LPAREN) {
                    throw Tokens.unsupported("UNIQUE predicate is not yet implemented", location);
                }
            }
            default -> {}
        }
        return OperandParser.read(t, isRestricted);
    }

    /// Builds `-x`. A numeric literal absorbs the sign.
    static Expression negate(Expression expression, int location) {
        if (expression instanceof AConst(Constant val, _)) {
            if (val instanceof IntegerValue(int i)) {
                return new AConst(new IntegerValue(-i), location);
            }
            if (val instanceof FloatValue(String f)) {
                var negated = f.startsWith("-") ? f.substring(1) : "-" + f;
                return new AConst(new FloatValue(negated), location);
            }
        }
        return new AExpr(AExprKind.OP, List.of("-"), null, expression, location);
    }

    static Expression not(Expression expression, int location) {
        return new BoolExpr(BoolExprType.NOT, List.of(expression), location);
    }

    private static Expression infix(Tokens t, Expression left, int level, boolean isRestricted) {
        var location = t.location();
        return switch (t.peek()) {
            case AND -> chain(t, AND, BoolExprType.AND, left, AND_LEVEL);
            case OR -> chain(t, OR, BoolExprType.OR, left, OR_LEVEL);
            case TYPECAST -> {
                t.skip();
                yield new TypeCast(left, TypeNameParser.read(t), location);
            }
            case COLLATE -> {
                t.skip();
                yield new CollateClause(left, NameParser.any(t), location);
            }
            case AT -> {
                t.skip();
                if (t.accept(Token.LOCAL)) {
                    yield FunctionCallParser.special("timezone", List.of(left), location);
                }
                t.expect(TIME, ZONE);
                var zone = climb(t, ZONE_LEVEL, false);
                yield FunctionCallParser.special("timezone", List.of(zone, left), location);
            }
            case IS, ISNULL, NOTNULL -> PredicateParser.is(t, left, isRestricted);
            case NOT, BETWEEN, IN, LIKE, ILIKE, SIMILAR -> PredicateParser.read(t, left);
            default -> operator(t, left, level, isRestricted);
        };
    }

    private static Expression chain(
            Tokens t, Token word, BoolExprType kind, Expression left, int level) {
        var location = t.location();
        var args = new ArrayList<Expression>();
        if (left instanceof BoolExpr(BoolExprType other, var before, int begin) && other == kind) {
            args.addAll(before);
            location = begin;
        } else {
            args.add(left);
        }
        do {
            t.skip();
            args.add(climb(t, level, false));
        } while (t.is(word) && level(t, false) > 0);
        return new BoolExpr(kind, args, location);
    }

    private static Expression operator(Tokens t, Expression left, int level, boolean isRestricted) {
        var location = t.location();
        var name = t.is(OPERATOR) ? NameParser.boundOperator(t) : List.of(t.take());
        if (!isRestricted && PredicateParser.isQuantifier(t.peek())) {
            return PredicateParser.quantified(t, left, name, location);
        }
        var right = climb(t, level, isRestricted);
        return new AExpr(AExprKind.OP, name, left, right, location);
    }

    /// Parses the right operand of an operator of this precedence.
    static Expression right(Tokens t, int level, boolean isRestricted) {
        return climb(t, level, isRestricted);
    }

    /// Parses an expression in parentheses that belong to a clause, as in `CHECK (…)`.
    static Expression inParentheses(Tokens t) {
        t.expect(LPAREN);
        var value = any(t);
        t.expect(RPAREN);
        return value;
    }
}
