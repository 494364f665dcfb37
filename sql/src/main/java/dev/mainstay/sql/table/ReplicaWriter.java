package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes single rows of one table for a subscription, without a plan; PostgreSQL's counterpart is
/// `execReplication.c`. Row triggers fire, and statement triggers do not. It reads the newest rows
/// and no snapshot, so one writer serves many changes of a transaction.
///
/// The maps of values have attribute numbers as their keys.
public final class ReplicaWriter {
    private final Transaction transaction;
    private final TableLayout layout;
    private final ForeignKeyChecks checks;
    private final TableWriter writer;
    private final RowSearch search;

    public ReplicaWriter(StoredTables tables, Relation table, Execution execution) {
        transaction = execution.transaction();
        layout = tables.layout(table, execution);
        checks = tables.foreignKeys(execution);
        writer = checks.writer(table);
        search = new RowSearch(layout, transaction);
    }

    /// @param row indexed by attribute number − 1; generated columns are filled in
    public void insert(@Nullable Object[] row) {
        begin();
        if (writer.fireBeforeRow(TriggerEvent.INSERT, null, row)) {
            writer.complete(row);
            writer.insert(row);
        }
        checks.runQueued();
    }

    /// Updates one of the rows that have the values of `identity`, if there is one.
    public void update(
            Map<Integer, @Nullable Object> identity, Map<Integer, @Nullable Object> changes) {
        begin();
        var found = search.lock(identity, RowLockMode.REWRITE);
        if (found != null) {
            @Nullable Object[] now = found.row.clone();
            changes.forEach((column, value) -> now[column - 1] = value);
            if (writer.triggers != null) {
                writer.triggers.setUpdated(List.copyOf(changes.keySet()));
            }
            if (writer.fireBeforeRow(TriggerEvent.UPDATE, found.key, found.row, now)) {
                writer.complete(now);
                writer.update(found.key, found.row, now);
            }
        }
        checks.runQueued();
    }

    /// Deletes one of the rows that have the values of `identity`, if there is one.
    public void delete(Map<Integer, @Nullable Object> identity) {
        begin();
        var found = search.lock(identity, RowLockMode.REMOVAL);
        if (found != null
                && writer.fireBeforeRow(TriggerEvent.DELETE, found.key, found.row, null)) {
            writer.delete(found.key, found.row);
        }
        checks.runQueued();
    }

    private void begin() {
        transaction.nextCommand();
        checks.beginWriting(layout.table());
    }
}
