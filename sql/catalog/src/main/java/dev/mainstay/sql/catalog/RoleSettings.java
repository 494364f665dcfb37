package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;

/// The settings that ALTER ROLE … SET and ALTER DATABASE … SET give new sessions; `database` or
/// `role` is 0 for any. With `database` [#SYSTEM] they are those of ALTER SYSTEM, which apply to
/// all nodes at once.
public record RoleSettings(int database, int role, Map<String, String> values)
        implements CatalogObject {

    public static final int SYSTEM = -1;

    /// Marks a per-node setting of [#SYSTEM]: on member n2, `work_mem@n2` overrides `work_mem`.
    public static final char ON_MEMBER = '@';

    static final Key SYSTEM_KEY = CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, SYSTEM, 0);

    /// Returns the values of [#SYSTEM] that apply on one member.
    public static Map<String, String> onMember(Map<String, String> settings, String member) {
        var own = new HashMap<>(settings);
        var suffix = ON_MEMBER + member;
        settings.forEach((name, value) -> {
            if (name.endsWith(suffix)) {
                own.put(name.substring(0, name.length() - suffix.length()), value);
            }
        });
        return own;
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, database, role);
    }
}
