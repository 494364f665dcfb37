package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.ALL;
import static dev.mainstay.sql.parse.Token.ARRAY;
import static dev.mainstay.sql.parse.Token.COLON;
import static dev.mainstay.sql.parse.Token.COMMA;
import static dev.mainstay.sql.parse.Token.DISTINCT;
import static dev.mainstay.sql.parse.Token.EXISTS;
import static dev.mainstay.sql.parse.Token.FILTER;
import static dev.mainstay.sql.parse.Token.IDENT;
import static dev.mainstay.sql.parse.Token.LPAREN;
import static dev.mainstay.sql.parse.Token.OBJECT;
import static dev.mainstay.sql.parse.Token.ORDER;
import static dev.mainstay.sql.parse.Token.OVER;
import static dev.mainstay.sql.parse.Token.RETURNING;
import static dev.mainstay.sql.parse.Token.RPAREN;
import static dev.mainstay.sql.parse.Token.STAR;
import static dev.mainstay.sql.parse.Token.VALUE;
import static dev.mainstay.sql.parse.Token.VALUES;
import static dev.mainstay.sql.parse.Token.VARIADIC;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.Expression.SubLink;
import dev.mainstay.sql.ast.Expression.SubLinkType;
import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.RangeSubselect;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses IS JSON and the functions of SQL/JSON, except JSON_TABLE.
///
/// Users may have functions of the same names. So a form without any special clause is parsed as an
/// ordinary call, which the analyzer takes for SQL/JSON only if no function matches.
final class SqlJsonParser {

    /// No ordinary call has more arguments.
    private static final int MAX_ARGUMENTS = 100;

    private final Tokens t;
    private final SqlJsonForm form;
    private final int location;

    /// Whether FILTER and OVER may follow, which they may not in FROM.
    private final boolean isOperand;

    private final List<Expression> args = new ArrayList<>();

    private SqlJsonParser(Tokens t, SqlJsonForm form, boolean isOperand) {
        this.t = t;
        this.form = form;
        this.isOperand = isOperand;
        location = t.location();
    }

    /// Parses the rest of `value IS JSON`, after the word JSON.
    static Expression predicate(Tokens t, Expression value) {
        var clauses = JsonClauses.NONE;
        if (t.accept(ARRAY)) {
            clauses = clauses.flagged(Flag.IS_ARRAY, true);
        } else if (t.accept(OBJECT)) {
            clauses = clauses.flagged(Flag.IS_OBJECT, true);
        } else if (!t.accept(VALUE)) {
            clauses = clauses.flagged(Flag.IS_SCALAR, JsonClauseParser.acceptWord(t, "scalar"));
        }
        return new SqlJson(
                SqlJsonForm.IS_JSON,
                List.of(value),
                JsonClauseParser.uniqueKeys(t, clauses),
                ExpressionLocations.start(value));
    }

    /// Parses a call that has the name of a form. Returns null, and consumes nothing, for any other
    /// call, and for one with DISTINCT, VARIADIC or the like.
    static @Nullable Expression call(Tokens t, boolean isOperand) {
        var form = t.is(IDENT, LPAREN) ? SqlJsonForm.named(t.value()) : null;
        if (form == null) {
            return null;
        }
        int start = t.index();
        var call = new SqlJsonParser(t, form, isOperand).read();
        if (call == null) {
            t.rewind(start);
        }
        return call;
    }

    private @Nullable Expression read() {
        t.skip();
        if (!FunctionCallParser.binding(t).isEmpty()
                || Set.of(RPAREN, STAR, DISTINCT, ALL).contains(t.peek(1))) {
            return null;
        }
        t.skip();
        if (form == SqlJsonForm.ARRAY
                && SelectParser.isStart(t.peek())
                && (!t.is(VALUES) || t.peek(1) == LPAREN)) {
            return arrayOfQuery();
        }
        if (t.is(RETURNING) && (form == SqlJsonForm.ARRAY || form == SqlJsonForm.OBJECT)) {
            var clauses = JsonClauses.NONE.flagged(Flag.ABSENT_ON_NULL, form == SqlJsonForm.ARRAY);
            return close(JsonClauseParser.returning(t, clauses));
        }
        do {
            if (t.is(VARIADIC)) {
                return null;
            }
            args.add(FunctionCallParser.argument(t));
        } while (t.accept(COMMA));
        List<SortBy> order = t.is(ORDER) ? SelectParser.orderBy(t) : List.of();
        if (args.size() <= MAX_ARGUMENTS && t.accept(RPAREN)) {
            var call = ordinary(order);
            return isOperand ? FunctionCallParser.rest(t, call) : call;
        }
        if (!order.isEmpty() && form != SqlJsonForm.ARRAYAGG) {
            throw t.syntaxError();
        }
        return special(order);
    }

