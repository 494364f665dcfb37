package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.BlockStep.Branch;
import dev.mainstay.sql.ast.BlockStep.Dynamic;
import dev.mainstay.sql.ast.BlockStep.Into;
import dev.mainstay.sql.ast.BlockStep.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Parses the statements of a PL/pgSQL block.
final class BlockStepParser {

    private static final Set<String> LEVELS =
            Set.of("debug", "log", "info", "notice", "warning", "exception");

    private static final Set<String> OPTIONS =
            Set.of(
                    "errcode",
                    "message",
                    "detail",
                    "hint",
                    "column",
                    "constraint",
                    "datatype",
                    "table",
                    "schema");

    private final Tokens t;
    private final BlockTokens text;
    private final BlockParser blocks;
    private final BlockLoopParser loops;

    BlockStepParser(BlockTokens text, BlockParser blocks) {
        this.t = text.t;
        this.text = text;
        this.blocks = blocks;
        this.loops = new BlockLoopParser(text, this, blocks);
    }

    List<BlockStep> list() {
        var steps = new ArrayList<BlockStep>();
        while (!isEnd()) {
            steps.add(step());
            t.expect(SEMICOLON);
        }
        return steps;
    }

    private boolean isEnd() {
        return t.is(END)
                || t.is(EOF)
                || t.is(WHEN)
                || t.is(ELSE)
                || text.isWord("exception")
                || text.isWord("elsif")
                || text.isWord("elseif");
    }

    private BlockStep step() {
        int line = text.line();
        var label = blocks.label();
        if (blocks.isBlock()) {
            return blocks.block(label);
        }
        if (loops.isLoop()) {
            return loops.read(label);
        }
        if (label != null) {
            throw t.syntaxError();
        }
        if (text.isAssignment()) {
            var target = text.target();
            t.skip();
            return new BlockStep.Assign(target, text.until(), line);
        }
        if (t.is(NULL, SEMICOLON)) {
            t.skip();
            return new BlockStep.NullStatement(line);
        }
        return t.accept(IF) ? branches(line) : t.is(CASE) ? choice(line) : word(line);
    }

    private BlockStep word(int line) {
        var word = t.is(SCONST) ? "" : t.value().toLowerCase(Locale.ROOT);
        return switch (word) {
            case "raise" -> {
                t.skip();
                yield raise(line);
            }
            case "perform" -> {
                t.skip();
                yield new BlockStep.Perform(text.until(), line);
            }
            case "execute" -> execute(line);
            case "return" -> returned(line);
            case "exit", "continue" -> leave(line);
            case "assert" -> {
                t.skip();
                var condition = text.until(COMMA);
                yield new BlockStep.Assert(condition, t.accept(COMMA) ? text.until() : null, line);
            }
            case "open" -> new BlockCursorParser(text, this).open(line);
            case "fetch", "move" -> new BlockCursorParser(text, this).fetch(line);
            case "close" -> {
                t.skip();
                yield new BlockStep.Close(text.target(), line);
            }
            case "get" -> diagnose(line);
            case "commit", "rollback" -> end(line);
            default -> sql(line);
        };
    }

    private BlockStep sql(int line) {
        var statement = text.statement();
        if (statement.text().isEmpty()) {
            throw t.syntaxError();
        }
        return new BlockStep.Sql(statement.text(), statement.into(), line);
    }

    private BlockStep end(int line) {
        boolean isCommit = t.is(COMMIT);
        t.skip();
        boolean isChained = false;
        if (t.accept(Token.AND)) {
            isChained = !t.accept(Token.NO);
            t.expect(Token.CHAIN);
        }
        return new BlockStep.EndTransaction(isCommit, isChained, line);
    }

    private BlockStep branches(int line) {
        var branches = new ArrayList<Branch>();
        do {
            var condition = text.until(THEN);
            t.expect(THEN);
            branches.add(new Branch(condition, list()));
        } while (text.acceptWord("elsif") || text.acceptWord("elseif"));
        var otherwise = t.accept(ELSE) ? list() : List.<BlockStep>of();
        t.expect(END);
        t.expect(IF);
        return new BlockStep.If(branches, otherwise, line);
    }

    private BlockStep choice(int line) {
        t.expect(CASE);
        var operand = t.is(WHEN) ? null : text.until(WHEN);
        var branches = new ArrayList<Branch>();
        while (t.accept(WHEN)) {
            var condition = text.until(THEN);
            t.expect(THEN);
            branches.add(new Branch(condition, list()));
        }
        if (branches.isEmpty()) {
            throw t.syntaxError();
        }
        var otherwise = t.accept(ELSE) ? list() : null;
        t.expect(END);
        t.expect(CASE);
        return new BlockStep.Case(operand, branches, otherwise, line);
    }

