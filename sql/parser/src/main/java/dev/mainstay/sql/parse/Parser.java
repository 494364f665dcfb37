package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The entry point of the parser: turns text into syntax trees. It rejects what PostgreSQL 15
/// rejects, with the same message and position.
///
/// Locations in the tree count `char`s. [SqlException] defines the `position` of an error.
public final class Parser {

    private Parser() {}

    /// Parses all statements of a text, and skips empty ones.
    public static List<RawStmt> parse(String sql) {
        return parse(sql, notice -> {});
    }

    /// @param listener receives a notice for each identifier that is truncated
    public static List<RawStmt> parse(String sql, Consumer<Notice> listener) {
        return guarded(
                sql,
                t -> {
                    t.notices.forEach(listener);
                    return statements(t);
                });
    }

    /// Throws 22P06 if a string in the text has `\'` for a quote.
    public static void refuseBackslashQuote(String sql) {
        if (Lexer.hasBackslashQuote(sql)) {
            throw new SqlException(
                            SqlState.NONSTANDARD_USE_OF_ESCAPE_CHARACTER,
                            "unsafe use of \\' in a string literal")
                    .withHint(
                            "Use '' to write quotes in strings. \\' is insecure in client-only"
                                    + " encodings.");
        }
    }

    /// Parses one expression, such as a stored default or check, however deep it is.
    public static Expression parseExpression(String text) {
        return guarded(text, t -> complete(t, ExpressionParser.any(t.unlimited())));
    }

    /// Parses the statements of a stored definition, however deep they are.
    public static List<RawStmt> parseStored(String sql) {
        return guarded(sql, t -> statements(t.unlimited()));
    }

    /// Parses the PL/pgSQL body of a routine or a DO block.
    public static BlockStep.Block parseBlock(String text) {
        return guarded(text, t -> complete(t, BlockParser.read(t, text)));
    }

    /// Parses one type name, such as `integer[]` or `numeric(10,2)`.
    public static TypeName parseTypeName(String text) {
        return guarded(text, t -> complete(t, TypeNameParser.read(t)));
    }

    /// Parses a list of tables as TRUNCATE has it, such as `a, ONLY s.b`.
    public static List<RangeVar> parseTables(String text) {
        return guarded(text, t -> complete(t, MaintenanceParser.tables(t)));
    }

    /// Runs a rule, and turns a stack overflow into SQLSTATE 54001. A small stack may overflow
    /// before the depth limit of [Tokens] is reached; that is safe, because the parser has no
    /// shared state.
    private static <T> T guarded(String text, Function<Tokens, T> rule) {
        try {
            return rule.apply(Lexer.split(text));
        } catch (StackOverflowError e) {
            throw StatementErrors.tooDeep();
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
