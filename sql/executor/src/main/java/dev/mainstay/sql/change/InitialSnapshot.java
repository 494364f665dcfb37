package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows for a reader that starts without an LSN: for each table a TRUNCATE, then an INSERT for
/// each row that the current statement sees. Not thread-safe.
final class InitialSnapshot {

    private static final ChangeRows.Id NOBODY = new ChangeRows.Id(1, 0);

    private final Transaction transaction;
    private final TablesByStorage forms;
    private final TableFilter wanted;
    private final CatalogView now;
    private final ChangeSet moment;
    private final ArrayDeque<Relation> tables = new ArrayDeque<>();

    /// The key at which the first remaining table continues; null if that table has not been
    /// started.
    private byte @Nullable [] next;

    /// The size of the large values that were read for the current row.
    private long chunkBytes;

    /// @param lsn the LSN of the statement's snapshot
    InitialSnapshot(
            Transaction transaction,
            TablesByStorage forms,
            TableFilter wanted,
            CatalogView now,
            long lsn) {
        this.transaction = transaction;
        this.forms = forms;
        this.wanted = wanted;
        this.now = now;
        moment = new ChangeSet(0, lsn, 0, NOBODY, List.of(), false);
        now.relations().stream()
                .filter(table -> wanted.has(table, now))
                .sorted(Comparator.comparingInt(Relation::oid))
                .forEach(tables::add);
    }

    /// Emits about `bytesMax` more bytes of rows. Returns whether all rows are done.
    boolean emit(long bytesMax, Consumer<Object> to) {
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

    /// Emits rows of one table. The cursor is closed before the client reads a row, since the
    /// client may never ask for more.
    private long rows(
            ChangeFormat form, byte[] from, byte[] end, long bytesMax, Consumer<Object> to) {
        long room = bytesMax;
        var visible = wanted.visibleRows(form.table(), now);
        try (var rows = transaction.scanCommitted(from, end)) {
            while (room > 0 && rows.next()) {
                var value =
                        Arrays.copyOfRange(rows.value(), rows.valueOffset(), rows.value().length);
                var key = Key.copyOf(rows.key());
                var row =
                        form.values(
                                key, Version.ofSql(rows.revision(), value), this::chunk, visible);
                if (row != null || visible == null) {
                    to.accept(ChangeRow.of(moment, "INSERT", form, null, row));
                }
                room -= value.length + chunkBytes + TransactionRows.ROW_BYTES;
                chunkBytes = 0;
                next = key.successor().bytes();
            }
        }
        return room;
    }

    private @Nullable ByteBuffer chunk(byte[] key) {
        var chunk = transaction.getCommitted(key);
        if (chunk == null) {
            return null;
        }
        chunkBytes += chunk.value().length;
        return ByteBuffer.wrap(chunk.value()).position(chunk.offset());
    }
}
