package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SessionStmt.ClosePortalStmt;
import dev.mainstay.sql.ast.SessionStmt.DeallocateStmt;
import dev.mainstay.sql.ast.SessionStmt.DeclareCursorStmt;
import dev.mainstay.sql.ast.SessionStmt.ExecuteStmt;
import dev.mainstay.sql.ast.SessionStmt.FetchDirection;
import dev.mainstay.sql.ast.SessionStmt.FetchStmt;
import dev.mainstay.sql.ast.SessionStmt.PrepareStmt;
import dev.mainstay.sql.ast.TypeName;
import java.util.EnumSet;
import java.util.List;

/// Parses statements about prepared statements and cursors.
final class PrepareParser {

    private PrepareParser() {}

    static PrepareStmt prepare(Tokens t) {
        t.expect(PREPARE);
        var name = NameParser.column(t);
        List<TypeName> types = List.of();
        if (t.accept(LPAREN)) {
            types = TypeNameParser.list(t);
            t.expect(RPAREN);
        }
        t.expect(AS);
        return new PrepareStmt(name, types, StatementParser.preparable(t));
    }

    static ExecuteStmt execute(Tokens t) {
        t.expect(EXECUTE);
        var name = NameParser.column(t);
        List<Expression> params = List.of();
        if (t.accept(LPAREN)) {
            params = ExpressionParser.list(t);
            t.expect(RPAREN);
        }
        return new ExecuteStmt(name, params);
    }

    static DeallocateStmt deallocate(Tokens t) {
        t.expect(DEALLOCATE);
        if (t.is(PREPARE) && (t.peek(1) == ALL || t.peek(1).isColumnName())) {
            t.skip();
        }
        return new DeallocateStmt(t.accept(ALL) ? null : NameParser.column(t));
    }

    static DeclareCursorStmt declare(Tokens t) {
        t.expect(DECLARE);
        var name = NameParser.column(t);
        var options = EnumSet.noneOf(Token.class);
        while (!t.accept(CURSOR)) {
            switch (t.peek()) {
                case BINARY, SCROLL, INSENSITIVE, ASENSITIVE -> options.add(t.peek());
                case NO -> {
                    t.skip();
                    if (!t.is(SCROLL)) {
                        throw t.syntaxError();
                    }
                    options.add(NO);
                }
                default -> throw t.syntaxError();
            }
            t.skip();
        }
        var isHold = t.accept(WITH);
        if (isHold || t.accept(WITHOUT)) {
            t.expect(HOLD);
        }
        t.expect(FOR);
        return new DeclareCursorStmt(
                name,
                options.contains(BINARY),
                options.contains(SCROLL),
                options.contains(NO),
                options.contains(INSENSITIVE),
                isHold,
                SelectParser.read(t));
    }

    /// Parses FETCH or MOVE.
    static FetchStmt fetch(Tokens t) {
        var isMove = t.is(MOVE);
        t.skip();
        var direction = FetchDirection.FORWARD;
        var count = 1L;
        // Each of these keywords can also be the cursor's name.
        if (!t.peek().isColumnName() || isFollowed(t.peek(1))) {
            switch (t.peek()) {
                case NEXT -> t.skip();
                case PRIOR -> {
                    t.skip();
                    direction = FetchDirection.BACKWARD;
                }
                case FIRST, LAST -> {
                    count = t.take().equals("first") ? 1 : -1;
                    direction = FetchDirection.ABSOLUTE;
                }
                case ABSOLUTE, RELATIVE -> {
                    direction =
                            t.take().equals("absolute")
                                    ? FetchDirection.ABSOLUTE
                                    : FetchDirection.RELATIVE;
                    count = DefinitionParser.signedInteger(t);
                }
                case FORWARD, BACKWARD -> {
                    direction =
                            t.take().equals("forward")
                                    ? FetchDirection.FORWARD
                                    : FetchDirection.BACKWARD;
                    count = isCount(t) ? count(t) : 1;
                }
                case FROM, IN -> {}
                default -> count = count(t);
            }
            if (!t.accept(FROM)) {
                t.accept(IN);
            }
        }
        return new FetchStmt(direction, count, NameParser.column(t), isMove);
    }

    private static boolean isFollowed(Token next) {
        return next != EOF && next != SEMICOLON;
    }

    private static boolean isCount(Tokens t) {
        return t.is(ALL) || t.is(ICONST) || t.is(PLUS) || t.is(MINUS);
    }

    private static long count(Tokens t) {
        return t.accept(ALL) ? Long.MAX_VALUE : DefinitionParser.signedInteger(t);
    }

    static ClosePortalStmt close(Tokens t) {
        t.expect(CLOSE);
        return new ClosePortalStmt(t.accept(ALL) ? null : NameParser.column(t));
    }
}
