package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.Statement.UnsupportedStmt;
import dev.mainstay.sql.ast.TableRef;
import java.util.List;
import java.util.Locale;

/// Recognizes unsupported statements by their first keywords, and skips to their end. Skips the
/// arguments of the SQL/XML functions likewise.
final class UnsupportedParser {

    private static final String KINDS =
            """
            access method, aggregate, cast, collation, constraint trigger, conversion, \
            default conversion, event trigger, extension, foreign data wrapper, \
            foreign table, language, \
            operator, operator class, operator family, rule, server, \
            statistics, tablespace, text search configuration, \
            text search dictionary, text search parser, text search template, transform, trigger, \
            type, user mapping,\
            """;

    private UnsupportedParser() {}

    /// Parses a statement, starting at the object kind after `verb`.
    static Statement read(Tokens t, String verb) {
        boolean isReplacing = t.accept(OR);
        if (isReplacing) {
            t.expect(REPLACE);
        }
        while (t.is(TRUSTED) || t.is(PROCEDURAL)) {
            t.skip();
        }
        if (verb.equals("CREATE") && t.value().equals("language") && t.value(1).equals("plpgsql")) {
            // Old dumps and installers create PL/pgSQL this way, which means its extension.
            t.skip(2);
            return new ObjectStmt.CreateExtensionStmt("plpgsql", isReplacing, List.of());
        }
        var kind = t.value();
        if (!isKind(kind)) {
            throw t.syntaxError();
        }
        for (var i = 1; i < 4 && isKind(kind + " " + t.value(i)); i++) {
            kind += " " + t.value(i);
        }
        if (!KINDS.contains(" " + kind + ",") && !KINDS.startsWith(kind + ",")) {
            t.skip(kind.split(" ", -1).length);
            throw t.syntaxError();
        }
        var name =
                switch (kind) {
                    case "constraint trigger" -> "trigger";
                    case "default conversion" -> "conversion";
                    default -> kind;
                };
        return rest(t, verb + " " + name.toUpperCase(Locale.ROOT));
    }

    /// Returns true if the words are the beginning of an object kind.
    private static boolean isKind(String words) {
        return KINDS.startsWith(words + " ")
                || KINDS.startsWith(words + ",")
                || KINDS.contains(", " + words + " ")
                || KINDS.contains(", " + words + ",");
    }

    static Expression xmlFunction(Tokens t) {
        int location = t.location();
        skipCall(t);
        return new Expression.XmlExpr(location);
    }

    static TableRef xmlTable(Tokens t) {
        skipCall(t);
        return new TableRef.RangeTableFunc(FromParser.alias(t));
    }

    private static void skipCall(Tokens t) {
        t.skip();
        t.expect(LPAREN);
        for (int depth = 1; depth > 0; t.skip()) {
            if (t.is(EOF) || t.is(SEMICOLON)) {
                throw t.syntaxError();
            }
            depth += t.is(LPAREN) ? 1 : t.is(RPAREN) ? -1 : 0;
        }
    }

    /// Skips to the end of the current statement.
    static UnsupportedStmt rest(Tokens t, String what) {
        var depth = 0;
        while (!t.is(EOF) && (depth > 0 || !t.is(SEMICOLON))) {
            if (t.is(LPAREN)) {
                depth++;
            } else if (t.is(RPAREN) && --depth < 0) {
                throw t.syntaxError();
            }
            t.skip();
        }
        if (depth > 0) {
            throw t.syntaxError();
        }
        return new UnsupportedStmt(what);
    }
}
