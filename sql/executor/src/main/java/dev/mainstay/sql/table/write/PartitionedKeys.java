package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ForeignKeyChecks.Reference;
import dev.mainstay.sql.txn.lock.TableLockMode;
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
public final class PartitionedKeys {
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
    public List<Reference> referencing(Reference reference) {
        return referencing(reference, TableLockMode.ROW_SHARE);
    }

    List<Reference> referencing(Reference reference, int lockMode) {
        if (!reference.child().isPartitioned()) {
            return List.of(reference);
        }
        var found = new ArrayList<Reference>();
        addLeaves(reference, reference.child(), lockMode, found);
        return found;
    }

    /// A partition that is being detached still has its parent's key.
    private void addLeaves(Reference reference, Relation parent, int mode, List<Reference> to) {
        for (var listed : keys.currentTables.catalog().children(parent.oid())) {
            var partition = keys.currentTables.lockPartition(parent, listed, mode);
            if (partition != null && partition.isPartitioned()) {
                addLeaves(reference, partition, mode, to);
            } else if (partition != null) {
                to.add(new Reference(partition, inPartition(reference, partition)));
            }
        }
    }

    private static Constraint inPartition(Reference reference, Relation leaf) {
        var key = reference.constraint();
        return key.withColumns(ColumnMap.of(reference.child(), leaf).inChild(key.columns()))
                .withExpression(null);
    }

    /// Locks and returns the partition of a referenced table that would hold a key, or null if
    /// there is none. A unique index has all columns of the partition keys, so the key decides.
    ///
    /// @param key the values for the parts of `index`
    @Nullable Relation referenced(TableLayout parent, Index index, @Nullable Object[] key) {
        @Nullable Object[] row = new @Nullable Object[parent.table().columns().size()];
        for (int i = 0; i < key.length; i++) {
            row[index.parts().get(i).column() - 1] = key[i];
        }
        var found = parent.table();
        while (found.isPartitioned()) {
            var listed = router(parent).partition(found, row);
            if (listed == null) {
                return null;
            }
            var now = keys.currentTables.lockPartition(found, listed, TableLockMode.ROW_SHARE);
            // If the partition has left its parent, the newer catalog routes the key again.
            found = now == null ? found : now;
        }
        return found;
    }

    /// The router knows no partition that is being detached, even if a fixed snapshot shows it.
    private PartitionRouter router(TableLayout parent) {
        var catalog = keys.currentTables.catalog();
        var router = routers.get(parent.table().oid());
        if (router == null || !router.isFor(catalog)) {
            router = new PartitionRouter(parent, catalog, execution);
            routers.put(parent.table().oid(), router);
        }
        return router;
    }
}
