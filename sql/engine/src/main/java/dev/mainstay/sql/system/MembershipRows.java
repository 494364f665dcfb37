package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// `pg_auth_members`: a row for each membership in the shape of PostgreSQL 15, and for each of its
/// grantors in that of 18.
final class MembershipRows {

    private static final int FIRST_OID = 10_226;

    private MembershipRows() {}

    static void read(SystemScan request) {
        var catalog = request.catalog();
        var memberships =
                catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP).stream()
                        .map(RoleMembership.class::cast)
                        .toList();
        // Memberships are stored without an oid, and nothing refers to one.
        int oid = FIRST_OID;
        for (var membership : memberships) {
            for (var grant :
                    catalog.hasShape18() ? byGrantor(membership, catalog) : List.of(membership)) {
                request.add(
                        new SystemRowBuilder(7)
                                .oid(grant.role())
                                .oid(grant.member())
                                .oid(grant.grantor())
                                .flag(grant.isAdmin())
                                .oid(oid++)
                                .flag(grant.inherits(catalog))
                                .flag(grant.canSet()));
            }
        }
    }

    /// Merges the grants that show the same grantor.
    private static List<RoleMembership> byGrantor(RoleMembership membership, CatalogView catalog) {
        var shown = new LinkedHashMap<Integer, List<RoleMembership>>();
        for (var grant : membership.grants()) {
            shown.computeIfAbsent(grant.shownGrantor(catalog), _ -> new ArrayList<>()).add(grant);
        }
        var rows = new ArrayList<RoleMembership>();
        shown.forEach((grantor, grants) -> {
            var all = RoleMembership.of(grants);
            rows.add(
                    new RoleMembership(
                            all.role(),
                            all.member(),
                            grantor,
                            all.isAdmin(),
                            all.inherit(),
                            all.canSet()));
        });
        return rows;
    }
}
