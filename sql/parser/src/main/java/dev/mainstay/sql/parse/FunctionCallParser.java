package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.NamedArgExpr;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.WindowDef;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Parses function calls, with WITHIN GROUP, FILTER and OVER.
final class FunctionCallParser {

    private static final Pattern BINDING =
            Pattern.compile("/\\*(oid \\d{1,10}|overload \\([\\w,]*\\))\\*/");

    private FunctionCallParser() {}

    /// Builds a call of a `pg_catalog` function, for syntax that the parser rewrites to one.
    static FuncCall system(String name, List<Expression> args, int location) {
        return new FuncCall(List.of("pg_catalog", name), args, location);
    }

    /// Builds a call that was written in SQL's special syntax.
    static FuncCall special(String name, List<Expression> args, int location) {
        return new FuncCall(
                List.of("pg_catalog", name),
                args,
                List.of(),
                null,
                null,
                false,
                false,
                false,
                false,
                true,
                "",
                location);
    }

    static boolean isNormalForm(Token token) {
        return token == NFC || token == NFD || token == NFKC || token == NFKD;
    }

    /// Parses a call of `name`, starting at the parenthesis; or a typed literal such as `name(1)
    /// '…'`.
    static Expression call(Tokens t, List<String> name, int location) {
        return rest(t, application(t, name, location));
    }

    /// Parses what may follow the arguments of a call.
    static Expression rest(Tokens t, FuncCall call) {
        if (t.is(SCONST)) {
            return literal(t, call);
        }
        return t.is(WITHIN) || t.is(FILTER) || t.is(OVER) ? qualified(t, call) : call;
    }

    private static Expression literal(Tokens t, FuncCall call) {
        if (call.aggStar() || call.aggDistinct() || call.funcVariadic() || call.args().isEmpty()) {
            throw t.syntaxError();
        }
        for (var arg : call.args()) {
            if (arg instanceof NamedArgExpr) {
                throw Tokens.error(
                        "type modifier cannot have parameter name", ExpressionLocations.start(arg));
            }
        }
        return TypeNameParser.literal(t, call.funcname(), call.args(), call.location());
    }

    /// Parses the parenthesized arguments of a call, and nothing after them.
    static FuncCall application(Tokens t, List<String> name, int location) {
        var binding = binding(t);
        t.expect(LPAREN);
        if (t.accept(RPAREN)) {
            return new FuncCall(
                    name, List.of(), List.of(), null, null, false, false, false, false, false,
                    binding, location);
        }
        if (t.accept(STAR)) {
            t.expect(RPAREN);
            return new FuncCall(
                    name, List.of(), List.of(), null, null, false, true, false, false, false,
                    binding, location);
        }
        var isDistinct = t.accept(DISTINCT);
        var isPlain = !isDistinct && !t.accept(ALL);
        var isVariadic = isPlain && t.accept(VARIADIC);
        var first = argument(t);
        List<Expression> args;
        if (t.is(COMMA) && !isVariadic) {
            args = new ArrayList<>();
            args.add(first);
            while (!isVariadic && t.accept(COMMA)) {
                isVariadic = isPlain && t.accept(VARIADIC);
                args.add(argument(t));
            }
        } else {
            args = List.of(first);
        }
        var orderLocation = t.location();
        List<SortBy> order = t.is(ORDER) ? SelectParser.orderBy(t) : List.of();
        t.expect(RPAREN);
        if (!order.isEmpty() && t.is(SCONST)) {
            throw Tokens.error("type modifier cannot have ORDER BY", orderLocation);
        }
        return new FuncCall(
                name,
                args,
                order,
                null,
                null,
                false,
                false,
                isDistinct,
                isVariadic,
                false,
                binding,
                location);
    }

    /// Returns the comment by which stored SQL or a dump names an overload before the current
    /// token, or the empty string.
    static String binding(Tokens t) {
        var gap = t.gapBefore();
        return !gap.isEmpty() && BINDING.matcher(gap).matches() ? gap : "";
    }

    /// Parses one or more comma-separated arguments.
    static List<Expression> arguments(Tokens t) {
        var args = new ArrayList<Expression>();
        do {
            args.add(argument(t));
        } while (t.accept(COMMA));
        return args;
    }

    static Expression argument(Tokens t) {
        var next = t.peek(1);
        if (next == EQUALS_GREATER || next == COLON_EQUALS) {
            var location = t.location();
            var name = NameParser.typeOrFunction(t);
            t.skip();
            return new NamedArgExpr(name, ExpressionParser.any(t), location);
        }
        return ExpressionParser.any(t);
    }

    static FuncCall qualified(Tokens t, FuncCall call) {
        var order = call.aggOrder();
        var isWithin = false;
        if (t.is(WITHIN)) {
            refuseWithin(call, t.location());
            t.skip();
            t.expect(GROUP, LPAREN);
            order = SelectParser.orderBy(t);
            t.expect(RPAREN);
            isWithin = true;
        }
        Expression filter = null;
        if (t.accept(FILTER)) {
            t.expect(LPAREN, WHERE);
            filter = ExpressionParser.any(t);
            t.expect(RPAREN);
        }
        return call.with()
                .aggOrder(order)
                .aggFilter(filter)
                .over(t.is(OVER) ? over(t) : null)
                .aggWithinGroup(isWithin)
                .build();
    }

    private static void refuseWithin(FuncCall call, int location) {
        var what =
                !call.aggOrder().isEmpty()
                        ? "multiple ORDER BY clauses"
                        : call.aggDistinct() ? "DISTINCT" : call.funcVariadic() ? "VARIADIC" : null;
        if (what != null) {
            throw Tokens.error("cannot use " + what + " with WITHIN GROUP", location);
        }
    }

    private static WindowDef over(Tokens t) {
        t.skip();
        if (t.is(LPAREN)) {
            return WindowParser.specification(t, null);
        }
        var location = t.location();
        return new WindowDef(NameParser.column(t), null, List.of(), List.of(), null, location);
    }
}
