package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import org.jspecify.annotations.Nullable;

/// Makes `member` a member of `role`, WITH ADMIN OPTION if `isAdmin`.
///
/// @param inherit the option INHERIT; null if the member's attribute decides, as in PostgreSQL 15
/// @param canSet the option SET, which allows SET ROLE
public record RoleMembership(
        int role,
        int member,
        int grantor,
        boolean isAdmin,
        @Nullable Boolean inherit,
        boolean canSet)
        implements CatalogObject {

    public RoleMembership(int role, int member, int grantor, boolean isAdmin) {
        this(role, member, grantor, isAdmin, null, true);
    }

    /// Returns whether the member has the role's privileges without SET ROLE.
    public boolean inherits(CatalogView catalog) {
        if (inherit != null) {
            return inherit;
        }
        var known = catalog.role(member);
        return known == null || known.inherits();
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_MEMBERSHIP, role, member);
    }
}
