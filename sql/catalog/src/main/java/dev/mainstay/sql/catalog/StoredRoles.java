package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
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
        for (var object : BuiltInObjects.all().values()) {
            if (object instanceof Role role) {
                roles.put(role.oid(), role);
            }
        }
        var from = CatalogKeys.object(CatalogPrefix.ROLE).bytes();
        var to = CatalogKeys.object((byte) (CatalogPrefix.ROLE + 1)).bytes();
        try (var rows = view.records(from, to, false)) {
            while (rows.next()) {
                if (CatalogCodec.decode(rows.key(), rows.value(), VALUE_AT) instanceof Role role) {
                    roles.put(role.oid(), role);
                }
            }
        }
        var byName = new HashMap<String, Role>();
        roles.values().forEach(role -> byName.put(role.name(), role));
        return byName;
    }
}
