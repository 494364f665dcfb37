package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.TypeCast;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.SqlErrors;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses type names, and typed literals such as `interval '1' day`.
final class TypeNameParser {

    /// The fields of an interval, as bits of its first modifier.
    private static final int MONTHS = 1 << 1;

    private static final int YEARS = 1 << 2;
    private static final int DAYS = 1 << 3;
    private static final int HOURS = 1 << 10;
    private static final int MINUTES = 1 << 11;
    private static final int SECONDS = 1 << 12;
    private static final int ALL_FIELDS = 0x7FFF;

    private TypeNameParser() {}

    /// Parses a type name with SETOF, modifiers and array bounds.
    static TypeName read(Tokens t) {
        var location = t.location();
        var isSet = t.accept(SETOF);
        var type = simple(t);
        if (!isSet && !t.is(LBRACKET) && !t.is(ARRAY)) {
            return type;
        }
        return new TypeName(
                type.names(),
                isSet,
                false,
                type.typmods(),
                bounds(t),
                isSet ? location : type.location());
    }

    private static List<Integer> bounds(Tokens t) {
        if (t.accept(ARRAY)) {
            if (!t.accept(LBRACKET)) {
                return List.of(-1);
            }
            var bound = integer(t);
            t.expect(RBRACKET);
            return List.of(bound);
        }
        var bounds = new ArrayList<Integer>();
        while (t.accept(LBRACKET)) {
            bounds.add(t.is(RBRACKET) ? -1 : integer(t));
            t.expect(RBRACKET);
        }
        return bounds;
    }

    static int integer(Tokens t) {
        return Integer.parseInt(t.expect(ICONST));
    }

    static List<TypeName> list(Tokens t) {
        return t.list(() -> read(t));
    }

    /// Parses the type of a function's parameter or result, which may also be `table.column%TYPE`.
    static TypeName ofFunction(Tokens t) {
        var from = t.index();
        var location = t.location();
        var isSet = t.accept(SETOF);
        if (t.peek().isTypeName() && t.peek(1) == DOT) {
            var names = NameParser.type(t);
            if (t.is(PERCENT, TYPE)) {
                t.skip(2);
                return new TypeName(names, isSet, true, List.of(), List.of(), location);
            }
        }
        t.rewind(from);
        return read(t);
    }

    /// Parses a type name without SETOF and array bounds.
    static TypeName simple(Tokens t) {
        var location = t.location();
        if (t.peek() != IDENT) {
            var builtin = builtin(t, false);
            if (builtin != null) {
                return builtin;
            }
        }
        var names = NameParser.type(t);
        return new TypeName(names, false, false, modifiers(t), List.of(), location);
    }

    private static List<Expression> modifiers(Tokens t) {
        if (!t.accept(LPAREN)) {
            return List.of();
        }
        var list = ExpressionParser.list(t);
        t.expect(RPAREN);
        return list;
    }

    static TypeName system(String name, List<Expression> modifiers, int location) {
        return new TypeName(
                List.of("pg_catalog", name), false, false, modifiers, List.of(), location);
    }

    /// Parses a type whose name is a keyword, or returns null. `char` and `bit` default to the
    /// length 1, except as the type of a literal (`isConstant`).
    private static @Nullable TypeName builtin(Tokens t, boolean isConstant) {
        var location = t.location();
        var plain =
                switch (t.peek()) {
                    case INT, INTEGER -> "int4";
                    case SMALLINT -> "int2";
                    case BIGINT -> "int8";
                    case REAL -> "float4";
                    case BOOLEAN -> "bool";
                    default -> null;
                };
        if (plain != null) {
            t.skip();
            return system(plain, List.of(), location);
        }
        return switch (t.peek()) {
            case FLOAT -> {
                t.skip();
                yield system(floatOf(t), List.of(), location);
            }
            case DOUBLE -> {
                if (t.peek(1) != PRECISION) {
                    yield null;
                }
                t.skip(2);
                yield system("float8", List.of(), location);
            }
            case DECIMAL, DEC, NUMERIC -> {
                t.skip();
                yield system("numeric", modifiers(t), location);
            }
            case BIT -> {
                t.skip();
                var name = t.accept(VARYING) ? "varbit" : "bit";
                var hasLength = t.is(LPAREN);
                var isOne = !hasLength && !isConstant && name.equals("bit");
                yield system(name, isOne ? one() : modifiers(t), location);
            }
            case CHARACTER, CHAR, VARCHAR, NATIONAL, NCHAR -> character(t, isConstant);
            case TIME, TIMESTAMP -> time(t);
            case INTERVAL -> {
                t.skip();
                yield system("interval", t.is(LPAREN) ? precision(t) : fields(t), location);
            }
            default -> null;
        };
    }

    private static List<Expression> one() {
        return List.of(OperandParser.integer(1, -1));
    }

    private static String floatOf(Tokens t) {
        if (!t.accept(LPAREN)) {
            return "float8";
        }
        var location = t.location();
        var precision = integer(t);
        t.expect(RPAREN);
        if (precision < 1 || precision > 53) {
            throw SqlErrors.invalidParameter(
                            "precision for type float must be "
                                    + (precision < 1 ? "at least 1 bit" : "less than 54 bits"))
                    .at(location + 1);
        }
        return precision <= 24 ? "float4" : "float8";
    }

