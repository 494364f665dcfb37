package dev.mainstay.sql.session;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.service.UserIdentity;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.setting.SettingList;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The session user and the current role, and who may change them: SET ROLE, SET SESSION
/// AUTHORIZATION and SECURITY DEFINER.
public final class SessionIdentity implements UserIdentity {

    private static final String NONE = "none";
    private static final int READ_ALL_SETTINGS = 3374;

    private final SessionContext context;

    /// A role as it was when the session assumed it. The settings hold only names, which may later
    /// refer to other roles.
    private record AssumedRole(int oid, boolean wasSuperuser) {}

    private final AssumedRole loggedIn;

    /// The assumed roles, by the values that `session_authorization` and `role` have had.
    private final Map<String, AssumedRole> users = new HashMap<>();

    private final Map<String, AssumedRole> roles = new HashMap<>();

    /// The role that overrides the current role (see [#runAs]); 0 for none.
    private int roleOverride;

    private boolean isRestricted;

    /// Whether [#runRestricted] has replaced the search path of the statement.
    private boolean isPathReplaced;

    /// Whether [#restoreRole] is running, which skips the permission checks.
    private boolean isRestoring;

    SessionIdentity(SessionContext context) {
        this.context = context;
        this.loggedIn = new AssumedRole(context.loginRole, context.login.isSuperuser());
    }

    private AssumedRole user() {
        return users.getOrDefault(context.settings.getCached("session_authorization"), loggedIn);
    }

    private AssumedRole chosen() {
        var role = roles.get(context.settings.getCached("role"));
        return role == null ? user() : role;
    }

    @Override
    public int currentRole() {
        return roleOverride != 0 ? roleOverride : chosen().oid();
    }

    @Override
    public int sessionRole() {
        return user().oid();
    }

    @Override
    public String currentUser() {
        return name(currentRole());
    }

    @Override
    public String sessionUser() {
        return name(sessionRole());
    }

    private String name(int oid) {
        var role = context.env.latestCatalog().role(oid);
        if (role == null) {
            throw AccessControl.droppedRole(oid);
        }
        return role.name();
    }

    @Override
    public boolean isMemberOf(int other) {
        var catalog = context.env.latestCatalog();
        var role = catalog.role(currentRole());
        return role != null && new RolePrivileges(catalog, role).hasPrivilegesOf(other);
    }

    @Override
    public boolean isSuperuser() {
        var role = context.env.latestCatalog().role(currentRole());
        return role != null && role.isSuperuser();
    }

    boolean canReadSetting(String setting) {
        return !SettingList.RESTRICTED.contains(setting) || isMemberOf(READ_ALL_SETTINGS);
    }

    @Override
    public void runAs(int role, Runnable work) {
        int before = overrideRole(role);
        try {
            work.run();
        } finally {
            overrideRole(before);
        }
    }

    int roleOverride() {
        return roleOverride;
    }

    /// Overrides the current role, or ends the override with 0. Returns the previous override.
    public int overrideRole(int role) {
        int before = roleOverride;
        roleOverride = role;
        return before;
    }

    @Override
    public void runRestricted(int role, Runnable work) {
        boolean replacesPath = !isMemberOf(role) || hasMaintenancePathOf17();
        boolean was = isRestricted;
        boolean wasReplaced = isPathReplaced;
        isRestricted = true;
        try {
            context.settings.runAndRestore(() -> {
                // The caller's path could make the role's code call the caller's functions.
                if (replacesPath) {
                    context.settings.set("search_path", "pg_catalog, pg_temp", true);
                    isPathReplaced = true;
                }
                runAs(role, work);
            });
        } finally {
            isRestricted = was;
            isPathReplaced = wasReplaced;
        }
    }

    /// Returns whether maintenance gets a safe search path even from the owner, as it does since
    /// PostgreSQL 17.
    private boolean hasMaintenancePathOf17() {
        var rules = context.settings.ddlRules();
        return rules == DdlRules.AUTO
                ? context.settings.version() == ServerVersion.V18
                : rules.isAtLeast(DdlRules.V17);
    }

    boolean isPathReplaced() {
        return isPathReplaced;
    }

    @Override
    public void checkNotRestricted(String what) {
        if (isRestricted) {
            throw SqlErrors.denied("cannot " + what + " within security-restricted operation");
        }
    }

    /// Restores a role that the session had earlier, without a permission check; null restores the
    /// initial one.
    public void restoreRole(@Nullable String role, boolean isLocal) {
        isRestoring = true;
        try {
            context.settings.set("role", role, isLocal);
        } finally {
            isRestoring = false;
        }
    }

    /// Keeps a SECURITY DEFINER function from assuming the role of its caller.
    private void checkNotOverridden(String parameter) {
        if (roleOverride != 0) {
            throw SqlErrors.denied(
                    "cannot set parameter \"" + parameter + "\" within security-definer function");
        }
    }

    /// Returns `is_superuser`: whether the role of SET ROLE, or else the session user, was a
    /// superuser when the session assumed it.
    boolean wasSuperuser() {
        return chosen().wasSuperuser();
    }

    /// Checks and records the role of a SET ROLE.
    void setRole(String name) {
        if (isRestoring) {
            return;
        }
        checkNotOverridden("role");
        if (!name.equals(NONE)) {
            checkRole(context.env.freshCatalog(), name);
        }
    }

    /// Throws unless the session user may assume this role.
    public void checkRole(CatalogView catalog, String name) {
        if (name.equals(NONE)) {
            return;
        }
        var wanted = role(catalog, name);
        var user = catalog.role(sessionRole());
        if (user == null || !new RolePrivileges(catalog, user).canSetRole(wanted.oid())) {
            throw SqlErrors.denied("permission denied to set role \"" + name + "\"");
        }
        roles.put(name, new AssumedRole(wanted.oid(), wanted.isSuperuser()));
    }

    /// Executes SET SESSION AUTHORIZATION, which also resets SET ROLE.
    ///
    /// @param name empty for the user who logged in
    String setAuthorization(String name, boolean isLocal) {
        checkNotOverridden("session_authorization");
        if (name.isEmpty()) {
            users.remove(context.login.user());
            restoreRole(null, isLocal);
            return context.login.user();
        }
        var wanted = role(context.env.freshCatalog(), name);
        if (!loggedIn.wasSuperuser() && wanted.oid() != loggedIn.oid()) {
            throw SqlErrors.denied(
                    "permission denied to set session authorization \"" + name + "\"");
        }
        users.put(name, new AssumedRole(wanted.oid(), wanted.isSuperuser()));
        restoreRole(NONE, isLocal);
        return name;
    }

    private static CatalogView.Role role(CatalogView catalog, String name) {
        var role = catalog.role(name);
        if (role == null) {
            throw SqlErrors.invalidParameter("role \"" + name + "\" does not exist");
        }
        return role;
    }
}
