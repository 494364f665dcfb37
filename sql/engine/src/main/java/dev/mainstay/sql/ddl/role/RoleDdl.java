package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.RoleStmt.AlterRoleSetStmt;
import dev.mainstay.sql.ast.RoleStmt.AlterRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.CreateRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.DropRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.MembershipOptions;
import dev.mainstay.sql.ast.RoleStmt.RoleStmtType;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.RoleKey;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.StoredSettings;
import dev.mainstay.sql.ddl.database.DatabaseDdl;
import dev.mainstay.sql.ddl.database.StemmerChoice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// CREATE, ALTER and DROP ROLE, and the settings of roles.
public final class RoleDdl {

    private final DdlStatement ddl;
    private final MembershipDdl memberships;

    public RoleDdl(DdlStatement ddl) {
        this.ddl = ddl;
        memberships = new MembershipDdl(ddl);
    }

    public void create(CreateRoleStmt statement) {
        var name = statement.role();
        checkNotReserved(name);
        new RolePermissions(ddl).checkCreate(name, statement.options());
        if (ddl.view().role(name) != null || ddl.editor.isTaken(CatalogPrefix.ROLE, 0, name)) {
            throw SqlErrors.duplicateObject("role \"" + name + "\" already exists");
        }
        boolean canLogin = statement.stmtType() == RoleStmtType.USER;
        var role =
                new Role(
                        ddl.newOid(),
                        name,
                        false,
                        canLogin,
                        true,
                        false,
                        false,
                        false,
                        false,
                        -1,
                        null,
                        null);
        var made = changed(role, DefinitionOptions.byName(statement.options()));
        ddl.put(made);
        ddl.put(RoleKey.ofOid(made.oid()));
        for (var option : statement.options()) {
            if (option.arg() instanceof DefElem.Roles(var roles)) {
                for (var other : roles) {
                    member(made, option.defname(), ddl.role(other));
                }
            }
        }
        memberships.joinCreator(made.oid());
    }

    public static void checkNotReserved(String name) {
        if (name.startsWith("pg_")) {
            throw new SqlException(SqlState.RESERVED_NAME, "role name \"" + name + "\" is reserved")
                    .withDetail("Role names starting with \"pg_\" are reserved.");
        }
    }

    private void member(Role role, String option, int other) {
        switch (option) {
            case "addroleto" -> {
                new RolePermissions(ddl).checkMembers(other, "grant");
                memberships.join(other, role.oid(), MembershipOptions.NONE);
            }
            case "adminmembers" -> memberships.join(role.oid(), other, MembershipOptions.ADMIN);
            default -> memberships.join(role.oid(), other, MembershipOptions.NONE);
        }
    }

    private static boolean flag(Map<String, DefElem> options, String name, boolean known) {
        var option = options.get(name);
        return option == null ? known : "true".equals(option.text());
    }

    private Role changed(Role role, Map<String, DefElem> options) {
        var limit = options.get("connectionlimit");
        int connections = role.connectionLimit();
        if (limit != null) {
            connections = Integer.parseInt(String.valueOf(limit.text()));
            if (connections < -1) {
                throw SqlErrors.invalidParameter("invalid connection limit: " + connections);
            }
        }
        var password = options.get("password");
        var until = options.get("validUntil");
        return new Role(
                role.oid(),
                role.name(),
                flag(options, "superuser", role.isSuperuser()),
                flag(options, "canlogin", role.canLogin()),
                flag(options, "inherit", role.inherits()),
                flag(options, "createrole", role.createsRoles()),
                flag(options, "createdb", role.createsDatabases()),
                flag(options, "isreplication", role.replicates()),
                flag(options, "bypassrls", role.bypassesRowSecurity()),
                connections,
                password == null ? role.password() : password(password),
                until == null ? role.validUntil() : until(until));
    }

