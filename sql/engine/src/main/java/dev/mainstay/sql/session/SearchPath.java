package dev.mainstay.sql.session;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.setting.ServerVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves `search_path` to the schemas that exist and that the user may use. The temporary schema
/// and `pg_catalog` come first unless the setting names them.
final class SearchPath {

    private final SessionContext context;

    /// The cached result is valid while the catalog, the settings and the current role are
    /// unchanged.
    private @Nullable CatalogSnapshot from;

    private @Nullable CatalogSnapshot applied;
    private int changes = -1;
    private int role;

    SearchPath(SessionContext context) {
        this.context = context;
    }

    CatalogSnapshot apply(CatalogSnapshot snapshot) {
        var known = applied;
        if (known == null
                || !snapshot.equals(from)
                || changes != context.settings.changes()
                || role != context.identity.currentRole()) {
            known = resolve(snapshot);
            applied = known;
            from = snapshot;
            changes = context.settings.changes();
            role = context.identity.currentRole();
        }
        return known;
    }

    private CatalogSnapshot resolve(CatalogSnapshot snapshot) {
        // Every new state of the catalog passes here, so no statement runs in a dropped database.
        var _ = snapshot.currentDatabase();
        var names = NameList.parse(context.settings.get("search_path"));
        var path = new ArrayList<Integer>();
        int temporary = context.catalog.temporaryNamespace();
        if (snapshot.namespace(temporary) == null) {
            temporary = 0;
        }
        int creation = 0;
        for (var name : names == null ? List.<String>of() : names) {
            int schema = name.equals("pg_temp") ? temporary : find(snapshot, name);
            if (schema != 0 && !path.contains(schema)) {
                path.add(schema);
                creation = creation == 0 ? schema : creation;
            }
        }
        if (!path.contains(BuiltInObjects.PG_CATALOG)) {
            path.addFirst(BuiltInObjects.PG_CATALOG);
        }
        if (temporary != 0 && !path.contains(temporary)) {
            path.addFirst(temporary);
        }
        if (context.settings.isOn("quote_all_identifiers")) {
            path.add(CatalogView.QUOTE_ALL_MARK);
        }
        if (context.settings.version() == ServerVersion.V18) {
            path.add(Shape18.PATH_MARK);
        }
        return snapshot.withSearchPath(path, creation);
    }

    private int find(CatalogSnapshot snapshot, String name) {
        int oid = context.identity.currentRole();
        var user = snapshot.role(oid);
        var schema = snapshot.namespace(name.equals("$user") && user != null ? user.name() : name);
        if (schema != null && schema.oid() == BuiltInObjects.HA && name.equals("$user")) {
            // The schema is the cluster's, and does not belong to a role that has the same name.
            return 0;
        }
        return schema != null && AccessControl.mayUse(snapshot, oid, schema) ? schema.oid() : 0;
    }
}