    /// Parses `text USING a, b`, starting at the text.
    Dynamic dynamic(String... ends) {
        var all = new ArrayList<>(List.of(ends));
        all.add("into");
        all.add("using");
        var words = all.toArray(String[]::new);
        return new Dynamic(text.untilWord(words), arguments(words));
    }

    private List<String> arguments(String... ends) {
        return t.accept(USING)
                ? t.list(() -> text.until(() -> t.is(COMMA) || isAny(ends)))
                : List.of();
    }

    private boolean isAny(String... words) {
        for (var word : words) {
            if (text.isWord(word)) {
                return true;
            }
        }
        return false;
    }

    private BlockStep execute(int line) {
        t.expect(EXECUTE);
        var statement = dynamic();
        Into into = t.is(INTO) ? text.into() : null;
        if (t.is(USING) && statement.arguments().isEmpty()) {
            statement = new Dynamic(statement.text(), arguments("into"));
        }
        return new BlockStep.Execute(statement, into, line);
    }

    private BlockStep returned(int line) {
        t.skip();
        if (t.is(SEMICOLON)) {
            return new BlockStep.Return(null, line);
        }
        if (t.is(NEXT)) {
            t.skip();
            return new BlockStep.ReturnNext(t.is(SEMICOLON) ? null : text.until(), line);
        }
        if (text.isWord("query") && !isOperator(t.peek(1))) {
            t.skip();
            if (t.accept(EXECUTE)) {
                return new BlockStep.ReturnQuery(null, dynamic(), line);
            }
            return new BlockStep.ReturnQuery(text.until(), null, line);
        }
        return new BlockStep.Return(text.until(), line);
    }

    /// Returns true if the token after `RETURN query` shows that `query` is a variable.
    private static boolean isOperator(Token next) {
        return switch (next) {
            case SEMICOLON, DOT, PLUS, MINUS, STAR, SLASH, OP, TYPECAST, LBRACKET, EQUALS -> true;
            default -> false;
        };
    }

    private BlockStep leave(int line) {
        boolean isContinue = text.isWord("continue");
        t.skip();
        var label = t.is(SEMICOLON) || t.is(WHEN) ? null : text.name();
        var condition = t.accept(WHEN) ? text.until() : null;
        return new BlockStep.Exit(isContinue, label, condition, line);
    }

    private BlockStep diagnose(int line) {
        t.skip();
        boolean isStacked = text.acceptWord("stacked");
        if (!isStacked) {
            text.acceptWord("current");
        }
        text.expectWord("diagnostics");
        var items = new ArrayList<Option>();
        do {
            var target = text.target();
            if (!t.accept(COLON_EQUALS)) {
                t.expect(EQUALS);
            }
            items.add(new Option(target, text.name()));
        } while (t.accept(COMMA));
        return new BlockStep.GetDiagnostics(isStacked, items, line);
    }

    private BlockStep raise(int line) {
        var level = "exception";
        if (!t.is(SCONST) && LEVELS.contains(t.value().toLowerCase(Locale.ROOT))) {
            level = t.take().toLowerCase(Locale.ROOT);
        }
        String condition = null;
        String format = null;
        var arguments = new ArrayList<String>();
        if (t.is(SCONST)) {
            format = t.take();
            while (t.accept(COMMA)) {
                arguments.add(text.until(COMMA, USING));
            }
        } else if (text.acceptWord("sqlstate")) {
            condition = t.expect(SCONST);
        } else if (!t.is(SEMICOLON) && !t.is(USING)) {
            condition = text.name();
        }
        return new BlockStep.Raise(level, condition, format, arguments, options(), line);
    }

    private List<Option> options() {
        var options = new ArrayList<Option>();
        if (!t.accept(USING)) {
            return options;
        }
        do {
            int location = t.location();
            var name = text.name().toLowerCase(Locale.ROOT);
            if (!OPTIONS.contains(name)) {
                throw Tokens.error(
                        "unrecognized RAISE statement option at or near \"" + name + "\"",
                        location);
            }
            if (!t.accept(COLON_EQUALS)) {
                t.expect(EQUALS);
            }
            options.add(new Option(name, text.until(COMMA)));
        } while (t.accept(COMMA));
        return options;
    }
}
