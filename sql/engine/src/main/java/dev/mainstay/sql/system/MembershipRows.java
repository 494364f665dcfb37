package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
        var admins = catalog.hasShape18() ? admins(memberships) : Set.<Admin>of();
        // Memberships are stored without an oid, and nothing refers to one.
        int oid = FIRST_OID;
        for (var membership : memberships) {
            for (var grant :
                    catalog.hasShape18()
                            ? byGrantor(membership, admins, catalog)
                            : List.of(membership)) {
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

    private record Admin(int role, int member) {}

    /// pg_dumpall 18 fails unless a chain of ADMIN options leads from each grantor to the first
    /// superuser. Any other grant, such as one by a role with CREATEROLE, shows as that
    /// superuser's.
    private static List<RoleMembership> byGrantor(
            RoleMembership membership, Set<Admin> admins, CatalogView catalog) {
        var shown = new LinkedHashMap<Integer, List<RoleMembership>>();
        for (var grant : membership.grants()) {
            boolean isChained =
                    admins.contains(new Admin(grant.role(), grant.grantor()))
                            && !isSuperuser(grant.grantor(), catalog)
                            && !(grant.isAdmin() && isCircular(grant, catalog));
            shown.computeIfAbsent(
                            isChained ? grant.grantor() : BuiltInObjects.SUPERUSER,
                            _ -> new ArrayList<>())
                    .add(grant);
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

    private static Set<Admin> admins(List<RoleMembership> memberships) {
        return memberships.stream()
                .filter(RoleMembership::isAdmin)
                .map(one -> new Admin(one.role(), one.member()))
                .collect(Collectors.toSet());
    }

    /// Returns whether a grant's member has itself given the grantor its ADMIN option, directly or
    /// through other members.
    private static boolean isCircular(RoleMembership grant, CatalogView catalog) {
        var seen = new HashSet<Integer>();
        var open = new ArrayDeque<>(List.of(grant.grantor()));
        while (!open.isEmpty()) {
            int next = open.pop();
            if (seen.add(next)
                    && catalog.object(new RoleMembership(grant.role(), next, 0, false).key())
                            instanceof RoleMembership known) {
                known.grants().stream()
                        .filter(RoleMembership::isAdmin)
                        .forEach(one -> open.push(one.grantor()));
            }
        }
        return seen.contains(grant.member());
    }

    private static boolean isSuperuser(int oid, CatalogView catalog) {
        var role = catalog.role(oid);
        return role != null && role.isSuperuser();
    }
}
