package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Map;

/// What ALTER ROLE … SET and ALTER DATABASE … SET give new sessions to begin with. `database` or
/// `role` is 0 for any. With `database` [#SYSTEM] they are those of ALTER SYSTEM, which hold on all
/// nodes at once.
public record RoleSettings(int database, int role, Map<String, String> values)
        implements CatalogObject {

    public static final int SYSTEM = -1;

    /// Among those of [#SYSTEM], `work_mem@n2` holds on that member instead of `work_mem`.
    public static final char ON_MEMBER = '@';

    static final Key SYSTEM_KEY = CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, SYSTEM, 0);

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, database, role);
    }
}
