package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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

    /// Returns the values that ALTER DATABASE has stored or, for [#SYSTEM], ALTER SYSTEM.
    public static Map<String, String> stored(CatalogView catalog, int database) {
        return stored(catalog, database, 0);
    }

    /// Returns the values that ALTER ROLE has stored. An oid of 0 stands for all.
    public static Map<String, String> stored(CatalogView catalog, int database, int role) {
        return catalog.object(CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, database, role))
                        instanceof RoleSettings settings
                ? settings.values
                : Map.of();
    }

    /// Returns one of the [#stored(CatalogView, int)] values, or null.
    public static @Nullable String stored(CatalogView catalog, int database, String name) {
        for (var setting : stored(catalog, database).entrySet()) {
            if (setting.getKey().equalsIgnoreCase(name)) {
                return setting.getValue();
            }
        }
        return null;
    }

    /// Returns a database's stored value, or else the cluster's, or null. No session can change it.
    public static @Nullable String inDatabase(CatalogView catalog, int database, String name) {
        var own = stored(catalog, database, name);
        return own != null ? own : stored(catalog, SYSTEM, name);
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_SETTINGS, database, role);
    }
}
