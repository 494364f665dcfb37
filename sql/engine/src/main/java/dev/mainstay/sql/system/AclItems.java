package dev.mainstay.sql.system;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.SystemRelationGrants;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds values of type `aclitem` from grants.
public final class AclItems {

    private AclItems() {}

    public static String value(Grant grant, CatalogView catalog) {
        var keys = new RoleKeys(catalog);
        var grantee = grant.grantee() == 0 ? "" : keys.key(grant.grantee());
        int rights = AclItem.rights(grant.privileges(), grant.options());
        return new AclItem(grantee, keys.key(grant.grantor()), rights).value();
    }

    public static PgArray array(List<Grant> grants, CatalogView catalog) {
        return SystemRowBuilder.array(Oids.ACLITEM, grants, grant -> value(grant, catalog));
    }

    /// Returns the ACL of a table. In the shape of PostgreSQL 15 it lacks the MAINTAIN that no
    /// GRANT has named, except for pg_dump: since 17 it needs the letter, and before it ignores it.
    ///
    /// @param owner 0 for the default privileges of a schema, which only add to an ACL
    public static PgArray ofTable(List<Grant> grants, int owner, Env env, CatalogView catalog) {
        boolean showsAll = catalog.hasShape18() || env.isDumping();
        // After REVOKE ALL a client expects no item of the owner. A dump must keep its MAINTAIN.
        boolean showsOwners =
                showsAll
                        && owner != 0
                        && (env.isDumping() || grants.stream().anyMatch(own -> own.isOwnOf(owner)));
        var shown = new ArrayList<Grant>();
        for (var grant : showsOwners ? MaintainGrants.withOwners(grants, owner) : grants) {
            boolean hides = !showsAll && (MaintainGrants.isImplied(grant) || grant.isOwnOf(owner));
            var item =
                    grant.without(
                            MaintainGrants.IMPLIED
                                    + MaintainGrants.REVOKED
                                    + Privileges.HISTORY
                                    + (hides ? Privileges.MAINTAIN : ""),
                            "");
            if (!item.privileges().isEmpty()) {
                shown.add(item);
            }
        }
        return array(shown, catalog);
    }

    static PgArray ofRelation(List<Grant> grants, Relation relation, SystemScan request) {
        return relation.sequence() != null
                ? array(grants, request.catalog())
                : ofTable(grants, relation.owner(), request.env(), request.catalog());
    }

    /// Returns an object's ACL, or null if it has none stored.
    static @Nullable PgArray of(@Nullable Grants grants, CatalogView catalog) {
        return grants == null ? null : array(grants.list(), catalog);
    }

    /// Returns the ACL of a column in the session's shape, or null if it has none.
    static @Nullable PgArray ofColumn(Relation relation, int column, CatalogView catalog) {
        var target = RolePrivileges.table(Shape18.seen(relation, catalog), column);
        if (!SystemRelationGrants.covers(target)) {
            return of(catalog.grants(target.catalog(), target.object(), column), catalog);
        }
        var grants = SystemRelationGrants.current(target, catalog);
        return grants.isEmpty() ? null : array(grants, catalog);
    }
}
