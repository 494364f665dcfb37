package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.ObjectStmt.CommentStmt;
import dev.mainstay.sql.ast.ObjectStmt.DropStmt;
import dev.mainstay.sql.ast.ObjectStmt.FunctionParameterMode;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.RoleStmt.DropOwnedStmt;
import dev.mainstay.sql.ast.RoleStmt.DropRoleStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses references to objects of any kind, as in DROP, COMMENT ON, ALTER and GRANT: the keywords
/// of the kind, then a name whose form depends on the kind.
final class ObjectParser {

    private ObjectParser() {}

    /// Parses the keywords of an object kind. Returns null, and consumes nothing, if there are
    /// none.
    static @Nullable ObjectType kind(Tokens t) {
        var words = 1;
        var type =
                switch (t.peek()) {
                    case AGGREGATE -> ObjectType.AGGREGATE;
                    case CAST -> ObjectType.CAST;
                    case COLLATION -> ObjectType.COLLATION;
                    case COLUMN -> ObjectType.COLUMN;
                    case CONSTRAINT -> ObjectType.TABCONSTRAINT;
                    case CONVERSION -> ObjectType.CONVERSION;
                    case DATABASE -> ObjectType.DATABASE;
                    case DOMAIN -> ObjectType.DOMAIN;
                    case EXTENSION -> ObjectType.EXTENSION;
                    case FUNCTION -> ObjectType.FUNCTION;
                    case INDEX -> ObjectType.INDEX;
                    case LANGUAGE -> ObjectType.LANGUAGE;
                    case POLICY -> ObjectType.POLICY;
                    case PROCEDURE -> ObjectType.PROCEDURE;
                    case PUBLICATION -> ObjectType.PUBLICATION;
                    case ROLE -> ObjectType.ROLE;
                    case ROUTINE -> ObjectType.ROUTINE;
                    case RULE -> ObjectType.RULE;
                    case SCHEMA -> ObjectType.SCHEMA;
                    case SEQUENCE -> ObjectType.SEQUENCE;
                    case SERVER -> ObjectType.FOREIGN_SERVER;
                    case STATISTICS -> ObjectType.STATISTIC_EXT;
                    case SUBSCRIPTION -> ObjectType.SUBSCRIPTION;
                    case TABLE -> ObjectType.TABLE;
                    case TABLESPACE -> ObjectType.TABLESPACE;
                    case TRANSFORM -> ObjectType.TRANSFORM;
                    case TRIGGER -> ObjectType.TRIGGER;
                    case TYPE -> ObjectType.TYPE;
                    case VIEW -> ObjectType.VIEW;
                    default -> null;
                };
        if (type == null) {
            type = longKind(t);
            words = type == ObjectType.FDW || t.is(TEXT) ? 3 : 2;
        }
        if (type != null) {
            t.skip(words);
        }
        return type;
    }

    private static @Nullable ObjectType longKind(Tokens t) {
        var next = t.peek(1);
        return switch (t.peek()) {
            case ACCESS -> next == METHOD ? ObjectType.ACCESS_METHOD : null;
            case EVENT -> next == TRIGGER ? ObjectType.EVENT_TRIGGER : null;
            case FOREIGN -> {
                if (next == TABLE) {
                    yield ObjectType.FOREIGN_TABLE;
                }
                yield next == DATA && t.value(2).equals("wrapper") ? ObjectType.FDW : null;
            }
            case LARGE -> next == OBJECT ? ObjectType.LARGEOBJECT : null;
            case MATERIALIZED -> next == VIEW ? ObjectType.MATVIEW : null;
            case OPERATOR ->
                    next == CLASS
                            ? ObjectType.OPCLASS
                            : next == FAMILY ? ObjectType.OPFAMILY : null;
            case PROCEDURAL -> next == LANGUAGE ? ObjectType.LANGUAGE : null;
            case TEXT ->
                    next != SEARCH
                            ? null
                            : switch (t.peek(2)) {
                                case CONFIGURATION -> ObjectType.TSCONFIGURATION;
                                case DICTIONARY -> ObjectType.TSDICTIONARY;
                                case PARSER -> ObjectType.TSPARSER;
                                case TEMPLATE -> ObjectType.TSTEMPLATE;
                                default -> null;
                            };
            default -> null;
        };
    }

