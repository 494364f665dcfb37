package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Relation.Column;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.txn.StoredRow;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the newest catalog for a transaction that reads rows from an older snapshot. Functions,
/// types, views, roles and privileges are the newest, as in PostgreSQL. The descriptor of a changed
/// table is adjusted to describe the snapshot's rows. Unless [#isWritable] holds, such a descriptor
/// serves reads only: writes and DDL find its newer revision and fail with 40001.
public final class NewestCatalog {

    /// No table has this storage number. The snapshot may hold a part of the rows under a newer
    /// table's own number, since loads store rows before they commit.
    private static final int NO_ROWS = -2;

    private NewestCatalog() {}

    /// Returns the descriptors that replace those of `newest`.
    static Map<Key, @Nullable CatalogObject> adjustments(
            CatalogSnapshot seen, CatalogSnapshot newest) {
        var objects = new HashMap<Key, @Nullable CatalogObject>();
        for (var key : newest.differences(seen)) {
            if (newest.object(key) instanceof Relation table
                    && table.storage() == 0
                    && table.inheritance().isDetaching()) {
                objects.put(
                        key,
                        with(
                                table,
                                table,
                                seen.relation(table.oid()),
                                0,
                                table.columns(),
                                table.indexes()));
            } else if (newest.object(key) instanceof Relation table && table.storage() != 0) {
                var old = seen.relation(table.oid());
                if (table.sequence() == null && !table.equals(old)) {
                    objects.put(
                            table.key(), old == null ? empty(table) : adjusted(table, old, newest));
                }
            }
        }
        return objects;
    }

    /// Returns whether a transaction that sees one version of a descriptor may write its table by
    /// the adjusted newest version. So an index build or a validation does not fail writers with a
    /// fixed snapshot.
    public static boolean isWritable(byte[] key, StoredRow seen, StoredRow newest) {
        return CatalogStore.decode(Key.wrap(key), seen) instanceof Relation old
                && CatalogStore.decode(Key.wrap(key), newest) instanceof Relation table
                // An unchanged descriptor is stored again when a foreign key begins to refer to it.
                && old.version() != table.version()
                && (old.storage() != 0 || old.isPartitioned())
                && old.storage() == table.storage()
                && old.columns().equals(table.columns())
                && oids(old).equals(oids(table))
                && old.triggers().equals(table.triggers());
    }

    /// Returns whether a statement may search a table's newest rows by an older version of its
    /// descriptor. So an index build does not fail the foreign key checks of running statements.
    public static boolean isSearchable(byte[] key, StoredRow seen, StoredRow newest) {
        return isWritable(key, seen, newest)
                && CatalogStore.decode(Key.wrap(key), seen) instanceof Relation old
                && CatalogStore.decode(Key.wrap(key), newest) instanceof Relation table
                && old.indexes().stream()
                        .filter(Index::isValid)
                        .allMatch(index ->
                                table.indexes().stream()
                                        .anyMatch(now -> hasSameEntries(now, index)));
    }

    private static List<Integer> oids(Relation table) {
        return table.constraints().stream().map(Relation.Constraint::oid).toList();
    }

    private static Relation adjusted(Relation table, Relation old, CatalogSnapshot newest) {
        if (table.storage() == old.storage()) {
            return with(
                    table, table, old, table.storage(), columns(table, old), indexes(table, old));
        }
        // After TRUNCATE or a rewrite the old rows are read, if the newest catalog can decode them.
        // Otherwise the table is empty, as it is in PostgreSQL after every rewrite.
        for (var column : old.columns()) {
            boolean isReadable =
                    column.isDropped()
                            || (newest.type(column.type()) != null
                                    && column.name().equals(table.column(column.number()).name()));
            if (!isReadable) {
                return empty(table);
            }
        }
        var indexes =
                old.indexes().stream()
                        .map(index -> isPlain(index) ? index : index.unusable(index.storage()))
                        .toList();
        return with(table, old, old, old.storage(), old.columns(), indexes);
    }

    /// Returns whether an index has no stored SQL, which might name objects that have been renamed
    /// since.
    static boolean isPlain(Index index) {
        return index.predicate() == null
                && index.parts().stream().allMatch(part -> part.expression() == null);
    }

    private static Relation empty(Relation table) {
        var indexes = table.indexes().stream().map(index -> index.unusable(NO_ROWS)).toList();
        return with(table, table, null, NO_ROWS, table.columns(), indexes);
    }

    /// The planner must not rely on a NOT NULL that is newer than the rows.
    private static List<Column> columns(Relation table, Relation old) {
        var columns = new ArrayList<>(table.columns());
        columns.replaceAll(column ->
                column.number() <= old.columns().size() && old.column(column.number()).isNotNull()
                        ? column
                        : column.nullable());
        return List.copyOf(columns);
    }

    /// The snapshot lacks the entries of a newer index.
    private static List<Index> indexes(Relation table, Relation old) {
        return table.indexes().stream()
                .map(index ->
                        old.indexes().stream().anyMatch(known -> hasSameEntries(known, index))
                                ? index
                                : index.unusable(index.storage()))
                .toList();
    }

    private static boolean hasSameEntries(Index old, Index index) {
        return old.isValid()
                && old.storage() == index.storage()
                && old.parts().equals(index.parts());
    }

    /// @param rules the descriptor whose constraints and triggers fit the columns
    /// @param old the snapshot's version of the table, or null
    private static Relation with(
            Relation table,
            Relation rules,
            @Nullable Relation old,
            int storage,
            List<Column> columns,
            List<Index> indexes) {
        return new Relation(
                table.oid(),
                table.namespace(),
                table.name(),
                table.kind(),
                table.owner(),
                columns,
                indexes,
                rules.constraints(),
                storage,
                table.definition(),
                table.sequence(),
                table.rowType(),
                table.rowArrayType(),
                table.session(),
                table.isUnlogged(),
                table.isPopulated(),
                table.options(),
                table.version(),
                rules.references(),
                rules.triggers(),
                table.replicaIdentity(),
                table.rowSecurity(),
                old == null || old.inheritance().isDetaching()
                        ? table.inheritance()
                        : table.inheritance().stillAttached(),
                table.flags());
    }
}
