package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.RoleStmt.AccessPriv;
import dev.mainstay.sql.ast.RoleStmt.AlterDefaultPrivilegesStmt;
import dev.mainstay.sql.ast.RoleStmt.GrantRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.GrantStmt;
import dev.mainstay.sql.ast.RoleStmt.GrantTargetType;
import dev.mainstay.sql.ast.RoleStmt.MembershipOptions;
import dev.mainstay.sql.ast.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses GRANT, REVOKE and ALTER DEFAULT PRIVILEGES.
final class GrantParser {

    private record Target(GrantTargetType type, ObjectType kind, List<ObjectWithArgs> objects) {}

    private GrantParser() {}

    static Statement grant(Tokens t) {
        t.expect(GRANT);
        var privileges = privileges(t);
        if (!t.is(ON)) {
            t.expect(TO);
            var grantees = NameParser.roles(t);
            var options = membershipOptions(t);
            return new GrantRoleStmt(
                    privileges, grantees, true, options, grantor(t), DropBehavior.RESTRICT);
        }
        t.skip();
        var target = target(t);
        t.expect(TO);
        var grantees = grantees(t);
        var hasOption = withGrantOption(t);
        return statement(
                true, target, privileges, grantees, hasOption, grantor(t), DropBehavior.RESTRICT);
    }

    private static GrantStmt statement(
            boolean isGrant,
            Target target,
            List<AccessPriv> privileges,
            List<RoleSpec> grantees,
            boolean hasOption,
            @Nullable RoleSpec grantor,
            DropBehavior behavior) {
        return new GrantStmt(
                isGrant,
                target.type,
                target.kind,
                target.objects,
                privileges,
                grantees,
                hasOption,
                grantor,
                behavior);
    }

    static Statement revoke(Tokens t) {
        t.expect(REVOKE);
        var isOption = t.peek(1) == OPTION;
        var options = MembershipOptions.NONE;
        if (isOption && !t.is(GRANT)) {
            options = with(options, t.location(), NameParser.label(t), false);
            t.expect(OPTION, FOR);
        } else if (isOption) {
            t.skip(2);
            t.expect(FOR);
        }
        var privileges = privileges(t);
        if (!options.equals(MembershipOptions.NONE) || (!t.is(ON) && !isOption)) {
            t.expect(FROM);
            var roles = NameParser.roles(t);
            var grantor = grantor(t);
            return new GrantRoleStmt(
                    privileges, roles, false, options, grantor, NameParser.behavior(t));
        }
        t.expect(ON);
        var target = target(t);
        t.expect(FROM);
        var grantees = grantees(t);
        var grantor = grantor(t);
        return statement(
                false, target, privileges, grantees, isOption, grantor, NameParser.behavior(t));
    }

    private static List<RoleSpec> grantees(Tokens t) {
        return t.list(() -> {
            if (t.is(GROUP) && t.peek(1).isWord()) {
                t.skip();
            }
            return NameParser.role(t);
        });
    }

    /// Parses `WITH name {OPTION | TRUE | FALSE}, …`.
    private static MembershipOptions membershipOptions(Tokens t) {
        var options = MembershipOptions.NONE;
        if (t.accept(WITH)) {
            do {
                var location = t.location();
                var name = NameParser.label(t);
                boolean isOn = !t.accept(FALSE);
                if (isOn && !t.accept(TRUE)) {
                    t.expect(OPTION);
                }
                options = with(options, location, name, isOn);
            } while (t.accept(COMMA));
        }
        return options;
    }

    private static MembershipOptions with(
            MembershipOptions old, int location, String name, boolean isOn) {
        return switch (name) {
            case "admin" -> new MembershipOptions(isOn, old.inherit(), old.set());
            case "inherit" -> new MembershipOptions(old.admin(), isOn, old.set());
            case "set" -> new MembershipOptions(old.admin(), old.inherit(), isOn);
            default -> throw Tokens.error("unrecognized role option \"" + name + "\"", location);
        };
    }

    private static boolean withGrantOption(Tokens t) {
        if (!t.accept(WITH)) {
            return false;
        }
        t.expect(GRANT, OPTION);
        return true;
    }

    private static @Nullable RoleSpec grantor(Tokens t) {
        if (!t.accept(GRANTED)) {
            return null;
        }
        t.expect(BY);
        return NameParser.role(t);
    }

