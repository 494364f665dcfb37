package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rebuilds indexes of a table under new storage numbers. Writers wait, and readers go on in their
/// snapshots.
///
/// A primary key has no entries but the rows. Its rebuild computes every row's key again, and
/// rewrites the table if a row is not stored under that key.
public final class Reindex {

    private final DdlStatement ddl;

    public Reindex(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// @param name the only index to rebuild; null for all
    public void run(int oid, @Nullable String name) {
        var table = ddl.view().relation(oid);
        if (table != null) {
            run(
                    table,
                    table.indexes().stream()
                            .filter(index -> name == null || index.name().equals(name))
                            .toList());
        }
    }

    /// Does what CLUSTER and VACUUM FULL leave to do, since the store orders and compacts the rows
    /// itself: removes the values of dropped columns, and rebuilds the indexes whose expressions
    /// may give other results by now.
    ///
    /// @param clustered the name of the index that CLUSTER marks, or null
    public void compact(int oid, @Nullable String clustered) {
        var table = ddl.view().relation(oid);
        if (table == null) {
            return;
        }
        ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE);
        if (clustered != null) {
            var draft = new RelationDraft(table);
            draft.clusterOn(clustered);
            if (!draft.flags.equals(table.flags())) {
                table = draft.build();
                ddl.put(table);
            }
        }
        if (table.columns().stream().anyMatch(Column::wastesSpace) && ddl.isUnused(table)) {
            var before = table;
            var progress = ddl.context.env().session().progress();
            var command = clustered == null ? "VACUUM FULL" : "CLUSTER";
            progress.begin(new Progress.Task(command, oid, 0, "seq scanning heap"));
            try {
                ddl.identity()
                        .runRestricted(
                                before.owner(),
                                () -> new TableRebuild(ddl).clearDroppedColumns(before));
            } finally {
                progress.end();
            }
            return;
        }
        run(
                table,
                table.indexes().stream()
                        .filter(index -> index.isValid() && index.isComputed())
                        .toList());
    }

    /// Upgrades the keys of all indexes over an enum, so that they can hold labels with a fraction.
    public void updateKeysOf(int enumType) {
        for (var table : List.copyOf(ddl.view().relations())) {
            var indexes =
                    table.indexes().stream()
                            .filter(index -> KeyVersions.hasOldKeysOf(index, enumType, ddl.view()))
                            .toList();
            if (!indexes.isEmpty() && table.session() == 0) {
                run(table, indexes);
            }
        }
    }

    public void run(Relation table, List<Index> indexes) {
        if (indexes.isEmpty()) {
            return;
        }
        // Foreign key checks read the newest entries, and hold only ROW SHARE.
        if (!indexes.stream().allMatch(Index::holdsRows)) {
            ddl.lock(table, TableLockMode.EXCLUSIVE);
        }
        ddl.lock(table, TableLockMode.SHARE);
        indexes.forEach(index -> checkUnused(table, index));
        // Index expressions and generated columns may call functions of the table's owner.
        ddl.identity().runRestricted(table.owner(), () -> build(table, indexes));
    }

    /// A running write would miss the new entries. A query that only reads goes on with the old
    /// ones, which stay until the commit.
    private void checkUnused(Relation table, Index index) {
        if (ddl.context.transaction().tables().isBeingWritten(table.oid())) {
            throw new SqlException(
                    SqlState.OBJECT_IN_USE,
                    "cannot REINDEX INDEX \"%s\" because it is being used by active queries in this session"
                            .formatted(index.name()));
        }
    }

    /// Returns whether every row is stored under the key that a new primary index would give it.
    public boolean hasRowsInPlace(Relation table, Index primary) {
        return primary.parts().stream().allMatch(part -> part.collator().isCurrent())
                && ddl.rewrite()
                        .hasRowsInPlace(
                                ddl.rewriteContext(), table, IndexStorage.updated(primary, ddl));
    }

    private void build(Relation table, List<Index> indexes) {
        var draft = new RelationDraft(table);
        var replaced = new ArrayList<Index>();
        for (var index : indexes) {
            var updated = IndexStorage.updated(index, ddl);
            if (table.isPartitioned()) {
                // Such an index has no entries, and is invalid while a partition lacks it.
                updated = updated.withIsValid(index.isValid());
            } else if (!index.holdsRows()) {
                replaced.add(index);
                updated = IndexStorage.renumbered(index, ddl);
            } else if (!hasRowsInPlace(table, index)) {
                ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE);
                ddl.checkUnused(table, "REINDEX");
                new TableRebuild(ddl).run(table, new RelationDraft(table), Map.of());
                return;
            }
            draft.indexes.set(table.indexes().indexOf(index), updated);
        }
        if (draft.indexes.equals(table.indexes())) {
            return;
        }
        var after = draft.build();
        ddl.put(after);
        for (var index : replaced) {
            ddl.fill(after, Objects.requireNonNull(after.index(index.oid())), "REINDEX");
            ddl.discard(table, index.storage());
        }
    }
}