    private @Nullable String password(DefElem option) {
        var text = option.text();
        if (text == null || text.isEmpty()) {
            if (text != null) {
                ddl.notice("empty string is not a valid password, clearing password");
            }
            return null;
        }
        if (ScramSecret.parse(text) != null) {
            // Dumps contain the verifier in place of the password.
            return text;
        }
        if (text.matches("md5[0-9a-f]{32}")) {
            throw SqlErrors.notSupported("MD5 passwords are not supported")
                    .withHint("Give the password itself, or its SCRAM-SHA-256 verifier.");
        }
        var iterations = String.valueOf(ddl.context.env().setting("scram_iterations"));
        return ScramSecret.of(text, Integer.parseInt(iterations)).text();
    }

    private @Nullable Long until(DefElem option) {
        var text = option.text();
        var type = Types.get(Oids.TIMESTAMPTZ);
        return text == null
                ? null
                : (Long) type.codec().parse(text, -1, ddl.context.env().formats());
    }

    public void alter(AlterRoleStmt statement) {
        var role = ddl.view().requireRole(ddl.role(statement.role()));
        checkNotReserved(role.name());
        new RolePermissions(ddl).checkAlter(role, statement.options());
        ddl.editor.lock(role, RowLockMode.NO_KEY_UPDATE);
        for (var option : statement.options()) {
            if (option.arg() instanceof DefElem.Roles(var roles)) {
                for (var other : roles) {
                    if (statement.action() > 0) {
                        memberships.join(role.oid(), ddl.role(other), MembershipOptions.NONE);
                    } else {
                        memberships.leave(role.oid(), ddl.role(other));
                    }
                }
                return;
            }
        }
        ddl.put(changed(role, DefinitionOptions.byName(statement.options())));
    }

    public void drop(DropRoleStmt statement) {
        new RolePermissions(ddl).checkDrop();
        for (var spec : statement.roles()) {
            var known = spec.rolename() == null ? null : ddl.view().role(spec.text());
            if (known == null && spec.roletype() == RoleSpec.Type.NAMED) {
                if (!statement.missingOk()) {
                    throw ObjectErrors.noRole(spec.text());
                }
                ddl.notice("role \"" + spec.text() + "\" does not exist, skipping");
                continue;
            }
            drop(ddl.view().requireRole(ddl.role(spec)));
        }
    }

