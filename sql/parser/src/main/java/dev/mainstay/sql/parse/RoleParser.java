package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectStmt.RenameStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.RoleStmt.AlterRoleSetStmt;
import dev.mainstay.sql.ast.RoleStmt.AlterRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.CreateRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.RoleStmtType;
import dev.mainstay.sql.ast.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE ROLE and ALTER ROLE.
final class RoleParser {

    private RoleParser() {}

    /// Parses CREATE ROLE, starting at ROLE, USER or GROUP.
    static CreateRoleStmt create(Tokens t) {
        var type =
                t.is(USER)
                        ? RoleStmtType.USER
                        : t.is(GROUP) ? RoleStmtType.GROUP : RoleStmtType.ROLE;
        t.skip();
        var name = NameParser.roleName(t);
        t.accept(WITH);
        return new CreateRoleStmt(type, name, options(t, true));
    }

    private static List<DefElem> options(Tokens t, boolean isNew) {
        var options = new ArrayList<DefElem>();
        for (var option = option(t, isNew); option != null; option = option(t, isNew)) {
            options.add(option);
        }
        return options;
    }

    private static @Nullable DefElem option(Tokens t, boolean isNew) {
        var location = t.location();
        return switch (t.peek()) {
            case PASSWORD, ENCRYPTED -> {
                var isEncrypted = t.accept(ENCRYPTED);
                t.expect(PASSWORD);
                yield !isEncrypted && t.accept(NULL)
                        ? DefinitionParser.option("password", (Constant) null, location)
                        : DefinitionParser.option("password", t.expect(SCONST), location);
            }
            case UNENCRYPTED -> {
                t.skip();
                t.expect(PASSWORD);
                t.expect(SCONST);
                throw Tokens.unsupported("UNENCRYPTED PASSWORD is no longer supported", location)
                        .withHint(
                                "Remove UNENCRYPTED to store the password in encrypted form"
                                        + " instead.");
            }
            case INHERIT -> DefinitionParser.option(t.take(), true, location);
            case CONNECTION -> {
                t.skip();
                t.expect(LIMIT);
                var limit = new IntegerValue(DefinitionParser.signedInteger(t));
                yield DefinitionParser.option("connectionlimit", limit, location);
            }
            case VALID -> {
                t.skip();
                t.expect(UNTIL);
                yield DefinitionParser.option("validUntil", t.expect(SCONST), location);
            }
            case USER -> members(t, "rolemembers");
            case IDENT -> flag(t);
            default -> isNew ? optionOfNew(t) : null;
        };
    }

    private static @Nullable DefElem optionOfNew(Tokens t) {
        var location = t.location();
        return switch (t.peek()) {
            case SYSID -> {
                t.skip();
                var id = new IntegerValue(TypeNameParser.integer(t));
                yield DefinitionParser.option("sysid", id, location);
            }
            case ADMIN -> members(t, "adminmembers");
            case ROLE -> members(t, "rolemembers");
            case IN -> {
                t.skip();
                if (!t.is(ROLE) && !t.is(GROUP)) {
                    throw t.syntaxError();
                }
                yield members(t, "addroleto");
            }
            default -> null;
        };
    }

    private static DefElem members(Tokens t, String name) {
        var location = t.location();
        t.skip();
        return new DefElem(null, name, new DefElem.Roles(NameParser.roles(t)), location);
    }

    private static DefElem flag(Tokens t) {
        var location = t.location();
        var word = t.take();
        var isNot = word.startsWith("no");
        var name =
                switch (isNot ? word.substring(2) : word) {
                    case "superuser" -> "superuser";
                    case "createrole" -> "createrole";
                    case "replication" -> "isreplication";
                    case "createdb" -> "createdb";
                    case "login" -> "canlogin";
                    case "bypassrls" -> "bypassrls";
                    case "inherit" -> isNot ? "inherit" : null;
                    default -> null;
                };
        if (name == null) {
            throw Tokens.error("unrecognized role option \"" + word + "\"", location);
        }
        return DefinitionParser.option(name, !isNot, location);
    }

    /// Parses ALTER ROLE, starting at ROLE, USER or GROUP.
    static Statement alter(Tokens t) {
        var isGroup = t.is(GROUP);
        t.skip();
        if (t.accept(ALL)) {
            var database = database(t);
            return new AlterRoleSetStmt(null, database, SettingParser.setOrReset(t));
        }
        var role = NameParser.role(t);
        if (t.accept(RENAME)) {
            t.expect(TO);
            var name = role.rolename();
            if (name == null) {
                t.rewind(t.index() - 3);
                NameParser.roleName(t);
            }
            var object = new ObjectWithArgs(List.of(role.text()));
            return new RenameStmt(
                    ObjectType.ROLE, null, null, object, null, NameParser.roleName(t), false);
        }
        if (isGroup) {
            var isAdded = t.accept(ADD);
            if (!isAdded) {
                t.expect(DROP);
            }
            if (!t.is(USER)) {
                throw t.syntaxError();
            }
            return new AlterRoleStmt(role, List.of(members(t, "rolemembers")), isAdded ? 1 : -1);
        }
        if (t.is(IN) || t.is(SET) || t.is(RESET)) {
            var database = database(t);
            return new AlterRoleSetStmt(role, database, SettingParser.setOrReset(t));
        }
        t.accept(WITH);
        return new AlterRoleStmt(role, options(t, false), 1);
    }

    private static @Nullable String database(Tokens t) {
        if (!t.accept(IN)) {
            return null;
        }
        t.expect(DATABASE);
        return NameParser.column(t);
    }
}
