package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// ALTER TABLE … REPLICA IDENTITY, and the other actions' checks for logical replication.
public final class ReplicaIdentityDdl {
    private final DdlStatement ddl;
    private final RelationDraft table;

    public ReplicaIdentityDdl(DdlStatement ddl, RelationDraft table) {
        this.ddl = ddl;
        this.table = table;
    }

    public void set(AlterTableCmd.ReplicaIdentity action) {
        var name = action.name();
        table.replicaIdentity =
                new ReplicaIdentity(action.identityType(), name == null ? 0 : usable(name).oid());
    }

    private Index usable(String name) {
        var index = index(name);
        var quoted = "index \"" + name + "\"";
        if (!index.isKey()) {
            throw unusable(SqlState.WRONG_OBJECT_TYPE, "non-unique " + quoted);
        }
        if (table.build().isDeferrable(index)) {
            throw unusable(SqlState.FEATURE_NOT_SUPPORTED, "non-immediate " + quoted);
        }
        if (index.parts().stream().anyMatch(part -> part.expression() != null)) {
            throw unusable(SqlState.FEATURE_NOT_SUPPORTED, "expression " + quoted);
        }
        if (index.predicate() != null) {
            throw unusable(SqlState.FEATURE_NOT_SUPPORTED, "partial " + quoted);
        }
        for (var part : index.parts()) {
            var column = table.columns.get(part.column() - 1);
            if (!column.isNotNull()) {
                throw SqlErrors.wrongObjectType(
                        "%s cannot be used as replica identity because column \"%s\" is nullable"
                                .formatted(quoted, column.name()));
            }
        }
        return index;
    }

    private Index index(String name) {
        for (var index : table.indexes) {
            if (index.name().equals(name)) {
                return index;
            }
        }
        if (ddl.view().tableOfIndex(table.namespace, name) != null) {
            throw ObjectErrors.wrongKind(name, "an index for table \"" + table.name + "\"");
        }
        if (ddl.view().relation(table.namespace, name) != null) {
            throw ObjectErrors.wrongKind(name, "an index");
        }
        throw SqlErrors.undefinedObject(
                "index \"%s\" for table \"%s\" does not exist".formatted(name, table.name));
    }

    private static SqlException unusable(SqlState state, String index) {
        return new SqlException(state, "cannot use " + index + " as replica identity");
    }

    /// Refuses DROP NOT NULL on a column of the index that USING INDEX has named.
    public void checkMayBeNull(Column column) {
        for (var index : table.indexes) {
            if (index.oid() == table.replicaIdentity.index()
                    && index.parts().stream().anyMatch(part -> part.column() == column.number())) {
                throw SqlErrors.invalidTable(
                        "column \"" + column.name() + "\" is in index used as replica identity");
            }
        }
    }

    /// Refuses SET UNLOGGED on a table that a publication lists.
    public void checkMayBeUnlogged() {
        if (ddl.view().mentioning(table.oid).stream()
                .anyMatch(o ->
                        o instanceof PublicationMember member && member.object() == table.oid)) {
            throw SqlErrors.wrongState(
                            "cannot change table \"%s\" to unlogged because it is part of a publication"
                                    .formatted(table.name))
                    .withDetail("Unlogged relations cannot be replicated.");
        }
    }
}
