package dev.mainstay.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// ALTER DEFAULT PRIVILEGES: the initial grants on objects that `role` creates.
///
/// @param namespace 0 for all schemas
public record DefaultGrants(int role, int namespace, AclKind kind, List<Grants.Grant> list)
        implements CatalogObject {

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.DEFAULT_GRANTS, role, namespace, letter());
    }

    /// Returns the oid that `pg_default_acl` shows. No oid is stored, so it is a hash of the key.
    public int oid(CatalogView catalog) {
        return requireNonNull(
                catalog.derived("oids of default privileges", () -> oids(catalog)).get(key()));
    }

    private static Map<Key, Integer> oids(CatalogView catalog) {
        var oids = new HashMap<Key, Integer>();
        var taken = new HashSet<Integer>();
        for (var object : catalog.objects(CatalogPrefix.DEFAULT_GRANTS)) {
            var grants = (DefaultGrants) object;
            int oid =
                    DerivedOids.columnDefault(
                            grants.role * 65_599 + grants.namespace, grants.letter());
            while (!taken.add(oid)) {
                oid++;
            }
            oids.put(grants.key(), oid);
        }
        return oids;
    }

    /// Returns the kind as it is stored and as `pg_default_acl` shows it. Only the letter for
    /// sequences differs from that of [AclKind].
    public char letter() {
        return kind == AclKind.SEQUENCE ? 'S' : kind.letter();
    }

    static AclKind kindOf(char letter) {
        return letter == 'S' ? AclKind.SEQUENCE : AclKind.of(letter);
    }
}
