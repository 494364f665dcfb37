package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Constraint;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.table.ForeignKeyChecks.Reference;
import dev.mainstay.sql.txn.Isolation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the partitions on the two sides of a foreign key. Belongs to one statement's thread.
///
/// Each partition of a referencing table has a copy of the key, which checks its new rows. The
/// referencing table has a further key for each partition of the referenced table, which guards
/// that partition's rows. The copies guard nothing: an action starts at the referencing table and
/// visits its partitions.
final class PartitionedKeys {
    private final Execution execution;
    private final ForeignKeyChecks keys;
    private final Map<Integer, PartitionRouter> routers = new HashMap<>(0);

    PartitionedKeys(Execution execution, ForeignKeyChecks keys) {
        this.execution = execution;
        this.keys = keys;
    }

    /// Returns whether a foreign key is a partition's copy of its parent's key.
    static boolean isInherited(Relation table, Constraint key) {
        return table.inheritance().parentPart(key.oid()) != 0
                && !InheritanceTree.isForReferencedPartition(table, key);
    }

    /// Locks and returns the tables that hold the referencing rows, each with its own key.
    List<Reference> referencing(Reference reference) {
        if (!reference.child().isPartitioned()) {
            return List.of(reference);
        }
        var catalog = execution.catalog();
        var found = new ArrayList<Reference>();
        // A partition that is being detached still has its parent's key.
        for (var partition : InheritanceTree.withAllDescendants(catalog, reference.child())) {
            if (!partition.isPartitioned()) {
                keys.lockForLookup(partition.oid());
                var leaf = keys.currentTables.find(partition.oid());
                if (leaf != null) {
                    found.add(new Reference(leaf, inPartition(reference, leaf)));
                }
            }
        }
        return found;
    }

    private static Constraint inPartition(Reference reference, Relation leaf) {
        var key = reference.constraint();
        return new Constraint(
                key.oid(),
                key.name(),
                key.kind(),
                ColumnMap.of(reference.child(), leaf).inChild(key.columns()),
                key.index(),
                null,
                key.foreign(),
                key.isDeferrable(),
                key.isDeferred(),
                key.isValidated(),
                key.isNoInherit());
    }

    /// Locks and returns the partition of a referenced table that would hold a key, or null if
    /// there is none. A unique index has all columns of the partition keys, so the key decides.
    ///
    /// @param key the values for the parts of `index`
    @Nullable Relation referenced(
            TableLayout parent, Relation.Index index, @Nullable Object[] key) {
        var router = routers.get(parent.table().oid());
        if (router == null || !router.isFor(execution.catalog())) {
            router = new PartitionRouter(parent, execution.catalog(), execution);
            routers.put(parent.table().oid(), router);
        }
        @Nullable Object[] row = new @Nullable Object[parent.table().columns().size()];
        for (int i = 0; i < key.length; i++) {
            row[index.parts().get(i).column() - 1] = key[i];
        }
        var leaf = router.find(row);
        if (leaf.isPartitioned()) {
            return null;
        }
        // A fixed snapshot still shows a partition that is being detached, but must add no
        // reference to it.
        if (execution.transaction().isolation() != Isolation.READ_COMMITTED
                && InheritanceTree.withAncestors(execution.catalog(), leaf).stream()
                        .takeWhile(table -> table.oid() != parent.table().oid())
                        .anyMatch(keys.currentTables::isDetaching)) {
            return null;
        }
        keys.lockForLookup(leaf.oid());
        return keys.currentTables.find(leaf.oid());
    }
}
