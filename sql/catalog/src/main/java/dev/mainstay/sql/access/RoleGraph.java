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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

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

    /// The option that a membership needs for a walk to follow it.
    private enum Option {
        NONE,
        INHERIT,
        SET
    }

    private record Walk(int role, Option needed) {}

    /// A membership in a group.
    private record Edge(int group, boolean inherits, boolean canSet) {
        boolean has(Option option) {
            return switch (option) {
                case NONE -> true;
                case INHERIT -> inherits;
                case SET -> canSet;
            };
        }
    }

    private final Map<Integer, List<Edge>> groupsOfMember = new HashMap<>();
    private final Map<Integer, List<Integer>> adminsOfGroup = new HashMap<>();

    private final BoundedCache<Walk, Groups> reached = new BoundedCache<>(BYTES_KEPT);

    private RoleGraph(CatalogView catalog) {
        for (var object : catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP)) {
            var membership = (RoleMembership) object;
            add(membership, catalog);
            if (membership.isAdmin()) {
                add(adminsOfGroup, membership.role(), membership.member());
            }
        }
        var database = catalog.database(catalog.databaseOid());
        if (database != null) {
            add(
                    new RoleMembership(BuiltInObjects.DATABASE_OWNER, database.owner(), 0, false),
                    catalog);
        }
    }

    private void add(RoleMembership membership, CatalogView catalog) {
        var edge = new Edge(membership.role(), membership.inherits(catalog), membership.canSet());
        add(groupsOfMember, membership.member(), edge);
    }

    private static <T> void add(Map<Integer, List<T>> lists, int key, T value) {
        lists.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(value);
    }

    public static RoleGraph of(CatalogView catalog) {
        return catalog.retained("memberships", () -> new RoleGraph(catalog));
    }

    /// Returns the roles whose privileges a role has.
    Groups inherited(int role) {
        return groups(new Walk(role, Option.INHERIT));
    }

    /// Returns whether a role is the group itself, or a direct or indirect member of it.
    public boolean isMember(int role, int group) {
        return groups(new Walk(role, Option.NONE)).contains(group);
    }

    /// Returns a role, and all groups of which it is a direct or indirect member.
    public List<Integer> withGroups(int role) {
        return Arrays.stream(groups(new Walk(role, Option.NONE)).inOrder).boxed().toList();
    }

    boolean canSetRole(int role, int group) {
        return groups(new Walk(role, Option.SET)).contains(group);
    }

    /// Returns whether a role, or one of its groups, is a member of `group` WITH ADMIN OPTION.
    boolean isAdmin(int role, int group) {
        return adminsOfGroup.getOrDefault(group, List.of()).stream()
                .anyMatch(admin -> isMember(role, admin));
    }

    /// Like [#isAdmin], but only through groups that the role inherits from or may SET ROLE to.
    boolean canGrant(int role, int group) {
        return adminsOfGroup.getOrDefault(group, List.of()).stream()
                .anyMatch(admin -> inherited(role).contains(admin) || canSetRole(role, admin));
    }

    private Groups groups(Walk walk) {
        var known = reached.get(walk);
        if (known == null) {
            var found = new LinkedHashSet<Integer>();
            var open = new ArrayDeque<>(List.of(walk.role));
            while (!open.isEmpty()) {
                int member = open.pop();
                if (found.add(member)) {
                    groupsOfMember.getOrDefault(member, List.of()).reversed().stream()
                            .filter(edge -> edge.has(walk.needed))
                            .forEach(edge -> open.push(edge.group));
                }
            }
            known = new Groups(found.stream().mapToInt(Integer::intValue).toArray());
            reached.put(walk, known, 2L * Integer.BYTES * found.size());
        }
        return known;
    }
}
