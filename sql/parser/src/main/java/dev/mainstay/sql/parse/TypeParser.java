package dev.mainstay.sql.parse;

import static dev.mainstay.sql.ast.AlterDomainAction.ADD_CONSTRAINT;
import static dev.mainstay.sql.ast.AlterDomainAction.SET_DEFAULT;
import static dev.mainstay.sql.ast.AlterDomainAction.VALIDATE_CONSTRAINT;
import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.AlterDomainAction;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterDomainStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterEnumStmt;
import dev.mainstay.sql.ast.ObjectStmt.CompositeTypeStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateDomainStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateEnumStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreateRangeStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectStmt.RenameStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableStmt.AlterTableStmt;
import dev.mainstay.sql.ast.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE and ALTER of types and domains.
final class TypeParser {

    private TypeParser() {}

    /// Parses CREATE TYPE, starting at TYPE.
    static Statement create(Tokens t) {
        t.expect(TYPE);
        var location = t.location();
        var name = NameParser.any(t);
        if (!t.accept(AS)) {
            if (!t.is(LPAREN) && !t.is(SEMICOLON) && !t.is(EOF)) {
                throw t.syntaxError();
            }
            return UnsupportedParser.rest(t, "CREATE TYPE of a base type");
        }
        if (t.accept(ENUM)) {
            t.expect(LPAREN);
            List<String> labels = t.is(RPAREN) ? List.of() : t.list(() -> t.expect(SCONST));
            t.expect(RPAREN);
            return new CreateEnumStmt(name, labels);
        }
        if (t.accept(RANGE)) {
            return new CreateRangeStmt(name, DefinitionParser.list(t));
        }
        t.expect(LPAREN);
        List<ColumnDef> attributes =
                t.is(RPAREN) ? List.of() : t.list(() -> DefinitionParser.plainColumn(t));
        t.expect(RPAREN);
        return new CompositeTypeStmt(NameParser.relation(name, location), attributes);
    }

    /// Parses ALTER TYPE, starting at the name.
    static Statement alter(Tokens t) {
        var location = t.location();
        var name = NameParser.any(t);
        if (t.is(RENAME, ATTRIBUTE)) {
            t.skip(2);
            var attribute = NameParser.column(t);
            t.expect(TO);
            var renamed = NameParser.column(t);
            NameParser.behavior(t);
            return new RenameStmt(
                    ObjectType.ATTRIBUTE,
                    ObjectType.TYPE,
                    NameParser.relation(name, location),
                    null,
                    attribute,
                    renamed,
                    false);
        }
        if (t.is(RENAME, VALUE)) {
            t.skip(2);
            var label = t.expect(SCONST);
            t.expect(TO);
            return new AlterEnumStmt(name, label, t.expect(SCONST), null, false, false);
        }
        if (t.is(ADD, VALUE)) {
            t.skip(2);
            return addValue(t, name);
        }
        if (t.is(ADD) || t.is(DROP) || t.is(ALTER)) {
            var actions = new ArrayList<AlterTableCmd>();
            do {
                if (!t.is(ADD) && !t.is(DROP) && !t.is(ALTER)) {
                    throw t.syntaxError();
                }
                actions.add(AlterActionParser.attribute(t));
            } while (t.accept(COMMA));
            return new AlterTableStmt(
                    NameParser.relation(name, location), actions, ObjectType.TYPE, false);
        }
        return common(t, ObjectType.TYPE, name, location);
    }

    private static Statement common(Tokens t, ObjectType kind, List<String> name, int location) {
        var type = new TypeName(name, false, false, List.of(), List.of(), location);
        var object = new ObjectWithArgs(name, null, type);
        var statement = AlterParser.common(t, kind, object, false);
        if (statement != null) {
            return statement;
        }
        if (kind == ObjectType.TYPE && t.is(SET, LPAREN)) {
            return UnsupportedParser.rest(t, "ALTER TYPE");
        }
        throw t.syntaxError();
    }

    private static AlterEnumStmt addValue(Tokens t, List<String> name) {
        var ifNotExists = NameParser.ifNotExists(t);
        var label = t.expect(SCONST);
        var isAfter = t.is(AFTER);
        var neighbor = t.accept(BEFORE) || t.accept(AFTER) ? t.expect(SCONST) : null;
        return new AlterEnumStmt(
                name, null, label, neighbor, isAfter || neighbor == null, ifNotExists);
    }

    /// Parses CREATE DOMAIN, starting at DOMAIN.
    static CreateDomainStmt createDomain(Tokens t) {
        t.expect(DOMAIN);
        var name = NameParser.any(t);
        t.accept(AS);
        var type = TypeNameParser.read(t);
        var rest = ColumnParser.qualifiers(t, null);
        return new CreateDomainStmt(name, type, rest.collation(), rest.constraints());
    }

    /// Parses ALTER DOMAIN, starting at the name.
    static Statement alterDomain(Tokens t) {
        var location = t.location();
        var name = NameParser.any(t);
        switch (t.peek()) {
            case SET, DROP -> {
                if (t.peek(1) == SCHEMA) {
                    break;
                }
                var isSet = t.is(SET);
                t.skip();
                if (t.accept(DEFAULT)) {
                    return domain(
                            SET_DEFAULT, name, null, isSet ? ExpressionParser.any(t) : null, null);
                }
                if (!isSet && t.is(CONSTRAINT)) {
                    t.skip();
                    var ifExists = NameParser.ifExists(t);
                    var constraint = NameParser.column(t);
                    NameParser.behavior(t);
                    return new AlterDomainStmt(
                            AlterDomainAction.DROP_CONSTRAINT,
                            name,
                            constraint,
                            null,
                            null,
                            ifExists);
                }
                t.expect(NOT, NULL);
                return domain(
                        isSet ? AlterDomainAction.SET_NOT_NULL : AlterDomainAction.DROP_NOT_NULL,
                        name,
                        null,
                        null,
                        null);
            }
            case ADD -> {
                t.skip();
                if (t.is(NOT) || (t.is(CONSTRAINT) && t.peek(2) == NOT)) {
                    var given = DefinitionParser.name(t, CONSTRAINT);
                    t.expect(NOT, NULL);
                    return domain(AlterDomainAction.SET_NOT_NULL, name, given, null, null);
                }
                return domain(ADD_CONSTRAINT, name, null, null, ConstraintParser.ofTable(t));
            }
            case VALIDATE -> {
                t.skip();
                t.expect(CONSTRAINT);
                return domain(VALIDATE_CONSTRAINT, name, NameParser.column(t), null, null);
            }
            case RENAME -> {
                if (t.peek(1) == CONSTRAINT) {
                    return renameConstraint(t, name, location);
                }
            }
            default -> {}
        }
        return common(t, ObjectType.DOMAIN, name, location);
    }

    private static Statement renameConstraint(Tokens t, List<String> domain, int location) {
        t.skip(2);
        var constraint = NameParser.column(t);
        t.expect(TO);
        var type = new TypeName(domain, false, false, List.of(), List.of(), location);
        return new RenameStmt(
                ObjectType.DOMCONSTRAINT,
                null,
                null,
                new ObjectWithArgs(domain, null, type),
                constraint,
                NameParser.column(t),
                false);
    }

    private static AlterDomainStmt domain(
            AlterDomainAction action,
            List<String> name,
            @Nullable String constraintName,
            @Nullable Expression value,
            @Nullable Constraint constraint) {
        return new AlterDomainStmt(action, name, constraintName, value, constraint, false);
    }
}
