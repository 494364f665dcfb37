package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import org.jspecify.annotations.Nullable;

/// Locks the tables that a writing statement meets while it runs, and gives their newest
/// descriptors: the other side of a foreign key, the target of a cascade, a partition. Belongs to
/// one statement's thread.
///
/// **A descriptor is read after its table is locked.** As PostgreSQL accepts invalidation messages
/// after each lock, the statement adopts the whole newest catalog, because a new column, check or
/// trigger may need new types and functions. DDL by the statement's own functions counts too.
final class CurrentTables {

    private final Execution execution;

    /// False within DDL, whose own catalog must stay in place.
    private final boolean adopts;

    /// The newest catalog as of `grants` and `command`.
    private CatalogView newest;

    private long grants;
    private int command;

    CurrentTables(Execution execution, boolean adopts) {
        this.execution = execution;
        this.adopts = adopts;
        newest = execution.catalog();
        grants = execution.transaction().tables().grants();
        command = execution.transaction().currentCommand();
    }

    /// Returns a catalog in which all tables that the transaction has locked are current.
    CatalogView catalog() {
        var transaction = execution.transaction();
        if (grants != transaction.tables().grants() || command != transaction.lastCommand()) {
            refresh();
        }
        return newest.ofWriters();
    }

    private void refresh() {
        grants = execution.transaction().tables().grants();
        command = execution.transaction().lastCommand();
        newest = execution.env().newestCatalog();
        if (adopts) {
            execution.env().overrideCatalog(newest);
        }
    }

    /// Locks a table, and returns its descriptor, or null if the table was dropped.
    ///
    /// @param mode ROW SHARE to look up keys, or ROW EXCLUSIVE to write
    @Nullable Relation lock(int table, int mode) {
        var transaction = execution.transaction();
        if (mode == TableLockMode.ROW_SHARE
                || transaction.isolation() == Isolation.READ_COMMITTED) {
            transaction.tables().lock(table, mode, LockWait.BLOCK);
        } else if (!transaction.tables().lockForRows(table, mode)) {
            refresh();
        }
        return catalog().relation(table);
    }

    /// Locks a partition as [#lock] does. Returns null if it no longer belongs to its parent.
    @Nullable Relation lockPartition(Relation parent, Relation partition, int mode) {
        var now = lock(partition.oid(), mode);
        return now != null && now.inheritance().parents().contains(parent.oid()) ? now : null;
    }

    /// Returns the current version of a locked table's constraint, or null if the table or the
    /// constraint was dropped, or is no longer enforced.
    ForeignKeyChecks.@Nullable Reference find(int table, Constraint constraint) {
        var now = catalog().relation(table);
        if (now != null) {
            for (var own : now.constraints()) {
                if (own.oid() == constraint.oid() && own.isEnforced()) {
                    return new ForeignKeyChecks.Reference(now, own);
                }
            }
        }
        return null;
    }

    boolean hasTrigger(int table, int trigger) {
        var now = catalog().relation(table);
        return now != null && now.triggers().stream().anyMatch(own -> own.oid() == trigger);
    }
}
