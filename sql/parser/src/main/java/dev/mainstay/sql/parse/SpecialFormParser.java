package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.AExprKind;
import dev.mainstay.sql.ast.Expression.CoalesceExpr;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.MinMaxExpr;
import dev.mainstay.sql.ast.Expression.SqlValueFunction;
import dev.mainstay.sql.ast.Expression.SqlValueFunctionOp;
import dev.mainstay.sql.ast.Expression.TypeCast;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses functions with special syntax, such as `EXTRACT(… FROM …)`, CAST and `CURRENT_DATE`.
final class SpecialFormParser {

    private SpecialFormParser() {}

    /// Parses a special form. Returns null if none begins here, since most of these keywords can
    /// also be names.
    static @Nullable Expression read(Tokens t) {
        var value = value(t);
        if (value != null) {
            return value;
        }
        if (t.is(COLLATION, FOR)) {
            var location = t.location();
            t.skip(2);
            return call(t, "pg_collation_for", location);
        }
        if (t.peek(1) != LPAREN) {
            if (t.accept(CAST)) {
                throw t.syntaxError();
            }
            return null;
        }
        var location = t.location();
        return switch (t.peek()) {
            case CAST, TREAT -> cast(t);
            case COALESCE -> new CoalesceExpr(arguments(t), location);
            case GREATEST -> new MinMaxExpr(true, arguments(t), location);
            case LEAST -> new MinMaxExpr(false, arguments(t), location);
            case NULLIF -> nullIf(t);
            case EXTRACT, NORMALIZE, OVERLAY, POSITION, SUBSTRING, TRIM -> standard(t);
            case XMLCONCAT,
                    XMLELEMENT,
                    XMLEXISTS,
                    XMLFOREST,
                    XMLPARSE,
                    XMLPI,
                    XMLROOT,
                    XMLSERIALIZE ->
                    UnsupportedParser.xmlFunction(t);
            default -> null;
        };
    }

    private static Expression standard(Tokens t) {
        var location = t.location();
        var word = t.peek();
        t.skip(2);
        var form =
                switch (word) {
                    case EXTRACT -> extract(t, location);
                    case NORMALIZE -> normalize(t, location);
                    case OVERLAY -> overlay(t, location);
                    case POSITION -> position(t, location);
                    case SUBSTRING -> substring(t, location);
                    default -> trim(t, location);
                };
        t.expect(RPAREN);
        return form;
    }

    /// Returns true for a keyword that calls a function without parentheses.
    static boolean isValue(Token token) {
        return switch (token) {
            case CURRENT_DATE, CURRENT_TIME, CURRENT_TIMESTAMP, LOCALTIME, LOCALTIMESTAMP -> true;
            case CURRENT_ROLE, CURRENT_USER, SESSION_USER, USER -> true;
            case CURRENT_CATALOG, CURRENT_SCHEMA -> true;
            default -> false;
        };
    }

    /// Parses a keyword such as CURRENT_DATE, or returns null.
    private static @Nullable Expression value(Tokens t) {
        var location = t.location();
        var hasPrecision = t.peek(1) == LPAREN;
        var op =
                switch (t.peek()) {
                    case CURRENT_DATE -> SqlValueFunctionOp.CURRENT_DATE;
                    case CURRENT_TIME ->
                            hasPrecision
                                    ? SqlValueFunctionOp.CURRENT_TIME_N
                                    : SqlValueFunctionOp.CURRENT_TIME;
                    case CURRENT_TIMESTAMP ->
                            hasPrecision
                                    ? SqlValueFunctionOp.CURRENT_TIMESTAMP_N
                                    : SqlValueFunctionOp.CURRENT_TIMESTAMP;
                    case LOCALTIME ->
                            hasPrecision
                                    ? SqlValueFunctionOp.LOCALTIME_N
                                    : SqlValueFunctionOp.LOCALTIME;
                    case LOCALTIMESTAMP ->
                            hasPrecision
                                    ? SqlValueFunctionOp.LOCALTIMESTAMP_N
                                    : SqlValueFunctionOp.LOCALTIMESTAMP;
                    case CURRENT_ROLE -> SqlValueFunctionOp.CURRENT_ROLE;
                    case CURRENT_USER -> SqlValueFunctionOp.CURRENT_USER;
                    case SESSION_USER -> SqlValueFunctionOp.SESSION_USER;
                    case USER -> SqlValueFunctionOp.USER;
                    case CURRENT_CATALOG -> SqlValueFunctionOp.CURRENT_CATALOG;
                    case CURRENT_SCHEMA -> hasPrecision ? null : SqlValueFunctionOp.CURRENT_SCHEMA;
                    default -> null;
                };
        if (op == null) {
            return null;
        }
        t.skip();
        if (!op.name().endsWith("_N")) {
            return new SqlValueFunction(op, -1, location);
        }
        t.expect(LPAREN);
        var precision = TypeNameParser.integer(t);
        t.expect(RPAREN);
        return new SqlValueFunction(op, precision, location);
    }

    private static FuncCall call(Tokens t, String name, int location) {
        t.expect(LPAREN);
        var arg = ExpressionParser.any(t);
        t.expect(RPAREN);
        return FunctionCallParser.special(name, List.of(arg), location);
    }

    private static List<Expression> arguments(Tokens t) {
        t.skip(2);
        var args = ExpressionParser.list(t);
        t.expect(RPAREN);
        return args;
    }

