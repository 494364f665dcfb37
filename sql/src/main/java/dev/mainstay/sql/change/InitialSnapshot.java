package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.table.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a reader gets that has nothing yet: for each table a TRUNCATE, then all rows that the
/// present statement sees. One thread.
final class InitialSnapshot {

    private static final ChangeRows.Id NOBODY = new ChangeRows.Id(1, 0);

    private final Transaction transaction;
    private final TablesByStorage forms;
    private final ChangeSet moment;
    private final ArrayDeque<Relation> tables = new ArrayDeque<>();

    /// Where the rows of the first table go on; null if it was not begun.
    private byte @Nullable [] next;

    /// @param lsn up to which the statement sees everything
    InitialSnapshot(
            Transaction transaction,
            TablesByStorage forms,
            TableFilter wanted,
            CatalogView now,
            long lsn) {
        this.transaction = transaction;
        this.forms = forms;
        moment = new ChangeSet(0, lsn, 0, NOBODY, List.of());
        now.relations().stream()
                .filter(table -> wanted.has(table, now))
                .sorted(Comparator.comparingInt(Relation::oid))
                .forEach(tables::add);
    }

    /// Gives about so many bytes more; whether that was all.
    boolean give(long bytesMax, Consumer<Object> to) {
        long room = bytesMax;
        while (room > 0 && !tables.isEmpty()) {
            var table = tables.getFirst();
            var form = forms.form(table);
            if (next == null) {
                to.accept(ChangeRow.of(moment, "TRUNCATE", form, null, null));
                next = TableLayout.prefix(table.storage());
            }
            room = rows(form, next, TableLayout.prefix(table.storage() + 1), room, to);
            if (room > 0) {
                next = null;
                tables.removeFirst();
            }
        }
        return tables.isEmpty();
    }

    /// The cursor is closed before the client takes a row: it may never come back for more.
    private long rows(
            ChangeFormat form, byte[] from, byte[] end, long bytesMax, Consumer<Object> to) {
        long room = bytesMax;
        try (var rows = transaction.scanCommitted(from, end)) {
            while (room > 0 && rows.next()) {
                var value =
                        Arrays.copyOfRange(rows.value(), rows.valueOffset(), rows.value().length);
                var key = Key.copyOf(rows.key());
                var row = form.values(key, Version.ofSql(rows.revision(), value));
                to.accept(ChangeRow.of(moment, "INSERT", form, null, row));
                room -= value.length + TransactionRows.ROW_BYTES;
                next = key.successor().bytes();
            }
        }
        return room;
    }
}
