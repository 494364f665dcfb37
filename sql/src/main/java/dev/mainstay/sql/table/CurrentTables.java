package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Constraint;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.StoredRow;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the current descriptors of tables that the transaction has locked. A statement's catalog
/// lacks the changes of triggers and functions within the statement, such as the new storage number
/// of a truncated table. Belongs to one statement's thread.
final class CurrentTables {

    private final Execution execution;

    /// The command id at which the statement's catalog was taken.
    private final int catalogCommand;

    private final Map<Integer, Descriptor> read = new HashMap<>();

    /// A descriptor as it was read during `command`.
    private record Descriptor(int command, StoredRow stored, Relation table) {}

    CurrentTables(Execution execution) {
        this.execution = execution;
        catalogCommand = execution.transaction().currentCommand();
    }

    /// Returns the table's current descriptor, or null if the table was dropped.
    @Nullable Relation find(int oid) {
        var seen = execution.catalog().relation(oid);
        if (execution.transaction().lastCommand() == catalogCommand) {
            return seen;
        }
        var now = newest(oid);
        if (now == null) {
            return null;
        }
        if (seen == null || now.stored.revision() == 0) {
            return now.table;
        }
        // Concurrent DDL may have committed before a function within the statement locked the
        // table.
        if (!storages(now.table).containsAll(storages(seen))) {
            throw changed(seen);
        }
        return seen;
    }

    /// Returns the current version of a table's constraint, or null if the table or the constraint
    /// was dropped.
    ForeignKeyChecks.@Nullable Reference find(int table, Constraint constraint) {
        var now = findWith(table, one -> findConstraint(one, constraint).isPresent());
        return now == null
                ? null
                : new ForeignKeyChecks.Reference(
                        now, findConstraint(now, constraint).orElseThrow());
    }

    private static Optional<Constraint> findConstraint(Relation table, Constraint constraint) {
        return table.constraints().stream().filter(own -> own.oid() == constraint.oid()).findAny();
    }

    boolean hasTrigger(int table, int trigger) {
        return findWith(table, one -> one.triggers().stream().anyMatch(own -> own.oid() == trigger))
                != null;
    }

    /// Returns a descriptor that has the constraint or trigger, or null. Only the newest descriptor
    /// proves that a rule was dropped, because the statement's catalog may be older than the rule.
    private @Nullable Relation findWith(int oid, Predicate<Relation> hasRule) {
        var now = find(oid);
        if (now != null && hasRule.test(now)) {
            return now;
        }
        var newest = newest(oid);
        return newest != null && hasRule.test(newest.table) ? newest.table : null;
    }

    private @Nullable Descriptor newest(int oid) {
        int command = execution.transaction().lastCommand();
        var known = read.get(oid);
        // An uncommitted descriptor is read again: ROLLBACK TO undoes it without starting a new
        // command.
        if (known != null && known.command == command && known.stored.revision() != 0) {
            return known;
        }
        var key = execution.transaction().descriptorKey(oid);
        var stored = execution.transaction().getNewest(key);
        if (stored == null) {
            return null;
        }
        var object =
                known != null && stored.isSame(known.stored)
                        ? known.table
                        : CatalogCodec.decode(key, stored.value(), stored.offset());
        if (!(object instanceof Relation table)) {
            return null;
        }
        // Prefer the catalog's instance, because layouts are cached by identity.
        var seen = execution.catalog().relation(oid);
        var now =
                new Descriptor(command, stored, seen != null && seen.equals(table) ? seen : table);
        read.put(oid, now);
        return now;
    }

    private static List<Integer> storages(Relation table) {
        var storages = new ArrayList<>(List.of(table.storage()));
        table.indexes().stream()
                .filter(Relation.Index::isReady)
                .forEach(index -> storages.add(index.storage()));
        return storages;
    }

