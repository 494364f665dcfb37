package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.ChangeLog;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds the changes of one table's rows to the transaction's [ChangeLog], if it keeps one. The log
/// gets all that a subscriber will be sent, since a row and its large values may be gone by the
/// commit. Belongs to one statement's thread.
public final class RowLogger {
    /// An unchanged value of up to this size is sent, even if it lies outside its row.
    public static final int SENT_BYTES_MAX = 2_000;

    private static final byte[] NONE = {};

    private final TableLayout layout;
    private final Transaction transaction;
    private final ChangeLog log;
    private boolean isDecoded;

    /// The columns of the replica identity; null until they are needed.
    private @Nullable List<Integer> identity;

    RowLogger(TableLayout layout, Execution execution) {
        this.layout = layout;
        transaction = execution.transaction();
        log = transaction.changeLog();
        var table = layout.table();
        isDecoded = Publication.isPublishable(table) && table.storage() != EtcdRows.STORAGE;
    }

    /// Logs no further rows, because they are only copied to other storage.
    public void stop() {
        isDecoded = false;
    }

    private boolean isOn() {
        return isDecoded && log.isOn();
    }

    /// Logs a chunk of a new value of the row that is being encoded.
    void stored(byte[] key, byte[] chunk) {
        if (isOn()) {
            log.add(new ChangeRecord.Chunk(key, chunk));
        }
    }

    void inserted(byte[] encoded) {
        if (isOn()) {
            log.add(new ChangeRecord.Row(layout.table().oid(), true, NONE, encoded, List.of()));
        }
    }

    /// @param now the new row, with references for the large values that it keeps
    void updated(@Nullable Object[] before, @Nullable Object[] now, byte[] encoded) {
        if (!isOn()) {
            return;
        }
        boolean isFull = layout.table().replicaIdentity().kind() == ReplicaIdentityKind.FULL;
        boolean needsOld = isFull;
        for (int column : identity()) {
            needsOld = needsOld || !TableLayout.isSame(before[column - 1], now[column - 1]);
        }
        var unchanged = new ArrayList<Integer>(0);
        for (int column = 1; column <= layout.codec().columns(); column++) {
            if (now[column - 1] instanceof LargeValue kept) {
                // A subscriber needs the values of a key to find the row.
                boolean isSent =
                        kept.reference().length() <= SENT_BYTES_MAX
                                || (!isFull && identity().contains(column));
                if (!isSent) {
                    unchanged.add(column);
                }
                if (!isFull && (isSent || mayBeSentAsInserted(kept))) {
                    copy(kept);
                }
            }
        }
        var old = needsOld ? oldIdentity(before) : NONE;
        log.add(new ChangeRecord.Row(layout.table().oid(), false, old, encoded, unchanged));
    }

    /// A row that an UPDATE moves into a row filter is sent as an INSERT, with all its values. The
    /// decoder finds an older value in the history, which may never have one of this transaction.
    private boolean mayBeSentAsInserted(LargeValue value) {
        var key = value.reference().key(0);
        return transaction.privateRanges().contains(key) || transaction.tables().hasWritten(key);
    }

    void deleted(@Nullable Object[] row) {
        if (isOn()) {
            var old = oldIdentity(row);
            log.add(new ChangeRecord.Row(layout.table().oid(), false, old, NONE, List.of()));
        }
    }

    private List<Integer> identity() {
        if (identity == null) {
            identity = ReplicaIdentity.columnsOf(layout.table());
        }
        return identity;
    }

    private byte[] oldIdentity(@Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[layout.codec().columns()];
        for (int column : identity()) {
            values[column - 1] = row[column - 1];
            if (row[column - 1] instanceof LargeValue large) {
                copy(large);
            }
        }
        return layout.codec().encode(values, LargeValueSink.INLINE);
    }

    private void copy(LargeValue value) {
        var chunks = LargeValues.chunks(transaction);
        for (int i = 0; i < value.reference().count(); i++) {
            Interrupts.check();
            var key = value.reference().key(i);
            var chunk = Objects.requireNonNull(chunks.get(key));
            var bytes = new byte[chunk.remaining()];
            chunk.get(bytes);
            log.add(new ChangeRecord.Chunk(key, bytes));
        }
    }
}
