package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.Map;

/// The roles in one view of the store, for those who ask without a transaction.
public final class StoredRoles {

    /// Before a record's value comes its revision.
    private static final int VALUE_AT = Long.BYTES;

    private StoredRoles() {}

    /// Another number after each change of the catalog; cheap.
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
                if (StoredForm.decode(rows.key(), rows.value(), VALUE_AT) instanceof Role role) {
                    roles.put(role.oid(), role);
                }
            }
        }
        var byName = new HashMap<String, Role>();
        roles.values().forEach(role -> byName.put(role.name(), role));
        return byName;
    }
}
