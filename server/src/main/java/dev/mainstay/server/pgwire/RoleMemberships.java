package dev.mainstay.server.pgwire;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleMembership;
import java.util.ArrayDeque;
import java.util.HashSet;

/// Who belongs to which role, directly or not; superusers only where they were put.
final class RoleMemberships {

    private RoleMemberships() {}

    static boolean holds(CatalogView catalog, Role member, Role of) {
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