    private static TypeName character(Tokens t, boolean isConstant) {
        var location = t.location();
        if (t.accept(NATIONAL) && !t.is(CHARACTER) && !t.is(CHAR)) {
            throw t.syntaxError();
        }
        var isVarying = t.is(VARCHAR);
        t.skip();
        isVarying |= t.accept(VARYING);
        var name = isVarying ? "varchar" : "bpchar";
        if (!t.accept(LPAREN)) {
            return system(name, isVarying || isConstant ? List.of() : one(), location);
        }
        var from = t.location();
        var length = integer(t);
        t.expect(RPAREN);
        return system(name, List.of(OperandParser.integer(length, from)), location);
    }

    private static TypeName time(Tokens t) {
        var location = t.location();
        var name = t.take();
        List<Expression> modifiers = List.of();
        if (t.accept(LPAREN)) {
            modifiers = List.of(OperandParser.integer(integer(t), t.location()));
            t.expect(RPAREN);
        }
        if (t.is(WITH, TIME)) {
            t.skip(2);
            t.expect(ZONE);
            name += "tz";
        } else if (t.is(WITHOUT, TIME)) {
            t.skip(2);
            t.expect(ZONE);
        }
        return system(name, modifiers, location);
    }

    /// Parses the precision `(p)` of an interval.
    private static List<Expression> precision(Tokens t) {
        t.expect(LPAREN);
        var location = t.location();
        var precision = integer(t);
        t.expect(RPAREN);
        return List.of(
                OperandParser.integer(ALL_FIELDS, -1), OperandParser.integer(precision, location));
    }

    /// Parses an interval's fields, such as `YEAR TO MONTH`, into its modifiers; empty if there are
    /// none.
    static List<Expression> fields(Tokens t) {
        var location = t.location();
        var from = field(t.peek());
        if (from == 0) {
            return List.of();
        }
        t.skip();
        var mask = from;
        var last = from;
        if (from != MONTHS && from != SECONDS && t.accept(TO)) {
            last = field(t.peek());
            if (from == YEARS ? last != MONTHS : last <= from) {
                throw t.syntaxError();
            }
            t.skip();
            for (var field = DAYS; field <= SECONDS; field <<= 1) {
                var isBetween = field > from && field <= last && (field == DAYS || field >= HOURS);
                mask |= isBetween && from != YEARS ? field : 0;
            }
            mask |= last;
        }
        var fields = OperandParser.integer(mask, location);
        if (last != SECONDS || !t.accept(LPAREN)) {
            return List.of(fields);
        }
        var at = t.location();
        var precision = integer(t);
        t.expect(RPAREN);
        return List.of(fields, OperandParser.integer(precision, at));
    }

    static boolean isHourToMinute(int fields) {
        return (fields & ~(HOURS | MINUTES)) == 0 && (fields & HOURS) != 0;
    }

    private static int field(Token token) {
        return switch (token) {
            case YEAR -> YEARS;
            case MONTH -> MONTHS;
            case DAY -> DAYS;
            case HOUR -> HOURS;
            case MINUTE -> MINUTES;
            case SECOND -> SECONDS;
            default -> 0;
        };
    }

    /// Parses a typed literal whose type is a keyword. Returns null if none begins here, since
    /// these keywords can also name columns.
    static @Nullable Expression literal(Tokens t) {
        var next = t.peek(1);
        var isType =
                switch (t.peek()) {
                    case INT, INTEGER, SMALLINT, BIGINT, REAL, BOOLEAN -> next == SCONST;
                    case FLOAT, DECIMAL, DEC, NUMERIC -> next == SCONST || next == LPAREN;
                    case DOUBLE -> next == PRECISION;
                    case BIT, CHARACTER, CHAR, VARCHAR, NCHAR ->
                            next == SCONST || next == LPAREN || next == VARYING;
                    case NATIONAL -> next == CHARACTER || next == CHAR;
                    case TIME, TIMESTAMP ->
                            next == SCONST
                                    || next == LPAREN
                                    || ((next == WITH || next == WITHOUT) && t.peek(2) == TIME);
                    case INTERVAL -> next == SCONST || next == LPAREN;
                    default -> false;
                };
        if (!isType) {
            return null;
        }
        var location = t.location();
        if (t.accept(INTERVAL)) {
            return interval(t, location);
        }
        var type = builtin(t, true);
        return type == null ? null : literal(t, type.names(), type.typmods(), location);
    }

    private static Expression interval(Tokens t, int location) {
        var modifiers = t.is(LPAREN) ? precision(t) : null;
        var at = t.location();
        var value = OperandParser.string(t.expect(SCONST), at);
        return new TypeCast(
                value, system("interval", modifiers == null ? fields(t) : modifiers, location), -1);
    }

    /// Parses the string of `type '…'`, after the type.
    static Expression literal(
            Tokens t, List<String> names, List<Expression> modifiers, int location) {
        var at = t.location();
        var value = OperandParser.string(t.expect(SCONST), at);
        return new TypeCast(
                value, new TypeName(names, false, false, modifiers, List.of(), location), -1);
    }
}
