package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Namespace;

/// Creates a session's temporary schema on first use.
final class TemporaryObjects {

    private static final String PREFIX = "pg_temp_";

    private final DdlStatement ddl;

    TemporaryObjects(DdlStatement ddl) {
        this.ddl = ddl;
    }

    int namespace() {
        int known = ddl.context.catalog().temporaryNamespace();
        if (known != 0 && ddl.view().namespace(known) != null) {
            return known;
        }
        int oid = ddl.newOid();
        // The name carries the process id. If an earlier session with that id left its schema
        // behind, it carries the oid.
        var name = PREFIX + ddl.context.env().session().backend().processId();
        if (ddl.view().namespace(name) != null) {
            name = PREFIX + Integer.toUnsignedString(oid);
        }
        ddl.put(new Namespace(oid, name, BuiltInObjects.SUPERUSER));
        ddl.context.catalog().setTemporaryNamespace(oid);
        return oid;
    }
}
