package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// Makes `member` a member of `role`, WITH ADMIN OPTION if `isAdmin`.
public record RoleMembership(int role, int member, int grantor, boolean isAdmin)
        implements CatalogObject {

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_MEMBERSHIP, role, member);
    }
}
