package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// The text by which values of type `aclitem` refer to a role: see [RoleKeys].
public record RoleKey(int role, String text) implements CatalogObject {

    /// Returns the key of a new role, which is the digits of its oid.
    public static RoleKey ofOid(int role) {
        return new RoleKey(role, Integer.toUnsignedString(role));
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_KEY, role);
    }
}
