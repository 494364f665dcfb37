package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.FoundRows;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The rows of a temporal key that have given values and overlap a given period: the parents of one
/// child of a foreign key with PERIOD. Belongs to one statement's thread.
///
/// **A search reads one state of the store.** A writer may split a period, or move its entry within
/// the index, so a search across several states could find a gap that never existed.
final class TemporalParents {

    private final TableLayout layout;
    private final IndexKeys index;
    private final List<Integer> columns;
    private final @Nullable Object[] sought;
    private final @Nullable Object period;
    private final Execution execution;
    private final Transaction transaction;
    final Periods periods;

    /// @param sought a value for each column of the index, none of which is null
    TemporalParents(
            TableLayout layout, IndexKeys index, @Nullable Object[] sought, Execution execution) {
        this.layout = layout;
        this.index = index;
        this.sought = sought;
        this.execution = execution;
        transaction = execution.transaction();
        columns = index.index().parts().stream().map(Index.Part::column).toList();
        period = sought[sought.length - 1];
        periods = Periods.of(layout.types().get(columns.getLast() - 1).baseType(execution::type));
    }

    /// Returns the parts of the period that no row covers in the newest state. Takes no locks.
    PgMultirange gaps() {
        return periods.uncovered(period, newest().values());
    }

    boolean isCovered() {
        return covers(newest());
    }

    boolean isOverlapped() {
        return !newest().isEmpty();
    }

    /// An empty period has no parent, and so is not covered.
    private boolean covers(Map<Key, Object> rows) {
        return !rows.isEmpty() && Periods.isEmpty(periods.uncovered(period, rows.values()));
    }

    /// Locks the parents, and returns whether they cover the period. Throws 40001 if a parent in a
    /// fixed snapshot has lost its key.
    ///
    /// @param isFixed whether only the rows of the transaction's snapshot count, and its own
    boolean lock(boolean isFixed) {
        Map<Key, Object> seen = isFixed ? search(transaction::scanCommitted) : Map.of();
        for (boolean isCurrent = !transaction.writerLocks().isRemote(); ; isCurrent = true) {
            var rows = newest();
            if (isFixed) {
                checkUnchanged(seen, rows);
                rows.keySet()
                        .removeIf(key -> !seen.containsKey(key) && !transaction.isOwn(key.bytes()));
            }
            if (!rows.entrySet().stream()
                    .allMatch(row -> lock(row.getKey().bytes(), row.getValue()))) {
                continue;
            }
            if (covers(rows)) {
                rows.keySet().forEach(key -> transaction.readSet().expectPresent(key.bytes()));
                return true;
            }
            if (isCurrent) {
                return false;
            }
            // An open insert of a parent is not waited for. This brings a follower up to date.
            transaction
                    .writerLocks()
                    .awaitLock(TableLayout.prefix(index.index().storage()), RowLockMode.EXISTENCE);
        }
    }

    private void checkUnchanged(Map<Key, Object> seen, Map<Key, Object> now) {
        seen.forEach((key, old) -> {
            if (!transaction.isOwn(key.bytes()) && !isSame(old, now.get(key))) {
                throw StatementErrors.concurrentUpdate();
            }
        });
    }

    private boolean isSame(Object one, @Nullable Object other) {
        return layout.types().get(columns.getLast() - 1).codec().isEqual(one, other);
    }

    /// Locks a parent, and returns whether it still has the period that the search found.
    private boolean lock(byte[] key, Object found) {
        transaction.keyLocks().lock(key, RowLockMode.KEY_SHARE, LockWait.BLOCK);
        var now = transaction.getNewest(key);
        if (now == null) {
            // The parent's next writer may need the key again.
            transaction.keyLocks().release(key);
            return false;
        }
        return isSame(found, periodOf(key, now.value(), now.offset()));
    }

    private Map<Key, Object> newest() {
        try (var view = transaction.openNewest()) {
            return search((from, to) -> transaction.scanNewest(view, from, to));
        }
    }

    /// Returns the periods of the parents by the keys of their rows.
    private Map<Key, Object> search(BiFunction<byte[], byte[], KeyCursor> scan) {
        var found = new LinkedHashMap<Key, Object>();
        var query = ExclusionCheck.query(index, sought, execution);
        try (var rows = new FoundRows(layout, index.index(), query, scan, false, transaction)) {
            for (var key = rows.next(); key != null; key = rows.next()) {
                execution.checkCancelled();
                try (var row = scan.apply(key, Arrays.copyOf(key, key.length + 1))) {
                    var own = row.next() ? periodOf(key, row.value(), row.valueOffset()) : null;
                    if (own != null) {
                        found.put(Key.wrap(key.clone()), own);
                    }
                }
            }
        }
        ImplicitScans.count(index.index(), found.size(), execution);
        return found;
    }

    /// Returns the period of a stored row, or null if the row is no parent.
    private @Nullable Object periodOf(byte[] key, byte[] stored, int offset) {
        @Nullable Object[] values =
                ForeignKeyChecks.values(columns, layout.decode(key, stored, offset, transaction));
        int last = values.length - 1;
        for (int i = 0; i < last; i++) {
            var type =
                    index.index()
                            .parts()
                            .get(i)
                            .collator()
                            .applyTo(layout.types().get(columns.get(i) - 1));
            if (!type.codec().isEqual(values[i], sought[i])) {
                return null;
            }
        }
        return periods.overlap(values[last], period) ? values[last] : null;
    }
}
