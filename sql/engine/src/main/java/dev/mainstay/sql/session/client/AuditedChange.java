package dev.mainstay.sql.session.client;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterDatabaseSetStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.RoleStmt;
import dev.mainstay.sql.ast.SessionStmt.AlterSystemStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.session.statement.CommandTag;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A change of roles, databases, subscriptions, privileges or settings, for the audit log. Never
/// contains a password, or the value of a setting that may be secret.
///
/// @param tag the command tag
/// @param detail the affected roles or settings
public record AuditedChange(String tag, String detail) {

    /// Returns the change that a statement makes, or null if the statement is not audited.
    public static @Nullable AuditedChange of(Statement statement) {
        if (statement instanceof PreparableStmt) {
            return null;
        }
        var tag = CommandTag.of(statement);
        var detail =
                switch (statement) {
                    case RoleStmt role -> of(role);
                    case AlterSystemStmt(var set) -> of(set);
                    case AlterDatabaseSetStmt(var database, var set) -> database + ": " + of(set);
                    case ObjectStmt.CreatedbStmt create -> create.dbname();
                    case ObjectStmt.CreateSubscriptionStmt create -> create.subname();
                    case ObjectStmt.AlterSubscriptionStmt alter ->
                            alter.subname() + ": " + alter.action().name().toLowerCase(Locale.ROOT);
                    case ObjectStmt.DropSubscriptionStmt drop -> drop.subname();
                    case ObjectStmt.DropdbStmt drop -> drop.dbname();
                    case ObjectStmt.AlterDatabaseStmt(var name, var options) ->
                            name + ": " + names(options);
                    default ->
                            tag.endsWith(" ROLE")
                                            || tag.endsWith(" DATABASE")
                                            || tag.endsWith(" SUBSCRIPTION")
                                    ? ""
                                    : null;
                };
        return detail == null ? null : new AuditedChange(tag, detail);
    }

    private static String of(RoleStmt statement) {
        return switch (statement) {
            case RoleStmt.CreateRoleStmt made -> made.role();
            case RoleStmt.AlterRoleStmt(var role, var options, _) ->
                    role.text() + ": " + names(options);
            case RoleStmt.AlterRoleSetStmt(var role, _, var set) ->
                    (role == null ? "all" : role.text()) + ": " + of(set);
            case RoleStmt.DropRoleStmt(var roles, _) -> texts(roles);
            case RoleStmt.GrantStmt grant -> texts(grant.grantees());
            case RoleStmt.GrantRoleStmt grant ->
                    grant.grantedRoles().stream()
                                    .map(role -> String.valueOf(role.privName()))
                                    .collect(Collectors.joining(", "))
                            + ": "
                            + texts(grant.granteeRoles());
            case RoleStmt.AlterDefaultPrivilegesStmt(_, var grant) -> texts(grant.grantees());
            case RoleStmt.DropOwnedStmt(var roles, _) -> texts(roles);
            case RoleStmt.ReassignOwnedStmt(var roles, var to) -> texts(roles) + ": " + to.text();
        };
    }

    private static String names(List<DefElem> options) {
        return options.stream().map(DefElem::defname).collect(Collectors.joining(", "));
    }

    private static String texts(List<RoleSpec> roles) {
        return roles.stream().map(RoleSpec::text).collect(Collectors.joining(", "));
    }

    private static String of(VariableSetStmt set) {
        var value =
                set.args().stream()
                        .map(one -> one instanceof AConst constant ? constant.val().text() : "…")
                        .collect(Collectors.joining(", "));
        return switch (set.kind()) {
            case RESET_ALL -> "all are reset";
            case RESET, DEFAULT -> set.text() + " is reset";
            case VALUE, CURRENT, MULTI ->
                    set.text() + " = " + Secrets.shownSetting(set.text(), value);
        };
    }
}
