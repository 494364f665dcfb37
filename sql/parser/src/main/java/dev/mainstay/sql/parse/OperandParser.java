package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.BitStringValue;
import dev.mainstay.sql.ast.Constant.BooleanValue;
import dev.mainstay.sql.ast.Constant.FloatValue;
import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.Constant.NullValue;
import dev.mainstay.sql.ast.Constant.StringValue;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AArrayExpr;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AIndirection;
import dev.mainstay.sql.ast.Expression.CaseExpr;
import dev.mainstay.sql.ast.Expression.CaseWhen;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.GroupingFunc;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.Expression.ParamRef;
import dev.mainstay.sql.ast.Expression.RowExpr;
import dev.mainstay.sql.ast.Expression.SubLink;
import dev.mainstay.sql.ast.Expression.SubLinkType;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses operands, the grammar's `c_expr`: literals, names, calls, CASE, ARRAY and parentheses.
final class OperandParser {

    /// The content of parentheses: a SELECT, or else a list of expressions.
    record Parentheses(@Nullable SelectStmt select, List<Expression> items) {}

    private OperandParser() {}

    static Expression read(Tokens t, boolean isRestricted) {
        var location = t.location();
        return switch (t.peek()) {
            case IDENT -> {
                var json = SqlJsonParser.call(t, true);
                yield json != null ? json : named(t);
            }
            case ICONST -> integer(Integer.parseInt(t.take()), location);
            case FCONST -> new AConst(new FloatValue(t.take()), location);
            case SCONST -> string(t.take(), location);
            case BCONST, XCONST -> new AConst(new BitStringValue(t.take()), location);
            case PARAM -> indirection(t, new ParamRef(parameter(t.take()), location));
            case TRUE, FALSE -> new AConst(new BooleanValue(t.take().equals("true")), location);
            case NULL -> {
                t.skip();
                yield new AConst(new NullValue(), location);
            }
            case LPAREN -> unwrap(t, parentheses(t), location, isRestricted);
            case CASE -> caseOf(t);
            case ARRAY -> array(t);
            default -> word(t, isRestricted);
        };
    }

    private static int parameter(String digits) {
        return digits.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(digits);
    }

    static AConst string(String value, int location) {
        return new AConst(new StringValue(value), location);
    }

    static AConst integer(int value, int location) {
        return new AConst(new IntegerValue(value), location);
    }

    /// Parses an operand that begins with a keyword, which may still be a name.
    private static Expression word(Tokens t, boolean isRestricted) {
        var token = t.peek();
        var location = t.location();
        if (token == ROW && t.peek(1) == LPAREN) {
            t.skip(2);
            var fields = t.is(RPAREN) ? List.<Expression>of() : ExpressionParser.list(t);
            t.expect(RPAREN);
            return overlaps(t, new RowExpr(fields, false, location), isRestricted);
        }
        if (token == EXISTS && t.peek(1) == LPAREN) {
            t.skip();
            var select = SelectParser.inParentheses(t);
            return new SubLink(SubLinkType.EXISTS, null, List.of(), select, location);
        }
        if (token == GROUPING && t.peek(1) == LPAREN) {
            t.skip(2);
            var args = ExpressionParser.list(t);
            t.expect(RPAREN);
            return new GroupingFunc(args, location);
        }
        var literal = TypeNameParser.literal(t);
        if (literal != null) {
            return literal;
        }
        var special = SpecialFormParser.read(t);
        return special != null ? special : named(t);
    }

    /// Parses an operand that begins with a name: `a`, `a.b[1]`, `f(…)` or `type '…'`.
    private static Expression named(Tokens t) {
        var location = t.location();
        var token = t.peek();
        var next = t.peek(1);
        if ((next != DOT && next != LBRACKET) || !token.isColumnName()) {
            if (next == LPAREN || next == SCONST) {
                NameParser.refuseColumn(t);
                var name = NameParser.typeOrFunction(t);
                return next == LPAREN
                        ? FunctionCallParser.call(t, List.of(name), location)
                        : TypeNameParser.literal(t, List.of(name), List.of(), location);
            }
            if (!token.isColumnName()) {
                // This keyword can only name a function, so the error is at the next token.
                NameParser.typeOrFunction(t);
                throw t.syntaxError();
            }
            return new ColumnRef(List.of(t.take()), false, location);
        }
        var fields = new ArrayList<String>();
        fields.add(NameParser.column(t));
        while (t.is(DOT) && t.peek(1) != STAR) {
            t.skip();
            fields.add(NameParser.label(t));
        }
        if (t.is(LPAREN)) {
            return FunctionCallParser.call(t, fields, location);
        }
        if (t.is(SCONST)) {
            return TypeNameParser.literal(t, fields, List.of(), location);
        }
        if (t.is(DOT)) {
            t.skip(2);
            refuseMore(t);
            return new ColumnRef(fields, true, location);
        }
        return indirection(t, new ColumnRef(fields, false, location));
    }

    /// Throws if a field or a subscript follows `.*`.
    private static void refuseMore(Tokens t) {
        if (t.is(DOT) || t.is(LBRACKET)) {
            subscripts(t);
            throw t.error("improper use of \"*\"");
        }
    }

    /// Parses the fields and subscripts after an expression, if any.
    static Expression indirection(Tokens t, Expression expression) {
        return t.is(DOT) || t.is(LBRACKET)
                ? new AIndirection(expression, subscripts(t))
                : expression;
    }