    private void drop(Role role) {
        if (role.oid() == ddl.owner()) {
            throw new SqlException(SqlState.OBJECT_IN_USE, "current user cannot be dropped");
        }
        if (role.oid() == ddl.identity().sessionRole()) {
            throw new SqlException(SqlState.OBJECT_IN_USE, "session user cannot be dropped");
        }
        new RolePermissions(ddl).checkDrop(role);
        if (CatalogKeys.isBuiltIn(role.oid())) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop role %s because it is required by the database system"
                            .formatted(role.name()));
        }
        // From here on, no transaction in any database can start to use the role.
        ddl.locks.lockExclusively(role);
        var owned = new OwnershipDdl(ddl).describeDependents(role.oid());
        if (!owned.isEmpty()) {
            throw SqlErrors.stillDependedOn(
                            "role \"%s\" cannot be dropped because some objects depend on it"
                                    .formatted(role.name()))
                    .withDetail(String.join("\n", owned));
        }
        keepKey(role);
        for (var object : List.copyOf(ddl.view().objects())) {
            boolean isAbout =
                    switch (object) {
                        case RoleMembership m -> m.role() == role.oid() || m.member() == role.oid();
                        case RoleSettings s -> s.role() == role.oid();
                        case RoleKey key -> key.equals(RoleKey.ofOid(role.oid()));
                        case Comment c ->
                                c.catalog() == BuiltInObjects.CLASS_ROLE
                                        && c.object() == role.oid();
                        default -> false;
                    };
            if (isAbout) {
                ddl.drop(object);
            }
        }
        ddl.drop(role);
    }

    /// Keeps the key of a role that is about to lose its name, if the key is that name.
    public void keepKey(Role role) {
        if (new RoleKeys(ddl.view()).stored(role.oid()) == null) {
            ddl.put(new RoleKey(role.oid(), role.name()));
        }
    }

    public void set(AlterRoleSetStmt statement) {
        var role = statement.role();
        int database = 0;
        var name = statement.database();
        if (name != null) {
            database = ddl.view().requireDatabase(name).oid();
        }
        int oid = role == null ? 0 : ddl.role(role);
        if (role != null) {
            checkNotReserved(ddl.view().requireRole(oid).name());
        }
        if (role == null && name != null) {
            var _ = new DatabaseDdl(ddl).owned(name);
        } else {
            new RolePermissions(ddl)
                    .checkSettings(role == null ? null : ddl.view().requireRole(oid));
        }
        set(database, oid, statement.setstmt());
    }

    private boolean mayReset(String name) {
        var setting = SettingList.find(name);
        return ddl.permissions().isSuperuser()
                || setting == null
                || setting.context() == Setting.Context.USER;
    }

    /// Checks that the current role may SET the parameter, or it could bypass that check through
    /// its session defaults. A superuser can always reset a stored value.
    private void checkSettable(String name, VariableSetStmt set) {
        boolean isSuperuser = ddl.permissions().isSuperuser();
        boolean isReset =
                switch (set.kind()) {
                    case RESET, DEFAULT, RESET_ALL -> true;
                    case VALUE, CURRENT, MULTI -> false;
                };
        if (!isSuperuser || !(isReset || name.equalsIgnoreCase(AlterSystem.STANDBY_NAMES))) {
            SettingRules.checkSettable(name, isSuperuser);
        }
        if (!isReset) {
            SettingRules.checkTakesDefault(name);
        }
    }

    public void set(int database, int role, VariableSetStmt set) {
        boolean isOfDatabase = role == 0 && ddl.view().database(database) != null;
        if (isOfDatabase && PgDatabase.STEMMER_VERSION.equalsIgnoreCase(set.name())) {
            new StemmerChoice(ddl).set(database, set);
            return;
        }
        set(database, role, set, String.valueOf(set.name()));
        if (isOfDatabase && changesVersion(set)) {
            new StemmerChoice(ddl).afterVersionChange(database);
        }
    }

    static boolean changesVersion(VariableSetStmt set) {
        return set.name() == null || ServerVersion.SETTING.equalsIgnoreCase(set.name());
    }

    /// A restore stays quiet: its settings were not chosen now, and scripts take warnings for
    /// faults.
    private void warnIfWithoutEffect(String name) {
        if (SettingRules.hasNoEffect(name)
                && !ddl.context.env().session().backend().isRestoringDump()) {
            ddl.warn(SqlState.WARNING, "parameter \"" + name + "\" has no effect in Mainstay");
        }
    }

    /// @param key the name under which the value is stored
    void set(int database, int role, VariableSetStmt set, String key) {
        var values = new LinkedHashMap<String, String>();
        RoleSettings known = null;
        for (var object : ddl.view().objects(CatalogPrefix.ROLE_SETTINGS)) {
            if (object instanceof RoleSettings s && s.database() == database && s.role() == role) {
                known = s;
                values.putAll(s.values());
            }
        }
        var name = set.name();
        if (name != null && database != RoleSettings.SYSTEM) {
            checkSettable(name, set);
        }
        switch (set.kind()) {
            case RESET_ALL -> values.keySet().removeIf(this::mayReset);
            case RESET, DEFAULT -> StoredSettings.remove(values, key);
            case VALUE, CURRENT -> StoredSettings.put(values, key, set, ddl);
            case MULTI -> throw SqlException.unsupported("SET TRANSACTION of a role");
        }
        if (name != null && values.containsKey(key)) {
            warnIfWithoutEffect(name);
        }
        if (!values.isEmpty()) {
            ddl.put(new RoleSettings(database, role, values));
        } else if (known != null) {
            ddl.drop(known);
        }
    }
}
