package dev.mainstay.sql.decode;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.table.TableLayout;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.function.IntFunction;

/// One version of a table, with what decoding computes only once for it. Compared by identity.
final class DecodedTable {

    final CatalogView catalog;
    final Relation relation;
    final TableLayout layout;
    final String schema;

    /// The session's formats, with the names of `catalog`.
    final Formats formats;

    /// The attribute numbers of the replica identity; empty if the table has none.
    final List<Integer> identity;

    /// Whether the rows are stored under their replica identity.
    final boolean isIdentityRowKey;

    /// @param types finds the columns' types, which may be gone from `catalog`
    DecodedTable(
            CatalogView catalog, Relation relation, IntFunction<PgType> types, Formats formats) {
        this.catalog = catalog;
        this.relation = relation;
        this.formats = formats.withNames(new RegTypeNames(catalog));
        layout = new TableLayout(relation, types);
        schema = schema(relation.namespace());
        identity = ReplicaIdentity.columnsOf(relation);
        var index = ReplicaIdentity.indexOf(relation);
        isIdentityRowKey = index != null && index.holdsRows();
    }

    String schema(int oid) {
        var namespace = catalog.namespace(oid);
        return namespace == null ? "" : namespace.name();
    }

    PgType type(Relation.Column column) {
        return layout.types().get(column.number() - 1);
    }

    boolean isIdentityFull() {
        return relation.replicaIdentity().kind() == ReplicaIdentityKind.FULL;
    }

    boolean isIdentity(Relation.Column column) {
        return isIdentityFull() || identity.contains(column.number());
    }

    /// Returns the storage numbers of the unique indexes that do not hold the rows.
    static List<Integer> uniqueStorages(Relation table) {
        return table.indexes().stream()
                .filter(index -> index.isAlwaysUnique() && !index.holdsRows())
                .map(Relation.Index::storage)
                .toList();
    }
}