    /// Parses a list of privileges or roles. Returns an empty list for ALL.
    private static List<AccessPriv> privileges(Tokens t) {
        if (t.accept(ALL)) {
            t.accept(PRIVILEGES);
            return t.is(LPAREN)
                    ? List.of(new AccessPriv(null, NameParser.inParentheses(t)))
                    : List.of();
        }
        var list = new ArrayList<AccessPriv>();
        do {
            if (t.is(ALTER)) {
                t.skip();
                t.expect(SYSTEM);
                list.add(new AccessPriv("alter system", List.of()));
                continue;
            }
            var isReserved = t.is(SELECT) || t.is(REFERENCES) || t.is(CREATE);
            var name = isReserved ? t.take() : NameParser.column(t);
            list.add(new AccessPriv(name, NameParser.optionalColumns(t)));
        } while (t.accept(COMMA));
        return list;
    }

    private static Target target(Tokens t) {
        if (t.accept(ALL)) {
            var kind = plural(t);
            t.expect(IN, SCHEMA);
            return new Target(
                    GrantTargetType.ALL_IN_SCHEMA, kind, ObjectParser.list(t, ObjectType.SCHEMA));
        }
        if (t.accept(PARAMETER)) {
            return new Target(
                    GrantTargetType.OBJECT,
                    ObjectType.PARAMETER_ACL,
                    ObjectParser.list(t, ObjectType.COLLATION));
        }
        var from = t.index();
        if (t.is(FOREIGN, SERVER)) {
            t.skip();
        }
        var kind = t.peek(1) == COMMA || t.peek(1) == DOT ? null : ObjectParser.kind(t);
        if (kind == null || !isGranted(kind, t.kind(from)) || t.is(TO) || t.is(FROM)) {
            t.rewind(from);
            kind = ObjectType.TABLE;
        }
        return new Target(GrantTargetType.OBJECT, kind, ObjectParser.list(t, kind));
    }

    private static boolean isGranted(ObjectType kind, Token word) {
        return switch (kind) {
            case TABLE, SEQUENCE, FDW, FUNCTION, PROCEDURE, ROUTINE, DATABASE, DOMAIN -> true;
            case LANGUAGE, LARGEOBJECT, SCHEMA, TABLESPACE, TYPE -> true;
            case FOREIGN_SERVER -> word == FOREIGN;
            default -> false;
        };
    }

    private static ObjectType plural(Tokens t) {
        var kind =
                switch (t.peek()) {
                    case TABLES -> ObjectType.TABLE;
                    case SEQUENCES -> ObjectType.SEQUENCE;
                    case FUNCTIONS -> ObjectType.FUNCTION;
                    case PROCEDURES -> ObjectType.PROCEDURE;
                    case ROUTINES -> ObjectType.ROUTINE;
                    default -> throw t.syntaxError();
                };
        t.skip();
        return kind;
    }

    /// Parses ALTER DEFAULT PRIVILEGES, starting at DEFAULT.
    static AlterDefaultPrivilegesStmt defaults(Tokens t) {
        t.expect(DEFAULT, PRIVILEGES);
        var options = new ArrayList<DefElem>();
        while (t.is(IN) || t.is(FOR)) {
            var location = t.location();
            if (t.accept(IN)) {
                t.expect(SCHEMA);
                options.add(
                        new DefElem(
                                null, "schemas", new DefElem.Names(NameParser.list(t)), location));
            } else {
                t.skip();
                if (!t.accept(USER)) {
                    t.expect(ROLE);
                }
                options.add(
                        new DefElem(
                                null, "roles", new DefElem.Roles(NameParser.roles(t)), location));
            }
        }
        return new AlterDefaultPrivilegesStmt(options, defaultAction(t));
    }

    private static GrantStmt defaultAction(Tokens t) {
        var isGrant = t.accept(GRANT);
        var isOption = false;
        if (!isGrant) {
            t.expect(REVOKE);
            isOption = t.is(GRANT, OPTION);
            if (isOption) {
                t.skip(2);
                t.expect(FOR);
            }
        }
        var privileges = privileges(t);
        t.expect(ON);
        var kind =
                switch (t.peek()) {
                    case TYPES -> ObjectType.TYPE;
                    case SCHEMAS -> ObjectType.SCHEMA;
                    case LARGE -> ObjectType.LARGEOBJECT;
                    default -> null;
                };
        if (kind == null) {
            kind = plural(t);
        } else {
            t.skip(kind == ObjectType.LARGEOBJECT ? 2 : 1);
        }
        var target = new Target(GrantTargetType.DEFAULTS, kind, List.of());
        t.expect(isGrant ? TO : FROM);
        var grantees = grantees(t);
        isOption |= isGrant && withGrantOption(t);
        return statement(
                isGrant, target, privileges, grantees, isOption, null, NameParser.behavior(t));
    }
}
