package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The memberships among roles, and the groups that each role reaches through them. A database
/// keeps its graph until roles change, so a privilege check costs the same for a member of
/// thousands of roles as for any other role. Thread-safe.
public final class RoleGraph {

    private static final long BYTES_KEPT = 4 << 20;

    /// A role and the groups that it reaches.
    static final class Groups {

        /// The role itself, and then its groups, depth first.
        final int[] inOrder;

        private final int[] sorted;

        private Groups(int[] inOrder) {
            this.inOrder = inOrder;
            sorted = inOrder.clone();
            Arrays.sort(sorted);
        }

        boolean contains(int role) {
            return Arrays.binarySearch(sorted, role) >= 0;
        }
    }

    private record Walk(int role, boolean needsInherit) {}

    private final Map<Integer, List<Integer>> groupsOfMember = new HashMap<>();
    private final Map<Integer, List<Integer>> adminsOfGroup = new HashMap<>();

    /// The members that are NOINHERIT.
    private final Set<Integer> notInheriting = new HashSet<>();

    private final BoundedCache<Walk, Groups> reached = new BoundedCache<>(BYTES_KEPT);

    private RoleGraph(CatalogView catalog) {
        for (var object : catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP)) {
            var membership = (RoleMembership) object;
            add(groupsOfMember, membership.member(), membership.role());
            if (membership.isAdmin()) {
                add(adminsOfGroup, membership.role(), membership.member());
            }
        }
        var database = catalog.database(catalog.databaseOid());
        if (database != null) {
            add(groupsOfMember, database.owner(), BuiltInObjects.DATABASE_OWNER);
        }
        for (var role : catalog.roles()) {
            if (!role.inherits()) {
                notInheriting.add(role.oid());
            }
        }
    }

    private static void add(Map<Integer, List<Integer>> lists, int key, int value) {
        lists.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(value);
    }

    public static RoleGraph of(CatalogView catalog) {
        return catalog.retained("memberships", () -> new RoleGraph(catalog));
    }

    /// Returns the roles whose privileges a role has.
    Groups inherited(int role) {
        return groups(new Walk(role, true));
    }

    /// Returns whether a role is the group itself, or a direct or indirect member of it.
    public boolean isMember(int role, int group) {
        return groups(new Walk(role, false)).contains(group);
    }

    /// Returns whether a role, or one of its groups, is a member of `group` WITH ADMIN OPTION.
    boolean isAdmin(int role, int group) {
        return adminsOfGroup.getOrDefault(group, List.of()).stream()
                .anyMatch(admin -> isMember(role, admin));
    }

    private Groups groups(Walk walk) {
        var known = reached.get(walk);
        if (known == null) {
            var found = new LinkedHashSet<Integer>();
            var open = new ArrayDeque<>(List.of(walk.role));
            while (!open.isEmpty()) {
                int member = open.pop();
                if (found.add(member) && !(walk.needsInherit && notInheriting.contains(member))) {
                    groupsOfMember.getOrDefault(member, List.of()).reversed().forEach(open::push);
                }
            }
            known = new Groups(found.stream().mapToInt(Integer::intValue).toArray());
            reached.put(walk, known, 2L * Integer.BYTES * found.size());
        }
        return known;
    }
}
