package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.ARRAY;
import static dev.mainstay.sql.parse.Token.AS;
import static dev.mainstay.sql.parse.Token.COMMA;
import static dev.mainstay.sql.parse.Token.DEFAULT;
import static dev.mainstay.sql.parse.Token.ENCODING;
import static dev.mainstay.sql.parse.Token.FALSE;
import static dev.mainstay.sql.parse.Token.IDENT;
import static dev.mainstay.sql.parse.Token.NULL;
import static dev.mainstay.sql.parse.Token.OBJECT;
import static dev.mainstay.sql.parse.Token.ON;
import static dev.mainstay.sql.parse.Token.PASSING;
import static dev.mainstay.sql.parse.Token.RETURNING;
import static dev.mainstay.sql.parse.Token.TRUE;
import static dev.mainstay.sql.parse.Token.UNIQUE;
import static dev.mainstay.sql.parse.Token.UNKNOWN;
import static dev.mainstay.sql.parse.Token.WITH;
import static dev.mainstay.sql.parse.Token.WITHOUT;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.NamedArgExpr;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the clauses that the forms of SQL/JSON share. The words that PostgreSQL 15 does not know
/// are no keywords here, so they remain names everywhere.
final class JsonClauseParser {

    private JsonClauseParser() {}

    static boolean isWord(Tokens t, int ahead, String word) {
        return t.peek(ahead) == IDENT && t.value(ahead).equals(word);
    }

    static boolean acceptWord(Tokens t, String word) {
        return isWord(t, 0, word) && t.accept(IDENT);
    }

    static void expectWord(Tokens t, String word) {
        if (!acceptWord(t, word)) {
            throw t.syntaxError();
        }
    }

    /// Parses an expression with an optional FORMAT JSON.
    static Expression value(Tokens t) {
        return formatted(t, ExpressionParser.any(t));
    }

    /// Parses the optional FORMAT JSON after a value.
    static Expression formatted(Tokens t, Expression value) {
        var format = format(t);
        if (format == null) {
            return value;
        }
        var clauses = JsonClauses.NONE.flagged(Flag.ENCODING, format.hasEncoding());
        return new SqlJson(SqlJsonForm.FORMAT, List.of(value), clauses, format.location());
    }

    static JsonClauses.@Nullable Format format(Tokens t) {
        int location = t.location();
        if (!isWord(t, 0, "format") || !isWord(t, 1, "json")) {
            return null;
        }
        t.skip(2);
        if (!t.accept(ENCODING)) {
            return new JsonClauses.Format(false, location);
        }
        int position = t.location() + 1;
        var name = NameParser.column(t);
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "utf8" -> new JsonClauses.Format(true, location);
            case "utf16", "utf32" ->
                    throw Tokens.unsupported("unsupported JSON encoding", location)
                            .withHint("Only UTF8 JSON encoding is supported.");
            default ->
                    throw SqlErrors.invalidParameter("unrecognized JSON encoding: " + name)
                            .at(position);
        };
    }

    static JsonClauses returning(Tokens t, JsonClauses clauses) {
        return t.accept(RETURNING)
                ? clauses.withReturning(TypeNameParser.read(t)).withFormat(format(t))
                : clauses;
    }

    static JsonClauses passing(Tokens t) {
        var variables = new ArrayList<NamedArgExpr>();
        if (t.accept(PASSING)) {
            do {
                int location = t.location();
                var value = value(t);
                t.expect(AS);
                variables.add(new NamedArgExpr(NameParser.label(t), value, location));
            } while (t.accept(COMMA));
        }
        return JsonClauses.NONE.withPassing(variables);
    }

    /// Parses NULL ON NULL or ABSENT ON NULL.
    static JsonClauses onNull(Tokens t, boolean isAbsentByDefault) {
        boolean isAbsent = acceptWord(t, "absent");
        if (!isAbsent && !t.accept(NULL)) {
            return JsonClauses.NONE.flagged(Flag.ABSENT_ON_NULL, isAbsentByDefault);
        }
        t.expect(ON, NULL);
        return JsonClauses.NONE.flagged(Flag.ABSENT_ON_NULL, isAbsent);
    }

    /// Parses WITH or WITHOUT UNIQUE KEYS.
    static JsonClauses uniqueKeys(Tokens t, JsonClauses clauses) {
        boolean isUnique = t.accept(WITH, UNIQUE);
        if (isUnique || t.accept(WITHOUT, UNIQUE)) {
            acceptWord(t, "keys");
        }
        return clauses.flagged(Flag.UNIQUE_KEYS, isUnique);
    }

    /// Parses the clauses about the wrapper and the quotes. Either one makes a column of JSON_TABLE
    /// act as JSON_QUERY.
    static JsonClauses wrapperAndQuotes(Tokens t, JsonClauses clauses) {
        int start = t.index();
        boolean isWrapped = t.accept(WITH);
        boolean isConditional = isWrapped && acceptWord(t, "conditional");
        if (isWrapped && !isConditional) {
            acceptWord(t, "unconditional");
        }
        if (isWrapped || t.accept(WITHOUT)) {
            t.accept(ARRAY);
            expectWord(t, "wrapper");
        }
        boolean omits = acceptWord(t, "omit");
        if (omits || acceptWord(t, "keep")) {
            expectWord(t, "quotes");
            if (t.accept(ON)) {
                expectWord(t, "scalar");
                expectWord(t, "string");
            }
        }
        return clauses.flagged(Flag.WRAPPER, isWrapped)
                .flagged(Flag.CONDITIONAL_WRAPPER, isConditional)
                .flagged(Flag.OMIT_QUOTES, omits)
                .flagged(Flag.QUERY_COLUMN, t.index() > start);
    }

    /// Parses `… ON EMPTY` if that is allowed, and `… ON ERROR`.
    static JsonClauses fallbacks(Tokens t, JsonClauses clauses, boolean hasOnEmpty) {
        var result = clauses;
        var fallback = fallback(t);
        if (fallback != null && hasOnEmpty && acceptWord(t, "empty")) {
            result = result.withOnEmpty(fallback);
            fallback = fallback(t);
        }
        if (fallback != null) {
            expectWord(t, "error");
        }
        return result.withOnError(fallback);
    }

    /// Parses a behavior and the ON after it, or returns null.
    private static JsonClauses.@Nullable Fallback fallback(Tokens t) {
        int location = t.location();
        var behavior = behavior(t);
        if (behavior == null) {
            return null;
        }
        var value = behavior == Behavior.DEFAULT ? ExpressionParser.any(t) : null;
        t.expect(ON);
        return new JsonClauses.Fallback(behavior, value, location);
    }

    private static @Nullable Behavior behavior(Tokens t) {
        if (acceptWord(t, "error")) {
            return Behavior.ERROR;
        }
        if (acceptWord(t, "empty")) {
            return !t.accept(ARRAY) && t.accept(OBJECT)
                    ? Behavior.EMPTY_OBJECT
                    : Behavior.EMPTY_ARRAY;
        }
        var token = t.peek();
        if (!Set.of(NULL, TRUE, FALSE, UNKNOWN, DEFAULT).contains(token)) {
            return null;
        }
        t.skip();
        return Behavior.valueOf(token.name());
    }
}
