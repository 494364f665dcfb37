package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds and locks one of a table's newest rows by the values of some columns, for `ReplicaWriter`.
/// NULL matches NULL. It uses the index that begins with most of the columns, and else scans the
/// table.
public final class RowSearch {
    private final TableLayout layout;
    private final Execution execution;
    private final Transaction transaction;

    /// A locked row, whose large values are references.
    public static final class Found {
        public final byte[] key;
        public final @Nullable Object[] row;

        private Found(byte[] key, @Nullable Object[] row) {
            this.key = key;
            this.row = row;
        }
    }

    public RowSearch(TableLayout layout, Execution execution) {
        this.layout = layout;
        this.execution = execution;
        transaction = execution.transaction();
    }

    /// Returns null if no row matches.
    ///
    /// @param wanted the values by attribute number
    public @Nullable Found lock(Map<Integer, @Nullable Object> wanted, RowLockMode strength) {
        var primary = layout.primary();
        if (primary != null && usableParts(primary, wanted) == primary.index().parts().size()) {
            var found = lockIfMatching(prefix(primary, wanted), wanted, strength);
            ImplicitScans.count(primary.index(), found == null ? 0 : 1, execution);
            return found;
        }
        while (true) {
            var key = find(wanted);
            var found = key == null ? null : lockIfMatching(key, wanted, strength);
            if (key == null || found != null) {
                return found;
            }
        }
    }

    private @Nullable Found lockIfMatching(
            byte[] key, Map<Integer, @Nullable Object> wanted, RowLockMode strength) {
        transaction.keyLocks().lock(key, strength, LockWait.BLOCK);
        var stored = transaction.getNewest(key);
        if (stored == null) {
            transaction.keyLocks().release(key);
            return null;
        }
        @Nullable Object[] row = layout.decode(key, stored.value(), stored.offset(), transaction);
        if (!isEqual(row, wanted)) {
            return null;
        }
        transaction.readSet().expectRevision(key, stored.revision());
        return new Found(key, row);
    }

    /// Returns a matching row's key. Of rows such as `1.0` and `1.00` it prefers the identical one,
    /// which is the row that the publisher has changed.
    private byte @Nullable [] find(Map<Integer, @Nullable Object> wanted) {
        var index = bestIndex(wanted);
        var from = index == null ? layout.rowPrefix() : prefix(index, wanted);
        byte[] equal = null;
        long read = 0;
        try (var cursor = transaction.scanNewest(from, IndexKeys.endOfPrefix(from))) {
            while (cursor.next()) {
                Interrupts.check();
                read++;
                var found = rowAt(cursor, index);
                if (found != null && isEqual(found.row, wanted)) {
                    equal = found.key.clone();
                    if (wanted.keySet().stream()
                            .allMatch(column ->
                                    TableLayout.isSame(
                                            found.row[column - 1], wanted.get(column)))) {
                        break;
                    }
                }
            }
        }
        if (index == null) {
            ImplicitScans.count(layout.table(), read, execution);
        } else {
            ImplicitScans.count(index.index(), read, execution);
        }
        return equal;
    }

    private @Nullable Found rowAt(KeyCursor cursor, @Nullable IndexKeys index) {
        if (index == null || index.index().holdsRows()) {
            return new Found(
                    cursor.key(),
                    layout.decode(cursor.key(), cursor.value(), cursor.valueOffset(), transaction));
        }
        var key =
                IndexKeys.rowKey(
                        layout.table().storage(),
                        cursor.key(),
                        cursor.value(),
                        cursor.valueOffset());
        var stored = transaction.getNewest(key);
        return stored == null
                ? null
                : new Found(key, layout.decode(key, stored.value(), stored.offset(), transaction));
    }

    private boolean isEqual(@Nullable Object[] row, Map<Integer, @Nullable Object> wanted) {
        for (var column : wanted.entrySet()) {
            int position = column.getKey() - 1;
            if (!layout.types()
                    .get(position)
                    .codec()
                    .isEqual(LargeValue.resolve(row[position]), column.getValue())) {
                return false;
            }
        }
        return true;
    }

    private @Nullable IndexKeys bestIndex(Map<Integer, @Nullable Object> wanted) {
        return Stream.concat(Stream.ofNullable(layout.primary()), layout.secondary().stream())
                .filter(keys -> keys.index().isValid() && keys.index().predicate() == null)
                .filter(keys -> usableParts(keys, wanted) > 0)
                .max(
                        Comparator.comparing((IndexKeys keys) ->
                                        keys.index().isUnique()
                                                && usableParts(keys, wanted)
                                                        == keys.index().parts().size())
                                .thenComparingInt(keys -> usableParts(keys, wanted)))
                .orElse(null);
    }

    /// Returns how many of an index's first columns have a wanted value.
    private static int usableParts(IndexKeys keys, Map<Integer, @Nullable Object> wanted) {
        var parts = keys.index().parts();
        int count = 0;
        while (count < keys.prefixColumns() && wanted.containsKey(parts.get(count).column())) {
            count++;
        }
        return count;
    }

    private static byte[] prefix(IndexKeys keys, Map<Integer, @Nullable Object> wanted) {
        @Nullable Object[] values = new @Nullable Object[usableParts(keys, wanted)];
        for (int i = 0; i < values.length; i++) {
            values[i] = wanted.get(keys.index().parts().get(i).column());
        }
        return keys.checked(keys.prefix(new KeyBuilder(), values, values.length));
    }
}
