package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterDatabaseSetStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterDatabaseStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateExtensionStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateSchemaStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatedbStmt;
import dev.mainstay.sql.ast.ObjectStmt.DropdbStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import java.util.ArrayList;
import java.util.List;

/// Parses statements about databases, schemas, collations and extensions.
final class DatabaseParser {

    private DatabaseParser() {}

    /// Parses CREATE DATABASE, starting at DATABASE.
    static CreatedbStmt create(Tokens t) {
        t.expect(DATABASE);
        var name = NameParser.column(t);
        t.accept(WITH);
        return new CreatedbStmt(name, options(t));
    }

    /// Parses database options: `name [=] value`, without commas.
    private static List<DefElem> options(Tokens t) {
        var options = new ArrayList<DefElem>();
        while (true) {
            var location = t.location();
            String name;
            if (t.accept(CONNECTION)) {
                t.expect(LIMIT);
                name = "connection_limit";
            } else if (isOption(t.peek())) {
                name = t.take();
            } else {
                return options;
            }
            t.accept(EQUALS);
            if (t.accept(DEFAULT)) {
                options.add(DefinitionParser.option(name, (Constant) null, location));
            } else if (t.is(ICONST) || t.is(PLUS) || t.is(MINUS)) {
                options.add(
                        DefinitionParser.option(
                                name,
                                new IntegerValue(DefinitionParser.signedInteger(t)),
                                location));
            } else {
                options.add(DefinitionParser.option(name, SettingParser.word(t), location));
            }
        }
    }

    private static boolean isOption(Token token) {
        return switch (token) {
            case IDENT, ENCODING, LOCATION, OWNER, TABLESPACE, TEMPLATE -> true;
            default -> false;
        };
    }

    /// Parses DROP DATABASE, starting after DATABASE.
    static DropdbStmt drop(Tokens t) {
        var ifExists = NameParser.ifExists(t);
        var name = NameParser.column(t);
        var options = new ArrayList<DefElem>();
        if (t.is(WITH) || t.is(LPAREN)) {
            t.accept(WITH);
            t.expect(LPAREN);
            do {
                var location = t.location();
                options.add(DefinitionParser.option(t.expect(FORCE), true, location));
            } while (t.accept(COMMA));
            t.expect(RPAREN);
        }
        return new DropdbStmt(name, ifExists, options);
    }

    /// Parses ALTER DATABASE, starting at the name.
    static Statement alter(Tokens t) {
        var name = NameParser.column(t);
        if (t.is(SET, TABLESPACE)) {
            t.skip();
            return new AlterDatabaseStmt(name, options(t));
        }
        if (t.is(SET) || t.is(RESET)) {
            return new AlterDatabaseSetStmt(name, SettingParser.setOrReset(t));
        }
        if (t.accept(REFRESH)) {
            t.expect(COLLATION, VERSION);
            return new ObjectStmt.RefreshCollationStmt(ObjectType.DATABASE, List.of(name));
        }
        var object = new ObjectWithArgs(List.of(name));
        var isNamed = t.is(RENAME) || (t.is(OWNER) && t.peek(1) != EQUALS);
        var statement = isNamed ? AlterParser.common(t, ObjectType.DATABASE, object, false) : null;
        if (statement != null) {
            return statement;
        }
        t.accept(WITH);
        return new AlterDatabaseStmt(name, options(t));
    }

    /// Parses CREATE SCHEMA, starting at SCHEMA.
    static CreateSchemaStmt createSchema(Tokens t) {
        t.expect(SCHEMA);
        var ifNotExists = NameParser.ifNotExists(t);
        var isNamed = !t.is(AUTHORIZATION);
        var name = isNamed ? NameParser.column(t) : null;
        var owner = t.accept(AUTHORIZATION) ? NameParser.role(t) : null;
        var elements = new ArrayList<Statement>();
        while (t.is(CREATE) || t.is(GRANT)) {
            if (ifNotExists) {
                throw Tokens.unsupported(
                        "CREATE SCHEMA IF NOT EXISTS cannot include schema elements", t.location());
            }
            elements.add(StatementParser.read(t));
        }
        return new CreateSchemaStmt(name, owner, elements, ifNotExists);
    }

    /// Parses CREATE COLLATION, starting at COLLATION.
    static Statement createCollation(Tokens t) {
        t.expect(COLLATION);
        var ifNotExists = NameParser.ifNotExists(t);
        var name = NameParser.any(t);
        var location = t.location();
        var options =
                t.accept(FROM)
                        ? List.of(
                                new DefElem(
                                        null,
                                        "from",
                                        new DefElem.Names(NameParser.any(t)),
                                        location))
                        : DefinitionParser.list(t);
        return new ObjectStmt.CreateCollationStmt(name, options, ifNotExists);
    }

    /// Parses CREATE EXTENSION, starting at EXTENSION.
    static CreateExtensionStmt createExtension(Tokens t) {
        t.expect(EXTENSION);
        var ifNotExists = NameParser.ifNotExists(t);
        var name = NameParser.column(t);
        t.accept(WITH);
        var options = new ArrayList<DefElem>();
        while (true) {
            var location = t.location();
            switch (t.peek()) {
                case SCHEMA -> {
                    var option = t.take();
                    options.add(DefinitionParser.option(option, NameParser.column(t), location));
                }
                case VERSION -> {
                    var option = t.take();
                    options.add(
                            DefinitionParser.option(
                                    option, SettingParser.wordOrString(t), location));
                }
                case CASCADE -> options.add(DefinitionParser.option(t.take(), true, location));
                case FROM ->
                        throw Tokens.unsupported(
                                "CREATE EXTENSION ... FROM is no longer supported", location);
                default -> {
                    return new CreateExtensionStmt(name, ifNotExists, options);
                }
            }
        }
    }
}
