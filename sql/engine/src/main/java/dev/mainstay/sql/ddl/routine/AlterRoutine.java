package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RoutineNames;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.IntSupplier;

/// ALTER FUNCTION or PROCEDURE with RENAME, SET SCHEMA or OWNER TO.
public final class AlterRoutine {

    private final DdlStatement ddl;

    public AlterRoutine(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void rename(ObjectType type, ObjectWithArgs object, String name) {
        var routine = getOwned(type, object);
        ddl.locks.lockExclusively(routine);
        ddl.permissions().checkCreate(routine.namespace());
        put(routine.withName(name));
    }

    public void move(ObjectType type, ObjectWithArgs object, IntSupplier target) {
        var routine = getOwned(type, object);
        int namespace = target.getAsInt();
        ddl.permissions().checkCreate(namespace);
        if (routine.namespace() != namespace) {
            ddl.locks.lockExclusively(routine);
            put(routine.withNamespace(namespace));
        }
    }

    public void changeOwner(ObjectType type, ObjectWithArgs object, int owner) {
        var routine = getOwned(type, object);
        ddl.permissions().checkNewOwner(owner, routine.namespace());
        changeOwner(routine, owner);
    }

    public void changeOwner(Routine routine, int owner) {
        ddl.put(routine.withOwner(owner));
    }

    private Routine getOwned(ObjectType type, ObjectWithArgs object) {
        var routine = new RoutineNames(ddl).get(type, object);
        ddl.permissions().checkOwner(routine);
        return routine;
    }

    /// Stores the renamed or moved routine, and rewrites the stored SQL that names it.
    private void put(Routine moved) {
        for (var other : ddl.view().routines(moved.name())) {
            if (other.namespace() == moved.namespace()
                    && other.inputTypes().equals(moved.inputTypes())) {
                var schema = ddl.view().namespace(moved.namespace());
                throw new SqlException(
                        SqlState.DUPLICATE_FUNCTION,
                        "function %s already exists in schema \"%s\""
                                .formatted(
                                        new RoutineNames(ddl).signature(moved),
                                        schema == null ? "" : schema.name()));
            }
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, moved.oid());
        ddl.put(moved);
        texts.finish();
    }
}
