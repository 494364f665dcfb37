package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Turns text into syntax trees, as PostgreSQL 15 does: what it refuses is refused, with the same
/// words and at the same place.
///
/// Places are counted in `char`s; the `position` of an error is the one of [SqlException].
public final class Parser {

    private Parser() {}

    /// The statements of a text, without empty ones.
    public static List<RawStmt> parse(String sql) {
        return parse(sql, notice -> {});
    }

    /// @param listener is told of names that are too long
    public static List<RawStmt> parse(String sql, Consumer<Notice> listener) {
        return guarded(
                sql,
                t -> {
                    t.notices.forEach(listener);
                    return statements(t);
                });
    }

    /// One expression, as defaults, checks and indexes have it.
    public static Expression parseExpression(String text) {
        return guarded(text, t -> complete(t, ExpressionParser.any(t)));
    }

    /// The body of DO in PL/pgSQL.
    public static BlockStep.Block parseBlock(String text) {
        return guarded(text, t -> complete(t, BlockParser.read(t, text)));
    }

    /// One type, as `integer[]` or `numeric(10,2)`.
    public static TypeName parseTypeName(String text) {
        return guarded(text, t -> complete(t, TypeNameParser.read(t)));
    }

    /// A thread with a small stack may end before the limit of [Tokens] is reached: the parser
    /// holds no state that could be left half done.
    private static <T> T guarded(String text, Function<Tokens, T> rule) {
        try {
            return rule.apply(Lexer.split(text));
        } catch (StackOverflowError e) {
            throw Tokens.tooDeep();
        }
    }

    private static <T> T complete(Tokens t, T result) {
        t.expect(EOF);
        t.expectEnd();
        return result;
    }

    private static List<RawStmt> statements(Tokens t) {
        var list = new ArrayList<RawStmt>(1);
        while (true) {
            while (t.accept(SEMICOLON)) {}
            if (t.is(EOF)) {
                t.expectEnd();
                return list;
            }
            var from = t.location();
            var statement = StatementParser.read(t);
            list.add(new RawStmt(statement, from, t.lastEnd()));
            if (!t.is(EOF)) {
                t.expect(SEMICOLON);
            }
        }
    }
}
