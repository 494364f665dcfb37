package dev.mainstay.server.pgwire;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleMembership;
import java.util.ArrayDeque;
import java.util.HashSet;

/// Checks direct and indirect role membership, for `+role` in `pg_hba.conf`. A superuser counts
/// only where it was granted the role.
final class RoleMemberships {

    private RoleMemberships() {}

    static boolean isMember(CatalogView catalog, Role member, Role of) {
        var seen = new HashSet<Integer>();
        var left = new ArrayDeque<Integer>();
        left.add(member.oid());
        while (!left.isEmpty()) {
            int next = left.remove();
            if (next == of.oid()) {
                return true;
            }
            if (seen.add(next)) {
                for (var object : catalog.objects()) {
                    if (object instanceof RoleMembership m && m.member() == next) {
                        left.add(m.role());
                    }
                }
            }
        }
        return false;
    }
}