    private FuncCall ordinary(List<SortBy> order) {
        return new FuncCall(List.of(form.functionName()), args, location).withAggOrder(order);
    }

    /// Continues after the arguments that an ordinary call could have too.
    private Expression special(List<SortBy> order) {
        boolean isQuery = form.hasDefaults();
        if (form != SqlJsonForm.ARRAY && args.size() > (isQuery ? 2 : 1)) {
            throw t.syntaxError();
        }
        if (form == SqlJsonForm.OBJECT || form == SqlJsonForm.OBJECTAGG) {
            return object();
        }
        if (form != SqlJsonForm.SCALAR && (!isQuery || args.size() == 1)) {
            args.add(JsonClauseParser.formatted(t, args.removeLast()));
        }
        return switch (form) {
            case ARRAY -> {
                while (t.accept(COMMA)) {
                    args.add(JsonClauseParser.value(t));
                }
                yield close(JsonClauseParser.returning(t, JsonClauseParser.onNull(t, true)));
            }
            case ARRAYAGG -> {
                var keys = order.isEmpty() && t.is(ORDER) ? SelectParser.orderBy(t) : order;
                yield aggregate(JsonClauseParser.onNull(t, true), keys);
            }
            case PARSE -> close(JsonClauseParser.uniqueKeys(t, JsonClauses.NONE));
            case SERIALIZE -> close(JsonClauseParser.returning(t, JsonClauses.NONE));
            case EXISTS, VALUE, QUERY -> query();
            default -> throw t.syntaxError();
        };
    }

    private Expression query() {
        if (args.size() == 1) {
            t.expect(COMMA);
            args.add(ExpressionParser.any(t));
        }
        var clauses = JsonClauseParser.passing(t);
        if (form != SqlJsonForm.EXISTS) {
            clauses = JsonClauseParser.returning(t, clauses);
        }
        if (form == SqlJsonForm.QUERY) {
            clauses = JsonClauseParser.wrapperAndQuotes(t, clauses);
        }
        return close(JsonClauseParser.fallbacks(t, clauses, form != SqlJsonForm.EXISTS));
    }

    private Expression object() {
        valueOfKey();
        while (form == SqlJsonForm.OBJECT && t.accept(COMMA)) {
            args.add(ExpressionParser.any(t));
            valueOfKey();
        }
        var clauses = JsonClauseParser.uniqueKeys(t, JsonClauseParser.onNull(t, false));
        return form == SqlJsonForm.OBJECT
                ? close(JsonClauseParser.returning(t, clauses))
                : aggregate(clauses, List.of());
    }

    private void valueOfKey() {
        if (!t.accept(VALUE)) {
            t.expect(COLON);
        }
        args.add(JsonClauseParser.value(t));
    }

    private Expression aggregate(JsonClauses before, List<SortBy> order) {
        var clauses = JsonClauseParser.returning(t, before);
        t.expect(RPAREN);
        var call = ordinary(order);
        if (isOperand && (t.is(FILTER) || t.is(OVER))) {
            call = FunctionCallParser.qualified(t, call);
        }
        return new SqlJson(form, args, clauses.withAggregate(call), location);
    }

    private Expression close(JsonClauses clauses) {
        t.expect(RPAREN);
        return new SqlJson(form, args, clauses, location);
    }

    /// Parses `JSON_ARRAY(query)`, which is `(SELECT JSON_ARRAYAGG(a) FROM (query) q(a))`. The
    /// result has that subquery as its only argument, and the subquery's table as its `name`.
    private Expression arrayOfQuery() {
        var query = SelectParser.read(t);
        var element =
                JsonClauseParser.formatted(t, new ColumnRef(List.of("q", "a"), false, location));
        var clauses =
                JsonClauseParser.returning(t, JsonClauses.NONE.flagged(Flag.ABSENT_ON_NULL, true));
        var aggregate =
                new SqlJson(
                        SqlJsonForm.ARRAYAGG,
                        List.of(element),
                        clauses.withAggregate(ordinary(List.of())),
                        location);
        var select =
                SelectParser.from(
                        List.of(new ResTarget(null, List.of(), aggregate, location)),
                        new RangeSubselect(false, query, new Alias("q", List.of("a"))));
        args.add(new SubLink(SubLinkType.EXPR, null, List.of(), select, location));
        return close(JsonClauses.NONE.withName("q"));
    }
}
