package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.error.SqlErrors;
import org.jspecify.annotations.Nullable;

/// Creates a session's temporary schema on first use, and keeps its objects apart from all others.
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

    /// Refuses a move into or out of a temporary schema, whose objects are dropped with their
    /// session.
    void checkMove(@Nullable CatalogObject before, CatalogObject after) {
        int from = schemaOf(before);
        int to = schemaOf(after);
        if (before != null && from != to && (isTemporary(from) || isTemporary(to))) {
            throw SqlErrors.notSupported("cannot move objects into or out of temporary schemas");
        }
    }

    private boolean isTemporary(int namespace) {
        var schema = ddl.view().namespace(namespace);
        return schema != null && schema.name().startsWith(PREFIX);
    }

    private static int schemaOf(@Nullable CatalogObject object) {
        return switch (object) {
            case Relation relation -> relation.namespace();
            case UserType type -> type.namespace();
            case Routine routine -> routine.namespace();
            case UserOperator operator -> operator.namespace();
            case Collation collation -> collation.namespace();
            case TextSearchObject search -> search.namespace();
            case ExtendedStatistics statistics -> statistics.namespace();
            case Extension extension -> extension.namespace();
            case null, default -> 0;
        };
    }
}