    /// Checks that the statement may write with the descriptor that [#find] returned. The table
    /// must be locked for writing.
    void checkWritable(Relation table) {
        if (!isCurrent(table)) {
            throw changed(table);
        }
        for (var trigger : table.triggers()) {
            if (!trigger.isBuiltIn() && execution.catalog().routine(trigger.function()) == null) {
                throw new SqlException(
                        SqlState.OBJECT_IN_USE,
                        "cannot fire trigger \"%s\" in the statement that has created its function"
                                .formatted(trigger.name()));
            }
        }
    }

    /// A function within the statement may have written the table first, with a newer descriptor.
    /// So the table's lock alone proves nothing.
    private boolean isCurrent(Relation table) {
        var key = execution.transaction().descriptorKey(table.oid());
        var newest = execution.transaction().getNewest(key);
        return newest != null
                && (newest.revision() == 0 || newest.isSame(execution.transaction().get(key)));
    }

    /// Returns whether DETACH PARTITION CONCURRENTLY has begun for a table since the snapshot.
    boolean isDetaching(Relation table) {
        var newest = isCurrent(table) ? null : newest(table.oid());
        return newest != null && newest.table.inheritance().isDetaching();
    }

    /// Locks a partition or inheritance child whose rows the statement has read and will change.
    /// Throws 40001 if DDL has changed the table.
    Relation lockForWriting(Relation child) {
        if (!execution.transaction().tables().lockForWriting(child.oid())) {
            throw changed(child);
        }
        var now = find(child.oid());
        if (now == null || now.storage() != child.storage()) {
            throw changed(child);
        }
        // With a fixed snapshot the lock may have accepted a newer descriptor, which the catalog
        // has too.
        if (execution.transaction().isolation() == Isolation.READ_COMMITTED) {
            checkWritable(now);
        }
        return now;
    }

    /// Locks a partition that gets a new row, and returns its newest descriptor. A new row does not
    /// depend on the snapshot, so DDL that the statement has waited for is no obstacle if it leaves
    /// the columns, the rules and the place of the partition alone, as an index build or TRUNCATE
    /// does.
    Relation lockForInserting(Relation leaf) {
        var transaction = execution.transaction();
        for (var table : InheritanceTree.withAncestors(execution.catalog(), leaf).reversed()) {
            if (table.oid() == leaf.oid() || isBelowWrittenTable(table)) {
                transaction.tables().lock(table.oid(), TableLockMode.ROW_EXCLUSIVE, LockWait.BLOCK);
            }
        }
        if (isCurrent(leaf)) {
            return lockForWriting(leaf);
        }
        var newest = newest(leaf.oid());
        if (newest == null
                || !takesSameRows(leaf, newest.table)
                || (transaction.isolation() != Isolation.READ_COMMITTED
                        && newest.table.storage() != leaf.storage())) {
            throw changed(leaf);
        }
        return newest.table;
    }

    private boolean isBelowWrittenTable(Relation table) {
        var parent = InheritanceTree.partitionedParent(execution.catalog(), table);
        return parent != null && execution.transaction().tables().isLockedForWriting(parent.oid());
    }

    private static boolean takesSameRows(Relation seen, Relation now) {
        return seen.columns().equals(now.columns())
                && seen.triggers().equals(now.triggers())
                && seen.constraints().equals(now.constraints())
                && seen.inheritance().parents().equals(now.inheritance().parents())
                && Objects.equals(seen.inheritance().bound(), now.inheritance().bound())
                && now.references().stream()
                        .allMatch(used ->
                                used.object() == now.oid() || seen.references().contains(used));
    }

    /// Returns a catalog with the bounds that hold for a descriptor from [#lockForInserting].
    CatalogView catalogOf(Relation leaf) {
        return leaf.equals(execution.catalog().relation(leaf.oid()))
                ? execution.catalog()
                : execution.env().session().committedCatalog().newest();
    }

    static SqlException changed(Relation table) {
        return new SqlException(
                SqlState.T_R_SERIALIZATION_FAILURE,
                "could not serialize access due to a change of table \"%s\""
                        .formatted(table.name()));
    }
}
