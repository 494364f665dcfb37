package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Comparator;
import java.util.Map;

/// Applies the stored settings of a new session: those of its database, of its role, and of the
/// role in the database. Later ones override earlier ones, and the client's startup parameters
/// override them all.
final class InitialSettings {

    private InitialSettings() {}

    static void apply(
            SessionSettings settings, CatalogView catalog, Role role, SessionClient client) {
        catalog.objects(CatalogPrefix.ROLE_SETTINGS).stream()
                .filter(RoleSettings.class::isInstance)
                .map(RoleSettings.class::cast)
                .filter(found -> found.role() == 0 || found.role() == role.oid())
                .filter(found -> found.database() == 0 || found.database() == catalog.databaseOid())
                .sorted(Comparator.comparingInt(InitialSettings::weight))
                .forEach(found -> apply(settings, found.values(), client));
    }

    private static int weight(RoleSettings found) {
        return (found.role() == 0 ? 0 : 2) + (found.database() == 0 ? 0 : 1);
    }

    /// A setting that has become invalid causes a warning and does not prevent the login.
    private static void apply(
            SessionSettings settings, Map<String, String> values, SessionClient client) {
        values.forEach((name, value) -> {
            // As in PostgreSQL, the login overrides a stored session user.
            if (name.equalsIgnoreCase("session_authorization")) {
                return;
            }
            try {
                settings.setDefaultUnchecked(name, value);
            } catch (SqlException e) {
                client.sendNotice(Notice.warning(e.state(), String.valueOf(e.getMessage())));
            }
        });
    }
}
