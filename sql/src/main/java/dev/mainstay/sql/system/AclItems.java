package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds values of type `aclitem` from grants.
public final class AclItems {

    /// The ACL that is shown for every system relation: PUBLIC may read it.
    static final List<Grant> SYSTEM =
            List.of(
                    new Grant(BuiltInObjects.SUPERUSER, BuiltInObjects.SUPERUSER, "arwdDxt", ""),
                    new Grant(0, BuiltInObjects.SUPERUSER, "r", ""));

    private AclItems() {}

    public static String value(Grant grant, CatalogView catalog) {
        var keys = new RoleKeys(catalog);
        var grantee = grant.grantee() == 0 ? "" : keys.key(grant.grantee());
        var hidden =
                !catalog.hasShape18() && Privileges.hidesMaintain(grant.privileges())
                        ? Privileges.MAINTAIN
                        : "";
        int rights =
                AclItem.rights(
                        Privileges.without(grant.privileges(), hidden),
                        Privileges.without(grant.options(), hidden));
        return new AclItem(grantee, keys.key(grant.grantor()), rights).value();
    }

    public static PgArray array(List<Grant> grants, CatalogView catalog) {
        return SystemRowBuilder.array(Oids.ACLITEM, grants, grant -> value(grant, catalog));
    }

    /// Returns the ACL of an object that may be a table, whose owner has MAINTAIN without a grant.
    public static PgArray array(List<Grant> grants, int owner, CatalogView catalog) {
        return array(
                catalog.hasShape18() ? Privileges.withMaintainOf(owner, grants) : grants, catalog);
    }

    /// Returns an object's ACL, or null if it has none stored.
    static @Nullable PgArray of(@Nullable Grants grants, CatalogView catalog) {
        return grants == null ? null : array(grants.list(), catalog);
    }
}
