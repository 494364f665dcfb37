package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.ReplicaIdentityKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table's setting of REPLICA IDENTITY: the columns by which a subscriber finds the row that an
/// UPDATE or DELETE has changed.
///
/// @param index the oid of USING INDEX, else 0. After that index is dropped, the table has no
///   identity
public record ReplicaIdentity(ReplicaIdentityKind kind, int index) {
    public static final ReplicaIdentity DEFAULT =
            new ReplicaIdentity(ReplicaIdentityKind.DEFAULT, 0);

    /// Returns the index whose key identifies the table's rows, or null if there is none.
    public static @Nullable Index indexOf(Relation table) {
        var identity = table.replicaIdentity();
        var index =
                switch (identity.kind) {
                    case DEFAULT -> table.primary();
                    case INDEX -> table.index(identity.index);
                    case NOTHING, FULL -> null;
                };
        return index == null || table.isDeferrable(index) ? null : index;
    }

    /// Returns the attribute numbers that identify the table's rows, ascending; empty if none do.
    public static List<Integer> columnsOf(Relation table) {
        if (table.replicaIdentity().kind == ReplicaIdentityKind.FULL) {
            return table.columns().stream()
                    .filter(column -> !column.isDropped())
                    .map(Column::number)
                    .toList();
        }
        var index = indexOf(table);
        return index == null
                ? List.of()
                : index.parts().stream().map(Index.Part::column).distinct().sorted().toList();
    }
}