    /// Parses a chain of `.field`, `.*`, `[1]` and `[1:2]`.
    static List<Indirection> subscripts(Tokens t) {
        if (!t.is(DOT) && !t.is(LBRACKET)) {
            return List.of();
        }
        var list = new ArrayList<Indirection>();
        var isEnded = false;
        while (t.is(DOT) || t.is(LBRACKET)) {
            isEnded |= !list.isEmpty() && list.getLast() instanceof Indirection.Star;
            if (t.accept(DOT)) {
                list.add(
                        t.accept(STAR)
                                ? new Indirection.Star()
                                : new Indirection.Field(NameParser.label(t)));
            } else {
                t.skip();
                list.add(subscript(t));
                t.expect(RBRACKET);
            }
        }
        if (isEnded) {
            throw t.error("improper use of \"*\"");
        }
        return list;
    }

    private static Indirection subscript(Tokens t) {
        var lower = t.is(COLON) ? null : ExpressionParser.any(t);
        if (!t.accept(COLON)) {
            return new Indirection.AIndices(false, null, lower);
        }
        var upper = t.is(RBRACKET) ? null : ExpressionParser.any(t);
        return new Indirection.AIndices(true, lower, upper);
    }

    /// Parses parentheses around a SELECT, or around one or more expressions.
    static Parentheses parentheses(Tokens t) {
        return parentheses(t, true);
    }

    static Parentheses parentheses(Tokens t, boolean isListAllowed) {
        t.expect(LPAREN);
        if (SelectParser.isStart(t.peek())) {
            return close(t, SelectParser.read(t));
        }
        t.enter();
        Expression first;
        if (t.is(LPAREN) && SelectParser.isQueryAfterParentheses(t)) {
            var location = t.location();
            var inner = parentheses(t);
            if (inner.select() != null && (t.is(RPAREN) || SelectParser.isContinued(t.peek()))) {
                t.leave();
                return close(t, SelectParser.follow(t, inner.select()));
            }
            first = ExpressionParser.follow(t, unwrap(t, inner, location, false));
        } else {
            first = ExpressionParser.any(t);
        }
        t.leave();
        if (!isListAllowed || !t.is(COMMA)) {
            t.expect(RPAREN);
            return new Parentheses(null, List.of(first));
        }
        var items = new ArrayList<Expression>();
        items.add(first);
        while (t.accept(COMMA)) {
            items.add(ExpressionParser.any(t));
        }
        t.expect(RPAREN);
        return new Parentheses(null, items);
    }

    private static Parentheses close(Tokens t, SelectStmt select) {
        t.expect(RPAREN);
        return new Parentheses(select, List.of());
    }

    /// Turns the content of parentheses into a subquery, a plain expression or a row.
    private static Expression unwrap(
            Tokens t, Parentheses content, int location, boolean isRestricted) {
        if (content.select() != null) {
            var link = new SubLink(SubLinkType.EXPR, null, List.of(), content.select(), location);
            return indirection(t, link);
        }
        if (content.items().size() == 1) {
            return indirection(t, content.items().getFirst());
        }
        return overlaps(t, new RowExpr(content.items(), true, location), isRestricted);
    }

    /// Parses `OVERLAPS row` after a row. Returns `left` if OVERLAPS does not follow.
    private static Expression overlaps(Tokens t, RowExpr left, boolean isRestricted) {
        if (isRestricted || !t.is(OVERLAPS)) {
            return left;
        }
        var location = t.location();
        t.skip();
        if (!t.is(LPAREN) && !t.is(ROW, LPAREN)) {
            throw t.syntaxError();
        }
        if (!(read(t, true) instanceof RowExpr right)) {
            throw t.syntaxError();
        }
        checkPeriod(left, "left");
        checkPeriod(right, "right");
        var args = new ArrayList<>(left.args());
        args.addAll(right.args());
        return FunctionCallParser.special("overlaps", args, location);
    }

    private static void checkPeriod(RowExpr row, String side) {
        if (row.args().size() != 2) {
            throw Tokens.error(
                    "wrong number of parameters on " + side + " side of OVERLAPS expression",
                    row.location());
        }
    }

    private static Expression caseOf(Tokens t) {
        var location = t.location();
        t.skip();
        var operand = t.is(WHEN) ? null : ExpressionParser.any(t);
        var whens = new ArrayList<CaseWhen>();
        do {
            var from = t.location();
            t.expect(WHEN);
            var condition = ExpressionParser.any(t);
            t.expect(THEN);
            whens.add(new CaseWhen(condition, ExpressionParser.any(t), from));
        } while (t.is(WHEN));
        var otherwise = t.accept(ELSE) ? ExpressionParser.any(t) : null;
        t.expect(END);
        return new CaseExpr(operand, whens, otherwise, location);
    }

    private static Expression array(Tokens t) {
        var location = t.location();
        t.skip();
        if (t.is(LPAREN)) {
            var select = SelectParser.inParentheses(t);
            return new SubLink(SubLinkType.ARRAY, null, List.of(), select, location);
        }
        return elements(t, location);
    }

    private static Expression elements(Tokens t, int location) {
        t.expect(LBRACKET);
        t.enter();
        var elements = new ArrayList<Expression>();
        if (!t.is(RBRACKET)) {
            var isNested = t.is(LBRACKET);
            do {
                elements.add(isNested ? elements(t, t.location()) : ExpressionParser.any(t));
            } while (t.accept(COMMA));
        }
        t.leave();
        t.expect(RBRACKET);
        return new AArrayExpr(elements, location);
    }
}
