package dev.mainstay.sql.ddl;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;

/// Whether names of new relations, indexes and types are free.
final class NameAvailability {

    private final DdlStatement ddl;

    NameAvailability(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Whether a relation or an index of this name is there already: true for IF NOT EXISTS, else
    /// an error.
    boolean exists(int namespace, String name, boolean isFine) {
        boolean isTaken =
                ddl.view().relation(namespace, name) != null
                        || ddl.view().tableOfIndex(namespace, name) != null
                        || ddl.editor.isTaken(CatalogPrefix.RELATION, namespace, name);
        if (!isTaken) {
            return false;
        }
        if (!isFine) {
            throw DdlErrors.relationExists(name);
        }
        ddl.notice(SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists, skipping");
        return true;
    }

    /// 42710 if a type has the name that a new relation's rows would have.
    void checkRowType(int namespace, String name) {
        var type = ddl.view().type(namespace, name);
        if ((type != null && !type.isArray())
                || ddl.editor.isTaken(CatalogPrefix.TYPE, namespace, name)) {
            throw new SqlException(
                            SqlState.DUPLICATE_OBJECT, "type \"" + name + "\" already exists")
                    .withHint(
                            "A relation has an associated type of the same name, so you must use a"
                                    + " name that doesn't conflict with any existing type.");
        }
    }
}
