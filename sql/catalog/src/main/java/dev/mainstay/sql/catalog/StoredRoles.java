package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Reads the roles from a view of the store, for callers without a transaction.
public final class StoredRoles {

    /// A stored record begins with its revision, and its value follows.
    private static final int VALUE_AT = Long.BYTES;

    private StoredRoles() {}

    /// Returns a number that changes with every change of the catalog. It is cheap.
    public static long epoch(ReadView view) {
        var version = view.get(CatalogKeys.EPOCH);
        return version == null ? 0 : version.modRevision();
    }

    public static Map<String, Role> in(ReadView view) {
        var roles = new HashMap<Integer, Role>();
        objects(view, CatalogPrefix.ROLE, Role.class).forEach(role -> roles.put(role.oid(), role));
        var byName = new HashMap<String, Role>();
        roles.values().forEach(role -> byName.put(role.name(), role));
        return byName;
    }

    /// Returns whether a role is the group itself, or a direct or indirect member of it.
    public static boolean isMember(ReadView view, String name, String group) {
        var roles = in(view);
        var member = roles.get(name);
        var wanted = roles.get(group);
        if (member == null || wanted == null) {
            return false;
        }
        var memberships = objects(view, CatalogPrefix.ROLE_MEMBERSHIP, RoleMembership.class);
        var reached = new HashSet<>(List.of(member.oid()));
        int known;
        do {
            known = reached.size();
            for (var membership : memberships) {
                if (reached.contains(membership.member())) {
                    reached.add(membership.role());
                }
            }
        } while (reached.size() > known);
        return reached.contains(wanted.oid());
    }

    /// Returns the built-in objects of a kind, and after them the stored ones.
    private static <T> List<T> objects(ReadView view, byte prefix, Class<T> kind) {
        var all = new ArrayList<Object>(BuiltInObjects.all().values());
        var from = CatalogKeys.object(prefix).bytes();
        var to = CatalogKeys.object((byte) (prefix + 1)).bytes();
        try (var rows = view.records(from, to, false)) {
            while (rows.next()) {
                all.add(CatalogCodec.decode(rows.key(), rows.value(), VALUE_AT));
            }
        }
        return all.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
