package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterPublicationAction;
import dev.mainstay.sql.ast.ObjectStmt.AlterPublicationStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatePublicationStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectStmt.PublicationObjects;
import dev.mainstay.sql.ast.ObjectStmt.PublicationTable;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE and ALTER PUBLICATION.
final class PublicationParser {
    private static final PublicationObjects NONE = new PublicationObjects(List.of(), List.of());

    private PublicationParser() {}

    /// Parses CREATE PUBLICATION, starting at PUBLICATION.
    static CreatePublicationStmt create(Tokens t) {
        t.expect(PUBLICATION);
        var name = NameParser.column(t);
        var isForAllTables = t.accept(FOR, ALL);
        if (isForAllTables) {
            t.expect(TABLES);
        }
        var objects = !isForAllTables && t.accept(FOR) ? objects(t) : NONE;
        var options = t.accept(WITH) ? DefinitionParser.list(t) : List.<DefElem>of();
        return new CreatePublicationStmt(name, isForAllTables, objects, options);
    }

    /// Parses ALTER PUBLICATION, starting at the name.
    static Statement alter(Tokens t) {
        var name = NameParser.column(t);
        if (t.is(RENAME) || t.is(OWNER)) {
            var object = new ObjectWithArgs(List.of(name));
            var statement = AlterParser.common(t, ObjectType.PUBLICATION, object, false);
            if (statement != null) {
                return statement;
            }
        }
        if (t.is(SET, LPAREN)) {
            t.skip();
            return new AlterPublicationStmt(
                    name, AlterPublicationAction.OPTIONS, NONE, DefinitionParser.list(t));
        }
        var action =
                switch (t.peek()) {
                    case ADD -> AlterPublicationAction.ADD;
                    case SET -> AlterPublicationAction.SET;
                    case DROP -> AlterPublicationAction.DROP;
                    default -> throw t.syntaxError();
                };
        t.skip();
        return new AlterPublicationStmt(name, action, objects(t), List.of());
    }

    /// Parses a list of tables and schemas. A name without keywords is of the kind before it.
    private static PublicationObjects objects(Tokens t) {
        var tables = new ArrayList<PublicationTable>();
        var schemas = new ArrayList<@Nullable String>();
        if (!t.is(TABLE) && !t.is(TABLES, IN)) {
            var location = t.location();
            if (!t.accept(CURRENT_SCHEMA)) {
                table(t);
            }
            throw Tokens.error("invalid publication object list", location)
                    .withDetail(
                            "One of TABLE or TABLES IN SCHEMA must be specified before a"
                                    + " standalone table or schema name.");
        }
        var isSchema = false;
        do {
            if (t.accept(TABLES, IN)) {
                t.expect(SCHEMA);
                isSchema = true;
                schemas.add(t.accept(CURRENT_SCHEMA) ? null : NameParser.column(t));
            } else if (t.accept(TABLE)) {
                isSchema = false;
                tables.add(table(t));
            } else if (isSchema) {
                schemas.add(furtherSchema(t));
            } else if (t.is(CURRENT_SCHEMA)) {
                throw Tokens.error("invalid table name", t.location());
            } else {
                tables.add(table(t));
            }
        } while (t.accept(COMMA));
        return new PublicationObjects(tables, schemas);
    }

    private static PublicationTable table(Tokens t) {
        var relation = FromParser.relation(t);
        var columns = NameParser.optionalColumns(t);
        Expression where = null;
        if (t.accept(WHERE)) {
            where = ExpressionParser.inParentheses(t);
        }
        return new PublicationTable(relation, columns, where);
    }

    /// Parses a schema after a comma, where the grammar allows all that a table may have.
    private static @Nullable String furtherSchema(Tokens t) {
        var location = t.location();
        if (t.accept(CURRENT_SCHEMA)) {
            return null;
        }
        var start = t.index();
        var table = table(t);
        if (table.whereClause() != null) {
            throw Tokens.error("WHERE clause not allowed for schema", location);
        }
        if (!table.columns().isEmpty()) {
            throw Tokens.error("column specification not allowed for schema", location);
        }
        if (t.index() != start + 1) {
            throw Tokens.error("invalid schema name", location);
        }
        return table.relation().relname();
    }
}
