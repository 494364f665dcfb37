package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;

/// Names the privileges that pg_dump and pg_dumpall leave out because the catalogs have the shape
/// of PostgreSQL 15. These programs print a warning only while they connect.
final class DumpWarnings {

    private DumpWarnings() {}

    /// Returns one warning for each membership whose options `pg_auth_members` cannot show.
    static List<String> ofRoles(CatalogView catalog) {
        var warnings = new ArrayList<String>();
        for (var object : catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP)) {
            var membership = (RoleMembership) object;
            var member = catalog.requireRole(membership.member());
            boolean inherits = membership.inherits(catalog);
            if (!membership.canSet() || inherits != member.inherits()) {
                warnings.add(
                        "a dump of the roles lacks: GRANT %s TO %s WITH INHERIT %s, SET %s"
                                .formatted(
                                        IdentifierQuoting.quote(
                                                catalog.requireRole(membership.role()).name()),
                                        IdentifierQuoting.quote(member.name()),
                                        inherits,
                                        membership.canSet()));
            }
        }
        return warnings;
    }

    /// Returns a warning if an ACL shows MAINTAIN, whose letter an older pg_dump skips.
    static List<String> ofDatabase(CatalogView catalog) {
        for (byte kind : new byte[] {CatalogPrefix.GRANTS, CatalogPrefix.DEFAULT_GRANTS}) {
            for (var object : catalog.objects(kind)) {
                var acl =
                        object instanceof Grants grants
                                ? grants.list()
                                : ((DefaultGrants) object).list();
                if (acl.stream().anyMatch(DumpWarnings::showsMaintain)) {
                    return List.of(
                            "this database has grants of MAINTAIN, which only pg_dump 17 or later"
                                    + " writes");
                }
            }
        }
        return List.of();
    }

    private static boolean showsMaintain(Grants.Grant grant) {
        return AclPrivilege.MAINTAIN.isIn(grant.privileges())
                && !Privileges.hidesMaintain(grant.privileges());
    }
}
