package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.NewerIndexes;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the newest catalog for a statement that reads rows from an older snapshot. Functions,
/// types, views, roles and privileges are the newest, as in PostgreSQL. The descriptor of a changed
/// table is adjusted to describe the snapshot's rows, and serves reads only. Writers take theirs
/// from [CatalogView#ofWriters].
public final class NewestCatalog {

    /// No table has this storage number. The snapshot may hold a part of the rows under a newer
    /// table's own number, since loads store rows before they commit.
    public static final int NO_ROWS = -2;

    private NewestCatalog() {}

    /// Returns the descriptors that replace those of `newest`.
    ///
    /// @param adopted the tables whose newest rows the transaction writes or locks. They keep their
    ///   newest storage, so that the transaction reads what it writes
    static Map<Key, @Nullable CatalogObject> adjustments(
            CatalogSnapshot seen, CatalogSnapshot newest, Set<Integer> adopted) {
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
                    objects.put(key, adjusted(table, old, newest, adopted.contains(table.oid())));
                }
            }
        }
        return objects;
    }

    /// Adds to `adjustments` that readers cannot use an index which the transaction has built.
    static void hideIndex(
            NewerIndexes.Build build,
            CatalogSnapshot newest,
            Map<Key, @Nullable CatalogObject> adjustments) {
        var stored = newest.relation(build.table());
        if (stored != null
                && adjustments.getOrDefault(stored.key(), stored) instanceof Relation table) {
            var indexes = new ArrayList<>(table.indexes());
            indexes.replaceAll(index ->
                    index.storage() == build.storage() ? index.unusable(index.storage()) : index);
            adjustments.put(
                    table.key(),
                    with(
                            table,
                            table,
                            null,
                            table.storage(),
                            table.columns(),
                            List.copyOf(indexes)));
        }
    }

    /// Returns whether a table's rows may have been copied to new storage. After TRUNCATE the
    /// storage is new too, but the format of the rows and of their keys is the same.
    public static boolean isRewritten(Relation old, Relation table) {
        // Two changes may have added a primary key and dropped it again.
        boolean mayHideKey = table.rowIndex() == null && table.version() > old.version() + 1;
        return old.storage() != table.storage()
                && (mayHideKey || !rowFormat(old).equals(rowFormat(table)));
    }

    private static List<Object> rowFormat(Relation table) {
        var key = table.rowIndex();
        return List.of(
                table.columns().stream()
                        .map(one -> List.of(one.type(), one.typmod(), one.collation()))
                        .toList(),
                table.indexes().stream().filter(Index::isDeferrable).map(Index::oid).toList(),
                key == null ? List.of() : List.of(key.oid(), key.parts()));
    }

    /// Returns whether any table of a catalog was rewritten after the snapshot.
    public static boolean hasRewrittenTable(CatalogView catalog) {
        var seen = ((CatalogSnapshot) catalog).ofSnapshot();
        var newest = ((CatalogSnapshot) catalog).ofWriters();
        return newest.differences(seen).stream()
                .anyMatch(key ->
                        seen.object(key) instanceof Relation old
                                && newest.object(key) instanceof Relation table
                                && isRewritten(old, table));
    }

    private static Relation adjusted(
            Relation table, @Nullable Relation old, CatalogSnapshot newest, boolean isAdopted) {
        if (old == null || (isAdopted && table.storage() != old.storage())) {
            return withoutIndexes(table, isAdopted ? table.storage() : NO_ROWS);
        }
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
                return withoutIndexes(table, NO_ROWS);
            }
        }
        var indexes =
                old.indexes().stream()
                        .map(index -> isPlain(index) ? index : index.unusable(index.storage()))
                        .toList();
        return with(table, old, old, old.storage(), columnsOfOldRows(table, old), indexes);
    }

    /// Returns the newest columns, with the types in which the old rows store them.
    private static List<Column> columnsOfOldRows(Relation table, Relation old) {
        return columns(table, old).stream()
                .map(column ->
                        column.number() > old.columns().size() || column.isVirtual()
                                ? column
                                : old.column(column.number()))
                .toList();
    }

    /// Returns whether an index has no stored SQL, which might name objects that have been renamed
    /// since.
    static boolean isPlain(Index index) {
        return index.predicate() == null
                && index.parts().stream().allMatch(part -> part.expression() == null);
    }

    private static Relation withoutIndexes(Relation table, int storage) {
        var indexes = table.indexes().stream().map(index -> index.unusable(NO_ROWS)).toList();
        return with(table, table, null, storage, table.columns(), indexes);
    }

    /// The planner must not rely on a NOT NULL that is newer than the rows.
    private static List<Column> columns(Relation table, Relation old) {
        var columns = new ArrayList<>(table.columns());
        columns.replaceAll(column ->
                column.number() <= old.columns().size() && old.column(column.number()).isNotNull()
                        ? column
                        : column.withIsNotNull(false));
        return List.copyOf(columns);
    }

    /// The snapshot lacks the entries of a newer index. If that is a primary key which was added
    /// without a rewrite, the snapshot may also have rows that are stored under other keys.
    private static List<Index> indexes(Relation table, Relation old) {
        return table.indexes().stream()
                .map(index -> hasEntries(old, index) ? index : index.unusable(index.storage()))
                .map(index ->
                        index.holdsRows() && old.rowIndex() == null
                                ? index.withIsPrimary(false)
                                : index)
                .toList();
    }

    /// Returns whether an older version of a table had all entries of an index.
    public static boolean hasEntries(Relation old, Index index) {
        return old.indexes().stream().anyMatch(known -> hasSameEntries(known, index));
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
        return table.with()
                .columns(columns)
                .indexes(indexes)
                .constraints(rules.constraints())
                .storage(storage)
                .references(rules.references())
                .triggers(rules.triggers())
                .inheritance(
                        old == null || old.inheritance().isDetaching()
                                ? table.inheritance()
                                : table.inheritance().stillAttached())
                .build();
    }
}
