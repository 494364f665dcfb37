package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.lock.RowSearch;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final ResultTable root;
    private final Execution execution;

    /// A locked row, and the table or partition that holds it.
    private record Located(ResultTable table, RowSearch.Found found) {}

    public ReplicaWriter(StoredTables tables, Relation table, Execution execution) {
        transaction = execution.transaction();
        layout = tables.layout(table, execution);
        checks = tables.writerChecks(execution);
        root = checks.writer(table);
        this.execution = execution;
    }

    /// @param row indexed by attribute number − 1; generated columns are filled in
    public void insert(@Nullable Object[] row) {
        begin();
        var table = root.route(row);
        @Nullable Object[] own = table.columns.toChild(row);
        if (table.prepareInsert(Query.CheckKind.INSERTED_ROW, own)) {
            table.insert(own);
        }
        checks.runQueued();
    }

    /// Updates one of the rows that have the values of `identity`, if there is one.
    public void update(
            Map<Integer, @Nullable Object> identity, Map<Integer, @Nullable Object> changes) {
        begin();
        if (lock(identity, RowLockMode.REWRITE) instanceof Located(var table, var found)) {
            @Nullable Object[] now = found.row.clone();
            changes.forEach((column, value) -> now[table.columns.inChild(column) - 1] = value);
            if (table.writer.triggers != null) {
                table.writer.triggers.setUpdated(
                        table.columns.inChild(List.copyOf(changes.keySet())));
            }
            if (table.writer.fireBeforeRow(TriggerEvent.UPDATE, found.key, found.row, now)) {
                table.update(found.key, found.row, now);
            }
        }
        checks.runQueued();
    }

    /// Deletes one of the rows that have the values of `identity`, if there is one.
    public void delete(Map<Integer, @Nullable Object> identity) {
        begin();
        if (lock(identity, RowLockMode.REMOVAL) instanceof Located(var table, var found)
                && table.writer.fireBeforeRow(TriggerEvent.DELETE, found.key, found.row, null)) {
            table.delete(found.key, found.row);
        }
        checks.runQueued();
    }

    /// Searches the partition that the identity leads to, and then all, because the identity may
    /// lack a column of the partition key.
    private @Nullable Located lock(Map<Integer, @Nullable Object> identity, RowLockMode strength) {
        if (!layout.table().isPartitioned()) {
            return lockIn(layout.table(), identity, strength);
        }
        @Nullable Object[] row = new @Nullable Object[layout.table().columns().size()];
        identity.forEach((column, value) -> row[column - 1] = value);
        var likely = root.router().leaf(row);
        var found = likely == null ? null : lockIn(likely, identity, strength);
        return found != null
                ? found
                : InheritanceTree.leaves(execution.catalog(), layout.table()).stream()
                        .map(leaf -> lockIn(leaf, identity, strength))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    private @Nullable Located lockIn(
            Relation leaf, Map<Integer, @Nullable Object> identity, RowLockMode strength) {
        var table = root.of(leaf);
        var wanted = new HashMap<Integer, @Nullable Object>();
        identity.forEach((column, value) -> wanted.put(table.columns.inChild(column), value));
        var found = new RowSearch(table.writer.layout(), execution).lock(wanted, strength);
        return found == null ? null : new Located(table, found);
    }

    private void begin() {
        transaction.nextCommand();
        checks.beginWriting(layout.table());
    }
}
