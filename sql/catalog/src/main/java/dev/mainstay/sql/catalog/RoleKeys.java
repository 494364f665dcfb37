package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys by which values of type `aclitem` refer to roles. A role's key never changes, and no
/// other role gets it, so values compare without a catalog.
///
/// A new role's key is its oid. A built-in role, or one that was created before format 4, has no
/// [RoleKey] at first: its key is its name, which is what older releases store. When such a role is
/// renamed or dropped, a [RoleKey] keeps that name for good.
public final class RoleKeys implements AclItem.Roles {

    private final CatalogView catalog;

    /// The oids of the roles whose [RoleKey] is a former name.
    private record FormerNames(Map<String, Integer> roles) {}

    public RoleKeys(CatalogView catalog) {
        this.catalog = catalog;
    }

    /// Returns the stored key of a role, or null.
    public @Nullable RoleKey stored(int role) {
        return (RoleKey) catalog.object(CatalogKeys.object(CatalogPrefix.ROLE_KEY, role));
    }

    /// Returns the key for an oid, which need not be a role's.
    public String key(int oid) {
        var stored = stored(oid);
        var role = catalog.role(oid);
        return stored != null
                ? stored.text()
                : role != null ? role.name() : Integer.toUnsignedString(oid);
    }

    @Override
    public String key(String name) {
        return key(catalog.requireRole(name).oid());
    }

    @Override
    public String name(String key) {
        var oid = find(key);
        var role = oid == null ? null : catalog.role(oid);
        return role != null ? role.name() : oid != null ? Integer.toUnsignedString(oid) : key;
    }

    /// Returns the oid for a key, or 0 for PUBLIC. Throws 42704 for a name that an older release
    /// has stored, and that no role had at the upgrade.
    public int oid(String key) {
        var oid = key.isEmpty() ? Integer.valueOf(0) : find(key);
        if (oid == null) {
            throw ObjectErrors.noRole(key);
        }
        return oid;
    }

    private @Nullable Integer find(String key) {
        var role = catalog.role(key);
        if (role != null && stored(role.oid()) == null) {
            return role.oid();
        }
        var former = catalog.retained("role keys", this::former);
        var oid = former.roles.get(key);
        boolean isOid = oid == null && key.length() <= 10 && Ascii.isNumber(key);
        return isOid ? Integer.valueOf((int) Long.parseLong(key)) : oid;
    }

    private FormerNames former() {
        var roles = new HashMap<String, Integer>();
        for (var object : catalog.objects(CatalogPrefix.ROLE_KEY)) {
            if (object instanceof RoleKey key && !key.equals(RoleKey.ofOid(key.role()))) {
                roles.put(key.text(), key.role());
            }
        }
        return new FormerNames(roles);
    }
}
