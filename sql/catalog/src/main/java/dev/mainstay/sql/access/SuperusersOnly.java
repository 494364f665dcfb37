package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingUnits;
import java.util.stream.Stream;

/// Enforces the setting `ha.superusers_only`, under which other roles can neither connect to a
/// database, nor copy or alter it. It reads the stored values, because a login has no session yet.
public final class SuperusersOnly {

    private static final String SETTING = "ha.superusers_only";

    private SuperusersOnly() {}

    /// Throws 57P03 if the role is kept out. After that error, libpq tries its next host.
    public static void check(CatalogView catalog, PgDatabase database, Role role) {
        if (!role.isSuperuser() && isOn(catalog, database.oid(), role.oid())) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW,
                            "database \"%s\" admits only superusers now".formatted(database.name()))
                    .withHint("mainstay move-in sets ha.superusers_only until the cut-over.");
        }
    }

    private static boolean isOn(CatalogView catalog, int database, int role) {
        return Stream.of(
                        RoleSettings.stored(catalog, database, role),
                        RoleSettings.stored(catalog, 0, role),
                        RoleSettings.stored(catalog, database, 0),
                        RoleSettings.stored(catalog, 0, 0),
                        RoleSettings.stored(catalog, RoleSettings.SYSTEM, 0))
                .flatMap(values -> values.entrySet().stream())
                .filter(value -> value.getKey().equalsIgnoreCase(SETTING))
                .findFirst()
                .map(value -> SettingUnits.parseBoolean(value.getValue()))
                .orElse(false);
    }
}
