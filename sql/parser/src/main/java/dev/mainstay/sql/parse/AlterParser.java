package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterObjectSchemaStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterOwnerStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectStmt.RenameStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.SessionStmt.AlterSystemStmt;
import dev.mainstay.sql.ast.Statement;
import org.jspecify.annotations.Nullable;

/// Parses ALTER, by dispatching on the kind of object.
final class AlterParser {

    private AlterParser() {}

    static Statement read(Tokens t) {
        t.expect(ALTER);
        switch (t.peek()) {
            case ROLE, USER, GROUP -> {
                return t.is(USER, MAPPING)
                        ? UnsupportedParser.read(t, "ALTER")
                        : RoleParser.alter(t);
            }
            case DEFAULT -> {
                return GrantParser.defaults(t);
            }
            case SYSTEM -> {
                t.skip();
                return new AlterSystemStmt(SettingParser.setOrReset(t));
            }
            case DATABASE -> {
                t.skip();
                return DatabaseParser.alter(t);
            }
            default -> {}
        }
        if (t.is(COLUMN) || t.is(CONSTRAINT) || t.is(CAST)) {
            throw t.syntaxError();
        }
        var from = t.index();
        var kind = ObjectParser.anyKind(t);
        return switch (kind) {
            case TABLE, VIEW, MATVIEW, INDEX, SEQUENCE, FOREIGN_TABLE ->
                    AlterTableParser.read(t, kind);
            case FUNCTION, PROCEDURE, ROUTINE -> RoutineParser.alter(t, kind);
            case POLICY -> {
                var alter = PolicyParser.alter(t);
                yield alter == null ? named(t, kind, from) : alter;
            }
            case PUBLICATION -> PublicationParser.alter(t);
            case SUBSCRIPTION -> SubscriptionParser.alter(t);
            case TSCONFIGURATION, TSDICTIONARY -> TextSearchParser.alter(t, kind);
            case TYPE -> TypeParser.alter(t);
            case EXTENSION -> ExtensionParser.alter(t);
            case DOMAIN -> TypeParser.alterDomain(t);
            default -> named(t, kind, from);
        };
    }

    /// Parses ALTER of an object for which we support only RENAME TO, OWNER TO and SET SCHEMA.
    private static Statement named(Tokens t, ObjectType kind, int from) {
        var canBeMissing = kind == ObjectType.POLICY || kind == ObjectType.STATISTIC_EXT;
        var ifExists = canBeMissing && NameParser.ifExists(t);
        var object = ObjectParser.name(t, kind);
        if (kind == ObjectType.COLLATION && t.accept(REFRESH, VERSION)) {
            return new ObjectStmt.RefreshCollationStmt(kind, object.names());
        }
        if (kind == ObjectType.STATISTIC_EXT && t.accept(SET, STATISTICS)) {
            int target = t.accept(DEFAULT) ? -1 : DefinitionParser.signedInteger(t);
            return new ObjectStmt.AlterStatsStmt(object.names(), target, ifExists);
        }
        if (kind == ObjectType.STATISTIC_EXT && ifExists) {
            throw t.syntaxError();
        }
        var statement = common(t, kind, object, ifExists);
        if (statement != null) {
            return statement;
        }
        if (kind == ObjectType.OPERATOR) {
            t.expect(SET);
            return new ObjectStmt.AlterOperatorStmt(object, DefinitionParser.list(t));
        }
        switch (kind) {
            case SCHEMA,
                    COLLATION,
                    STATISTIC_EXT,
                    LANGUAGE,
                    CONVERSION,
                    AGGREGATE,
                    POLICY,
                    RULE,
                    LARGEOBJECT,
                    TABCONSTRAINT,
                    COLUMN ->
                    throw t.syntaxError();
            default -> t.rewind(from);
        }
        return UnsupportedParser.read(t, "ALTER");
    }

    /// Parses RENAME TO, OWNER TO or SET SCHEMA. Returns null if something else follows.
    static @Nullable Statement common(
            Tokens t, ObjectType kind, ObjectWithArgs object, boolean ifExists) {
        if (t.accept(RENAME)) {
            t.expect(TO);
            return new RenameStmt(kind, null, null, object, null, NameParser.column(t), ifExists);
        }
        if (t.accept(OWNER)) {
            t.expect(TO);
            return new AlterOwnerStmt(kind, object, NameParser.role(t));
        }
        if (t.is(SET, SCHEMA)) {
            t.skip(2);
            return new AlterObjectSchemaStmt(kind, null, object, NameParser.column(t), ifExists);
        }
        if (t.is(DEPENDS) || t.is(NO, DEPENDS)) {
            return UnsupportedParser.rest(t, "ALTER " + kind.keywords());
        }
        return null;
    }
}