    /// Parses an object kind, including OPERATOR. Throws if there is none.
    static ObjectType anyKind(Tokens t) {
        var kind = kind(t);
        if (kind != null) {
            return kind;
        }
        if (t.accept(MATERIALIZED)) {
            t.expect(VIEW);
        }
        t.expect(OPERATOR);
        return ObjectType.OPERATOR;
    }

    /// Parses the name of an object of this kind.
    static ObjectWithArgs name(Tokens t, ObjectType kind) {
        return switch (kind) {
            case TYPE, DOMAIN, DOMCONSTRAINT -> type(t);
            case FUNCTION, PROCEDURE, ROUTINE -> function(t);
            case AGGREGATE -> aggregate(t);
            case OPERATOR -> operator(t);
            case OPCLASS, OPFAMILY -> {
                var names = new ArrayList<>(NameParser.any(t));
                t.expect(USING);
                names.addFirst(NameParser.column(t));
                yield new ObjectWithArgs(names);
            }
            case POLICY, RULE, TRIGGER, TABCONSTRAINT -> ofTable(t, kind);
            case CAST -> cast(t);
            case TRANSFORM -> {
                t.expect(FOR);
                var type = TypeNameParser.read(t);
                t.expect(LANGUAGE);
                yield new ObjectWithArgs(List.of(NameParser.column(t)), null, type);
            }
            case LARGEOBJECT -> new ObjectWithArgs(List.of(DefinitionParser.number(t).text()));
            case TABLE,
                    VIEW,
                    MATVIEW,
                    INDEX,
                    SEQUENCE,
                    FOREIGN_TABLE,
                    COLUMN,
                    ATTRIBUTE,
                    COLLATION,
                    CONVERSION,
                    STATISTIC_EXT,
                    TSCONFIGURATION,
                    TSDICTIONARY,
                    TSPARSER,
                    TSTEMPLATE ->
                    new ObjectWithArgs(NameParser.any(t));
            case ACCESS_METHOD,
                    DATABASE,
                    EVENT_TRIGGER,
                    EXTENSION,
                    FDW,
                    FOREIGN_SERVER,
                    LANGUAGE,
                    PARAMETER_ACL,
                    PUBLICATION,
                    ROLE,
                    SCHEMA,
                    SUBSCRIPTION,
                    TABLESPACE ->
                    new ObjectWithArgs(List.of(NameParser.column(t)));
        };
    }

    private static ObjectWithArgs cast(Tokens t) {
        t.expect(LPAREN);
        var from = TypeNameParser.read(t);
        t.expect(AS);
        var to = TypeNameParser.read(t);
        t.expect(RPAREN);
        return new ObjectWithArgs(List.of(), List.of(from, to), null);
    }

    private static ObjectWithArgs type(Tokens t) {
        var type = TypeNameParser.read(t);
        return new ObjectWithArgs(type.names(), null, type);
    }

    private static ObjectWithArgs ofTable(Tokens t, ObjectType kind) {
        var name = NameParser.column(t);
        t.expect(ON);
        if (kind == ObjectType.TABCONSTRAINT && t.is(DOMAIN) && t.peek(1).isColumnName()) {
            t.skip();
            var at = t.location();
            var domain = NameParser.any(t);
            var type = new TypeName(domain, false, false, List.of(), List.of(), at);
            return new ObjectWithArgs(List.of(name), null, type);
        }
        var names = new ArrayList<>(NameParser.any(t));
        names.add(name);
        return new ObjectWithArgs(names);
    }

