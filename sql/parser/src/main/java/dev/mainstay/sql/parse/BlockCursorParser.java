package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.BlockStep.Cursor;
import dev.mainstay.sql.ast.BlockStep.Declaration;
import dev.mainstay.sql.ast.BlockStep.Option;
import dev.mainstay.sql.ast.SessionStmt.FetchDirection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses PL/pgSQL's cursor declarations, OPEN, FETCH and MOVE.
final class BlockCursorParser {

    private static final String ONE = "1";

    private final Tokens t;
    private final BlockTokens text;
    private final BlockStepParser steps;

    BlockCursorParser(BlockTokens text, BlockStepParser steps) {
        this.t = text.t;
        this.text = text;
        this.steps = steps;
    }

    /// `[NO SCROLL] CURSOR [(a int, …)] FOR query;`
    Cursor declaration() {
        var isScroll = scroll();
        text.expectWord("cursor");
        var parameters = new ArrayList<Declaration>();
        if (t.accept(LPAREN)) {
            do {
                int line = text.line();
                var name = text.name();
                var type = TypeNameParser.ofFunction(t);
                parameters.add(
                        new Declaration(name, type, false, false, null, null, List.of(), line));
            } while (t.accept(COMMA));
            t.expect(RPAREN);
        }
        if (!t.accept(FOR)) {
            t.expect(IS);
        }
        var query = text.until();
        t.expect(SEMICOLON);
        return new Cursor(parameters, query, isScroll);
    }

    private @Nullable Boolean scroll() {
        if (t.accept(NO)) {
            text.expectWord("scroll");
            return false;
        }
        return text.acceptWord("scroll") ? true : null;
    }

    BlockStep open(int line) {
        t.skip();
        var cursor = text.target();
        var isScroll = scroll();
        if (!t.accept(FOR)) {
            return new BlockStep.Open(cursor, isScroll, null, null, arguments(), line);
        }
        if (t.accept(EXECUTE)) {
            var dynamic = steps.dynamic();
            return new BlockStep.Open(cursor, isScroll, null, dynamic, List.of(), line);
        }
        return new BlockStep.Open(cursor, isScroll, text.until(), null, List.of(), line);
    }

    /// Parses optional cursor arguments: `(1, name := 2)`.
    List<Option> arguments() {
        var arguments = new ArrayList<Option>();
        if (!t.accept(LPAREN)) {
            return arguments;
        }
        do {
            boolean isNamed = t.peek(1) == COLON_EQUALS || t.peek(1) == EQUALS_GREATER;
            var name = isNamed ? text.name() : "";
            if (isNamed) {
                t.skip();
            }
            arguments.add(new Option(name, text.until(COMMA, RPAREN)));
        } while (t.accept(COMMA));
        t.expect(RPAREN);
        return arguments;
    }

    BlockStep fetch(int line) {
        boolean isMove = text.isWord("move");
        t.skip();
        var direction = FetchDirection.FORWARD;
        var count = ONE;
        if (text.acceptWord("next")) {
            count = ONE;
        } else if (text.acceptWord("prior")) {
            direction = FetchDirection.BACKWARD;
        } else if (text.acceptWord("first")) {
            direction = FetchDirection.ABSOLUTE;
        } else if (text.acceptWord("last")) {
            direction = FetchDirection.ABSOLUTE;
            count = "-1";
        } else if (text.acceptWord("absolute")) {
            direction = FetchDirection.ABSOLUTE;
            count = text.until(FROM, IN);
        } else if (text.acceptWord("relative")) {
            direction = FetchDirection.RELATIVE;
            count = text.until(FROM, IN);
        } else if (text.isWord("forward") || text.isWord("backward")) {
            direction = text.isWord("forward") ? FetchDirection.FORWARD : FetchDirection.BACKWARD;
            t.skip();
            count = t.is(FROM) || t.is(IN) ? ONE : count();
        }
        if (!t.accept(FROM)) {
            t.accept(IN);
        }
        var cursor = text.target();
        return new BlockStep.Fetch(direction, count, cursor, isMove ? null : text.into(), line);
    }

    private String count() {
        return t.accept(ALL) ? Integer.toString(Integer.MAX_VALUE) : text.until(FROM, IN);
    }
}
