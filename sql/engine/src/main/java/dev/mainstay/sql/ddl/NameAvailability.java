package dev.mainstay.sql.ddl;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;

/// Checks that the names of new relations, indexes and types are free.
public final class NameAvailability {

    private final DdlStatement ddl;

    public NameAvailability(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns false if the name is free. If a relation or index has it, returns true with
    /// `ifNotExists`, and otherwise throws 42P07.
    public boolean exists(int namespace, String name, boolean ifNotExists) {
        boolean isTaken =
                ddl.view().relation(namespace, name) != null
                        || ddl.view().tableOfIndex(namespace, name) != null
                        || ddl.editor.isTaken(CatalogPrefix.RELATION, namespace, name);
        if (!isTaken) {
            return false;
        }
        if (!ifNotExists) {
            throw ObjectErrors.relationExists(name);
        }
        new ScriptMembers(ddl).checkSkip(ddl.view().relation(namespace, name));
        ddl.notice(SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists, skipping");
        return true;
    }

    /// Throws 42710 if a type has the name that a new relation's row type needs.
    public void checkRowType(int namespace, String name) {
        var type = ddl.view().type(namespace, name);
        if ((type != null && !type.isArray())
                || ddl.editor.isTaken(CatalogPrefix.TYPE, namespace, name)) {
            throw ObjectErrors.typeExists(name)
                    .withHint(
                            "A relation has an associated type of the same name, so you must use a"
                                    + " name that doesn't conflict with any existing type.");
        }
    }
}
