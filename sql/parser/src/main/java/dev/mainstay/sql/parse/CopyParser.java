package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.StringValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DefElem.Scalar;
import dev.mainstay.sql.ast.DefElem.Star;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.SessionStmt.CopyStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses COPY.
final class CopyParser {

    private CopyParser() {}

    static CopyStmt read(Tokens t) {
        t.expect(COPY);
        var options = new ArrayList<DefElem>();
        if (t.accept(LPAREN)) {
            var query = StatementParser.preparable(t);
            t.expect(RPAREN);
            t.expect(TO);
            return finish(t, null, query, List.of(), false, options);
        }
        var location = t.location();
        if (t.accept(BINARY)) {
            options.add(DefinitionParser.option("format", "binary", location));
        }
        var table = NameParser.relation(t);
        var columns = NameParser.optionalColumns(t);
        var isFrom = t.accept(FROM);
        if (!isFrom) {
            t.expect(TO);
        }
        return finish(t, table, null, columns, isFrom, options);
    }

    private static CopyStmt finish(
            Tokens t,
            @Nullable RangeVar table,
            @Nullable PreparableStmt query,
            List<String> columns,
            boolean isFrom,
            List<DefElem> options) {
        var isProgram = t.is(PROGRAM);
        t.accept(PROGRAM);
        var location = t.location();
        String file = null;
        if (t.accept(STDIN) || t.accept(STDOUT)) {
            if (isProgram) {
                throw Tokens.error("STDIN/STDOUT not allowed with PROGRAM", location);
            }
        } else {
            file = t.expect(SCONST);
        }
        if (query == null) {
            delimiters(t, options);
        }
        t.accept(WITH);
        if (t.is(LPAREN)) {
            generic(t, options);
        } else {
            for (var option = option(t); option != null; option = option(t)) {
                options.add(option);
            }
        }
        var at = t.location();
        var where = query == null && t.accept(WHERE) ? ExpressionParser.any(t) : null;
        if (where != null && !isFrom) {
            throw Tokens.error("WHERE clause not allowed with COPY TO", at);
        }
        return new CopyStmt(table, query, columns, isFrom, file, options, where);
    }

    private static void delimiters(Tokens t, List<DefElem> options) {
        var location = t.location();
        if (t.accept(USING) || t.is(DELIMITERS)) {
            t.expect(DELIMITERS);
            options.add(DefinitionParser.option("delimiter", t.expect(SCONST), location));
        }
    }

    /// Parses an option in the old syntax, without parentheses.
    private static @Nullable DefElem option(Tokens t) {
        var location = t.location();
        return switch (t.peek()) {
            case BINARY, CSV -> DefinitionParser.option("format", t.take(), location);
            case FREEZE, HEADER -> DefinitionParser.option(t.take(), true, location);
            case DELIMITER, NULL, QUOTE, ESCAPE -> {
                var name = t.take();
                t.accept(AS);
                yield DefinitionParser.option(name, t.expect(SCONST), location);
            }
            case ENCODING -> DefinitionParser.option(t.take(), t.expect(SCONST), location);
            case FORCE -> {
                t.skip();
                if (t.accept(QUOTE)) {
                    yield forced("force_quote", t, location);
                }
                var name = t.accept(NOT) ? "force_not_null" : "force_null";
                t.expect(NULL);
                yield forced(name, t, location);
            }
            default -> null;
        };
    }

    private static DefElem forced(String name, Tokens t, int location) {
        var columns = t.accept(STAR) ? new Star() : new DefElem.Names(NameParser.list(t));
        return new DefElem(null, name, columns, location);
    }

    private static void generic(Tokens t, List<DefElem> options) {
        t.expect(LPAREN);
        do {
            var location = t.location();
            var name = NameParser.label(t);
            options.add(new DefElem(null, name, value(t), location));
        } while (t.accept(COMMA));
        t.expect(RPAREN);
    }

    private static DefElem.@Nullable Value value(Tokens t) {
        return switch (t.peek()) {
            case COMMA, RPAREN -> null;
            case STAR -> {
                t.skip();
                yield new Star();
            }
            case ICONST, FCONST, PLUS, MINUS -> new Scalar(DefinitionParser.number(t));
            case LPAREN -> {
                t.skip();
                var words = t.list(() -> SettingParser.word(t));
                t.expect(RPAREN);
                yield new DefElem.Names(words);
            }
            default -> new Scalar(new StringValue(SettingParser.word(t)));
        };
    }
}
