package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The replica identity and the unique indexes by which one transaction's changes of a table are
/// sent. DDL is not replicated, so if the transaction has altered the table, a subscriber may have
/// the keys from before the transaction, or those from after it. The changes must fit both.
///
/// @param identified the table with the identity that UPDATEs and DELETEs carry
/// @param changedIndexes the storage numbers of the unique indexes with changed entries
/// @param rebuiltIndexes the unique indexes on plain columns that the transaction has created,
///   dropped or rebuilt. Their entries do not show all changes of the rows
record TableKeys(
        DecodedTable identified, List<Integer> changedIndexes, List<Index> rebuiltIndexes) {

    /// Returns the keys of a table that the transaction has altered. If the replica identity has
    /// changed, or may have been another one in between, the whole old row is sent, which serves
    /// every identity.
    ///
    /// @param before with `after`, the table at the two ends of the transaction, if it existed
    static TableKeys ofAltered(
            DecodedTable table,
            @Nullable Relation before,
            @Nullable Relation after,
            List<Integer> changedIndexes) {
        boolean keepsIdentity =
                table.isIdentityFull()
                        || (table.hasIdentity()
                                && (before == null || hasIdentity(before, table.identity)));
        var rebuilt =
                Stream.of(before, table.relation, after)
                        .filter(Objects::nonNull)
                        .flatMap(version -> version.indexes().stream())
                        .filter(index -> index.isAlwaysUnique() && index.predicate() == null)
                        .filter(index -> !has(before, index) || !has(after, index))
                        .filter(index -> !index.holdsRows() || !has(table.relation, index))
                        .filter(index ->
                                index.parts().stream()
                                        .allMatch(part -> isColumnOf(table.relation, part)))
                        .distinct()
                        .toList();
        return new TableKeys(
                keepsIdentity ? table : table.withIdentityFull(), changedIndexes, rebuilt);
    }

    private static boolean hasIdentity(Relation table, List<Integer> columns) {
        return table.replicaIdentity().kind() != ReplicaIdentityKind.FULL
                && ReplicaIdentity.columnsOf(table).equals(columns);
    }

    private static boolean has(@Nullable Relation table, Index index) {
        return table != null
                && table.indexes().stream()
                        .anyMatch(one ->
                                one.storage() == index.storage() && one.oid() == index.oid());
    }

    private static boolean isColumnOf(Relation table, Index.Part part) {
        return part.expression() == null
                && part.column() <= table.columns().size()
                && !table.column(part.column()).isDropped();
    }
}
