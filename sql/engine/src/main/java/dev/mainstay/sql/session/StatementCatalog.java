package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.setting.ServerVersion;

/// The catalog of a running statement. Its definitions are fixed, but its search path follows the
/// settings, which a function may change, and so may a SET between two FETCHes.
final class StatementCatalog {

    private final SessionContext context;
    private CatalogView catalog;

    /// The settings' count of changes when `setting` and `role` were last compared.
    private int changes;

    /// The value of `search_path`, and the role, from which the catalog has its path.
    private String setting;

    private int role;

    /// @param catalog has the search path of the moment
    StatementCatalog(SessionContext context, CatalogView catalog) {
        this.context = context;
        this.catalog = catalog;
        changes = context.settings.changes();
        setting = context.settings.getCached("search_path");
        role = context.identity.currentRole();
    }

    /// Returns the catalog with whatever search path it has.
    CatalogView definitions() {
        return catalog;
    }

    CatalogView get() {
        if (changes != context.settings.changes()) {
            followSettings();
        }
        return catalog;
    }

    private void followSettings() {
        changes = context.settings.changes();
        var newSetting = context.settings.getCached("search_path");
        int newRole = context.identity.currentRole();
        boolean isAt18 = context.settings.version() == ServerVersion.V18;
        boolean quotesAll = context.settings.isOn("quote_all_identifiers");
        if ((newRole != role
                        || !newSetting.equals(setting)
                        || isAt18 != catalog.hasShape18()
                        || quotesAll != catalog.quotesAll())
                && catalog instanceof CatalogSnapshot snapshot) {
            setting = newSetting;
            role = newRole;
            catalog = new SearchPath(context).apply(snapshot);
        }
    }
}