    /// Parses a function name with optional argument types.
    static ObjectWithArgs function(Tokens t) {
        var names =
                t.peek().isColumnName() && t.peek(1) != LPAREN && t.peek(1) != DOT
                        ? List.of(t.take())
                        : NameParser.function(t);
        if (!t.is(LPAREN)) {
            return new ObjectWithArgs(names);
        }
        var types = new ArrayList<@Nullable TypeName>();
        for (var parameter : RoutineParser.parameters(t, false)) {
            if (parameter.mode() != FunctionParameterMode.OUT) {
                types.add(parameter.argType());
            }
        }
        return new ObjectWithArgs(names, types, null);
    }

    private static ObjectWithArgs aggregate(Tokens t) {
        var names = NameParser.function(t);
        t.expect(LPAREN);
        var types = new ArrayList<@Nullable TypeName>();
        if (!t.accept(STAR)) {
            if (!t.is(ORDER)) {
                aggregated(t, types);
            }
            if (t.accept(ORDER, BY)) {
                aggregated(t, types);
            }
        }
        t.expect(RPAREN);
        return new ObjectWithArgs(names, types, null);
    }

    private static void aggregated(Tokens t, List<@Nullable TypeName> types) {
        do {
            types.add(RoutineParser.parameter(t, false).argType());
        } while (t.accept(COMMA));
    }

    private static ObjectWithArgs operator(Tokens t) {
        var names = NameParser.operator(t);
        t.expect(LPAREN);
        var types = new ArrayList<@Nullable TypeName>();
        types.add(t.accept(NONE) ? null : TypeNameParser.read(t));
        if (t.is(RPAREN)) {
            throw Tokens.error("missing argument", t.location())
                    .withHint("Use NONE to denote the missing argument of a unary operator.");
        }
        t.expect(COMMA);
        types.add(t.accept(NONE) ? null : TypeNameParser.read(t));
        t.expect(RPAREN);
        return new ObjectWithArgs(names, types, null);
    }

    static List<ObjectWithArgs> list(Tokens t, ObjectType kind) {
        return t.list(() -> name(t, kind));
    }

    /// Parses DROP.
    static Statement drop(Tokens t) {
        t.expect(DROP);
        if (t.accept(OWNED)) {
            t.expect(BY);
            return new DropOwnedStmt(NameParser.roles(t), NameParser.behavior(t));
        }
        if (t.is(ROLE) || t.is(GROUP) || (t.is(USER) && t.peek(1) != MAPPING)) {
            t.skip();
            var ifExists = NameParser.ifExists(t);
            return new DropRoleStmt(NameParser.roles(t), ifExists);
        }
        if (t.accept(Token.SUBSCRIPTION)) {
            return SubscriptionParser.drop(t);
        }
        if (t.accept(DATABASE)) {
            return DatabaseParser.drop(t);
        }
        var from = t.index();
        var kind = t.is(USER) ? null : anyKind(t);
        if (kind == null || !isDropped(kind)) {
            t.rewind(from);
            return UnsupportedParser.read(t, "DROP");
        }
        var isConcurrent = kind == ObjectType.INDEX && t.accept(CONCURRENTLY);
        var ifExists = NameParser.ifExists(t);
        var isSingle =
                switch (kind) {
                    case POLICY, RULE, TRIGGER, OPCLASS, OPFAMILY, CAST -> true;
                    default -> false;
                };
        var objects = isSingle ? List.of(name(t, kind)) : list(t, kind);
        return new DropStmt(kind, objects, NameParser.behavior(t), ifExists, isConcurrent);
    }

    private static boolean isDropped(ObjectType kind) {
        return switch (kind) {
            case TABLESPACE, TRANSFORM -> false;
            case COLUMN, TABCONSTRAINT, LARGEOBJECT -> false;
            default -> true;
        };
    }

    /// Parses COMMENT ON.
    static CommentStmt comment(Tokens t) {
        t.expect(COMMENT, ON);
        var kind = anyKind(t);
        var object = name(t, kind);
        if (kind == ObjectType.TABCONSTRAINT && object.type() != null) {
            kind = ObjectType.DOMCONSTRAINT;
        }
        t.expect(IS);
        return new CommentStmt(kind, object, t.accept(NULL) ? null : t.expect(SCONST));
    }
}