    private static Expression cast(Tokens t) {
        var location = t.location();
        var isCast = t.is(CAST);
        t.skip(2);
        var arg = ExpressionParser.any(t);
        t.expect(AS);
        var type = TypeNameParser.read(t);
        t.expect(RPAREN);
        return isCast
                ? new TypeCast(arg, type, location)
                : FunctionCallParser.system(type.names().getLast(), List.of(arg), location);
    }

    private static Expression nullIf(Tokens t) {
        var location = t.location();
        t.skip(2);
        var left = ExpressionParser.any(t);
        t.expect(COMMA);
        var right = ExpressionParser.any(t);
        t.expect(RPAREN);
        return new AExpr(AExprKind.NULLIF, List.of("="), left, right, location);
    }

    private static Expression extract(Tokens t, int location) {
        var isField =
                switch (t.peek()) {
                    case IDENT, SCONST, YEAR, MONTH, DAY, HOUR, MINUTE, SECOND -> true;
                    default -> false;
                };
        if (!isField) {
            throw t.syntaxError();
        }
        var at = t.location();
        var field = OperandParser.string(t.take(), at);
        t.expect(FROM);
        return FunctionCallParser.special(
                "extract", List.of(field, ExpressionParser.any(t)), location);
    }

    private static Expression normalize(Tokens t, int location) {
        var arg = ExpressionParser.any(t);
        if (!t.accept(COMMA)) {
            return FunctionCallParser.special("normalize", List.of(arg), location);
        }
        if (!FunctionCallParser.isNormalForm(t.peek())) {
            throw t.syntaxError();
        }
        var at = t.location();
        var form = OperandParser.string(t.take(), at);
        return FunctionCallParser.special("normalize", List.of(arg, form), location);
    }

    private static Expression position(Tokens t, int location) {
        var part = ExpressionParser.restricted(t);
        t.expect(IN);
        return FunctionCallParser.special(
                "position", List.of(ExpressionParser.restricted(t), part), location);
    }

    /// Parses OVERLAY or SUBSTRING with ordinary arguments. The name is then resolved like any
    /// function's.
    private static Expression plain(Tokens t, String name, int location) {
        var args = t.is(RPAREN) ? List.<Expression>of() : FunctionCallParser.arguments(t);
        return new FuncCall(List.of(name), args, location);
    }

    private static boolean isPlain(Tokens t) {
        return t.is(RPAREN) || t.peek(1) == EQUALS_GREATER || t.peek(1) == COLON_EQUALS;
    }

    private static Expression overlay(Tokens t, int location) {
        if (isPlain(t)) {
            return plain(t, "overlay", location);
        }
        var args = new ArrayList<Expression>();
        args.add(ExpressionParser.any(t));
        if (!t.accept(PLACING)) {
            return more(t, "overlay", args, location);
        }
        args.add(ExpressionParser.any(t));
        t.expect(FROM);
        args.add(ExpressionParser.any(t));
        if (t.accept(FOR)) {
            args.add(ExpressionParser.any(t));
        }
        return FunctionCallParser.special("overlay", args, location);
    }

    private static Expression more(Tokens t, String name, List<Expression> args, int location) {
        if (t.accept(COMMA)) {
            args.addAll(FunctionCallParser.arguments(t));
        }
        return new FuncCall(List.of(name), args, location);
    }

    private static Expression substring(Tokens t, int location) {
        if (isPlain(t)) {
            return plain(t, "substring", location);
        }
        var args = new ArrayList<Expression>();
        args.add(ExpressionParser.any(t));
        if (t.accept(SIMILAR)) {
            args.add(ExpressionParser.any(t));
            t.expect(ESCAPE);
            args.add(ExpressionParser.any(t));
            return FunctionCallParser.special("substring", args, location);
        }
        if (!t.is(FROM) && !t.is(FOR)) {
            return more(t, "substring", args, location);
        }
        var isFrom = t.accept(FROM);
        if (isFrom) {
            args.add(ExpressionParser.any(t));
        }
        if (t.accept(FOR)) {
            var count = ExpressionParser.any(t);
            if (!isFrom && t.accept(FROM)) {
                args.add(ExpressionParser.any(t));
                args.add(count);
            } else if (isFrom) {
                args.add(count);
            } else {
                // The cast keeps substring(text, text, text) from being chosen.
                args.add(OperandParser.integer(1, -1));
                args.add(new TypeCast(count, TypeNameParser.system("int4", List.of(), -1), -1));
            }
        }
        return FunctionCallParser.special("substring", args, location);
    }

    private static Expression trim(Tokens t, int location) {
        var name =
                switch (t.peek()) {
                    case LEADING -> "ltrim";
                    case TRAILING -> "rtrim";
                    default -> "btrim";
                };
        if (t.is(LEADING) || t.is(TRAILING) || t.is(BOTH)) {
            t.skip();
        }
        if (t.accept(FROM)) {
            return FunctionCallParser.special(name, ExpressionParser.list(t), location);
        }
        var args = ExpressionParser.list(t);
        if (args.size() == 1 && t.accept(FROM)) {
            var all = new ArrayList<>(ExpressionParser.list(t));
            all.addAll(args);
            args = all;
        }
        return FunctionCallParser.special(name, args, location);
    }
}
