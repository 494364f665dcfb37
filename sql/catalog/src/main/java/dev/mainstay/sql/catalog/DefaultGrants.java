package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// ALTER DEFAULT PRIVILEGES: the initial grants on objects that `role` creates.
///
/// @param namespace 0 for all schemas
public record DefaultGrants(int role, int namespace, AclKind kind, List<Grants.Grant> list)
        implements CatalogObject {

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.DEFAULT_GRANTS, role, namespace, letter());
    }

    /// Returns the oid that `pg_default_acl` shows.
    public int oid() {
        return DerivedOids.columnDefault(role ^ namespace, letter());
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
