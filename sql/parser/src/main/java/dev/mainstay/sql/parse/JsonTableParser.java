package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.AS;
import static dev.mainstay.sql.parse.Token.COLUMNS;
import static dev.mainstay.sql.parse.Token.COMMA;
import static dev.mainstay.sql.parse.Token.DOT;
import static dev.mainstay.sql.parse.Token.EOF;
import static dev.mainstay.sql.parse.Token.EXISTS;
import static dev.mainstay.sql.parse.Token.FOR;
import static dev.mainstay.sql.parse.Token.LPAREN;
import static dev.mainstay.sql.parse.Token.ORDINALITY;
import static dev.mainstay.sql.parse.Token.RPAREN;
import static dev.mainstay.sql.parse.Token.SCONST;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.RangeFunction;
import dev.mainstay.sql.ast.TableRef.RowsFromItem;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses JSON_TABLE, as a function in FROM.
final class JsonTableParser {

    private JsonTableParser() {}

    /// Returns true at JSON_TABLE. A user's function `json_table` has no COLUMNS clause.
    static boolean isStart(Tokens t) {
        if (!JsonClauseParser.isWord(t, 0, "json_table") || t.peek(1) != LPAREN) {
            return false;
        }
        int depth = 1;
        for (int i = t.index() + 2; depth > 0 && t.kind(i) != EOF; i++) {
            if (depth == 1
                    && t.kind(i) == COLUMNS
                    && t.kind(i + 1) == LPAREN
                    && !Set.of(LPAREN, COMMA, DOT).contains(t.kind(i - 1))) {
                return true;
            }
            depth += t.kind(i) == LPAREN ? 1 : t.kind(i) == RPAREN ? -1 : 0;
        }
        return false;
    }

    static TableRef read(Tokens t, boolean isLateral) {
        int location = t.location();
        t.skip(2);
        var document = JsonClauseParser.value(t);
        t.expect(COMMA);
        int pathLocation = t.location();
        var path = ExpressionParser.any(t);
        if (!(path instanceof Expression.AConst(Constant.StringValue _, _))) {
            throw Tokens.unsupported(
                    "only string constants are supported in JSON_TABLE path specification",
                    pathLocation);
        }
        var name = pathName(t);
        var passing = JsonClauseParser.passing(t);
        var rows = columns(t, path, name);
        var clauses = JsonClauseParser.fallbacks(t, passing, false);
        t.expect(RPAREN);
        var call = new SqlJson(SqlJsonForm.TABLE, List.of(document, rows), clauses, location);
        var item = new RowsFromItem(call, List.of());
        return new RangeFunction(
                isLateral, false, false, List.of(item), FromParser.alias(t), List.of());
    }

    private static @Nullable String pathName(Tokens t) {
        return t.accept(AS) ? NameParser.column(t) : null;
    }

    private static Expression columns(Tokens t, Expression path, @Nullable String name) {
        t.enter();
        t.expect(COLUMNS, LPAREN);
        var args = new ArrayList<Expression>();
        args.add(path);
        do {
            args.add(isNested(t) ? nested(t) : column(t));
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        t.leave();
        return new SqlJson(
                SqlJsonForm.TABLE_PATH, args, JsonClauses.NONE.withName(name), path.location());
    }

    private static boolean isNested(Tokens t) {
        return JsonClauseParser.isWord(t, 0, "nested")
                && t.peek(JsonClauseParser.isWord(t, 1, "path") ? 2 : 1) == SCONST;
    }

    private static Expression nested(Tokens t) {
        t.skip();
        JsonClauseParser.acceptWord(t, "path");
        return columns(t, path(t), pathName(t));
    }

    private static Expression path(Tokens t) {
        int location = t.location();
        return OperandParser.string(t.expect(SCONST), location);
    }

    /// Parses a column, whose only argument is its path if it has one.
    private static Expression column(Tokens t) {
        int location = t.location();
        var clauses = JsonClauses.NONE.withName(NameParser.column(t));
        if (t.accept(FOR)) {
            t.expect(ORDINALITY);
            clauses = clauses.flagged(Flag.ORDINALITY_COLUMN, true);
            return new SqlJson(SqlJsonForm.TABLE_COLUMN, List.of(), clauses, location);
        }
        clauses = clauses.withReturning(TypeNameParser.read(t));
        boolean isExists = t.accept(EXISTS);
        var format = isExists ? null : JsonClauseParser.format(t);
        clauses =
                clauses.withFormat(format)
                        .flagged(Flag.EXISTS_COLUMN, isExists)
                        .flagged(Flag.QUERY_COLUMN, format != null);
        List<Expression> path =
                JsonClauseParser.acceptWord(t, "path") ? List.of(path(t)) : List.of();
        if (!isExists) {
            clauses = JsonClauseParser.wrapperAndQuotes(t, clauses);
        }
        clauses = JsonClauseParser.fallbacks(t, clauses, !isExists);
        return new SqlJson(SqlJsonForm.TABLE_COLUMN, path, clauses, location);
    }
}
