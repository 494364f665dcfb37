package dev.mainstay.sql.largeobject;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;

/// Checks the current role's privileges on a large object, and throws 42501 if one is missing.
public final class LargeObjectAccess {
    private final Env env;
    private final LargeObject object;

    public LargeObjectAccess(Env env, LargeObject object) {
        this.env = env;
        this.object = object;
    }

    public RolePrivileges.Target target() {
        return new RolePrivileges.Target(
                LargeObject.CLASS,
                object.oid(),
                0,
                AclKind.LARGE_OBJECT,
                object.owner(),
                object.grants());
    }

    private RolePrivileges privileges() {
        int oid = env.session().identity().currentRole();
        var role = env.catalog().role(oid);
        if (role == null) {
            throw AccessControl.droppedRole(oid);
        }
        return new RolePrivileges(env.catalog(), role);
    }

    private boolean isUnchecked() {
        return "on".equals(env.setting("lo_compat_privileges"));
    }

    void check(AclPrivilege privilege) {
        if (!privileges().has(target(), privilege, false) && !isUnchecked()) {
            throw denied("permission denied for ");
        }
    }

    /// Checks that the role may delete the object or comment on it.
    public void checkOwnerUnlessCompatible() {
        if (!isUnchecked()) {
            checkOwner();
        }
    }

    public void checkOwner() {
        if (!privileges().hasPrivilegesOf(object.owner())) {
            throw denied("must be owner of ");
        }
    }

    private SqlException denied(String words) {
        return SqlErrors.denied(words + LargeObject.describe(object.oid()));
    }
}
