package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.ADD;
import static dev.mainstay.sql.parse.Token.ALTER;
import static dev.mainstay.sql.parse.Token.COMMA;
import static dev.mainstay.sql.parse.Token.CONFIGURATION;
import static dev.mainstay.sql.parse.Token.DICTIONARY;
import static dev.mainstay.sql.parse.Token.DROP;
import static dev.mainstay.sql.parse.Token.FOR;
import static dev.mainstay.sql.parse.Token.MAPPING;
import static dev.mainstay.sql.parse.Token.REPLACE;
import static dev.mainstay.sql.parse.Token.SEARCH;
import static dev.mainstay.sql.parse.Token.WITH;

import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt;
import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt.MappingAction;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE and ALTER of text search configurations and dictionaries.
final class TextSearchParser {

    private TextSearchParser() {}

    /// Parses from TEXT on. Returns null for a parser or a template, which need functions in C.
    static @Nullable Statement create(Tokens t) {
        if (t.peek(1) != SEARCH || (t.peek(2) != CONFIGURATION && t.peek(2) != DICTIONARY)) {
            return null;
        }
        return new TextSearchStmt.Create(
                ObjectParser.anyKind(t), NameParser.any(t), DefinitionParser.list(t));
    }

    /// Parses what follows the kind of object.
    static Statement alter(Tokens t, ObjectType kind) {
        var object = ObjectParser.name(t, kind);
        var common = AlterParser.common(t, kind, object, false);
        if (common != null) {
            return common;
        }
        return kind == ObjectType.TSDICTIONARY
                ? new TextSearchStmt.AlterDictionary(object.names(), DefinitionParser.list(t))
                : mapping(t, object.names());
    }

    private static Statement mapping(Tokens t, List<String> name) {
        var verb = t.peek();
        if (verb != ADD && verb != ALTER && verb != DROP) {
            throw t.syntaxError();
        }
        t.skip();
        t.expect(MAPPING);
        boolean ifExists = verb == DROP && NameParser.ifExists(t);
        List<String> tokens = List.of();
        if (verb != ALTER || !t.is(REPLACE)) {
            t.expect(FOR);
            tokens = NameParser.list(t);
        }
        if (verb == DROP) {
            return new TextSearchStmt.AlterMapping(
                    name, MappingAction.DROP, tokens, List.of(), ifExists);
        }
        var action =
                verb == ADD
                        ? MappingAction.ADD
                        : t.accept(REPLACE) ? MappingAction.REPLACE : MappingAction.SET;
        var dictionaries = new ArrayList<List<String>>();
        if (action == MappingAction.REPLACE) {
            dictionaries.add(NameParser.any(t));
        }
        t.expect(WITH);
        do {
            dictionaries.add(NameParser.any(t));
        } while (action != MappingAction.REPLACE && t.accept(COMMA));
        return new TextSearchStmt.AlterMapping(name, action, tokens, dictionaries, false);
    }
}
