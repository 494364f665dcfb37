package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// `member` has the rights of `role`, and with `isAdmin` may pass it on.
public record RoleMembership(int role, int member, int grantor, boolean isAdmin)
        implements CatalogObject {

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_MEMBERSHIP, role, member);
    }
}
