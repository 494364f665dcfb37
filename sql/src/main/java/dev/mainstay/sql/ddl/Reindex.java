package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rebuilds those indexes of a table whose entries may be wrong: indexes that call a user-defined
/// function, which may not be as immutable as it is declared, and those that [KeyVersions] finds.
/// If a new key version changes no stored key, only the descriptor is written, and readers do not
/// wait.
final class Reindex {

    private final DdlStatement ddl;

    Reindex(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns the indexes that need a rebuild.
    ///
    /// @param name the only index to consider; null for all
    static List<Index> needingRebuild(Relation table, @Nullable String name, CatalogView catalog) {
        return table.indexes().stream()
                .filter(index -> name == null || index.name().equals(name))
                .filter(index -> isSuspect(table, index) || KeyVersions.isOutdated(index, catalog))
                .toList();
    }

    private static boolean isSuspect(Relation table, Index index) {
        // An index of a partitioned table has no entries, and is invalid only while a partition
        // lacks it.
        if (table.isPartitioned()) {
            return false;
        }
        return !index.isValid()
                || table.references().stream()
                        .anyMatch(reference ->
                                reference.dependent() == index.oid()
                                        && reference.catalog() == BuiltInObjects.CLASS_PROCEDURE);
    }

    void run(int oid, @Nullable String name) {
        var table = ddl.view().relation(oid);
        if (table != null) {
            run(table, needingRebuild(table, name, ddl.view()));
        }
    }

    /// Upgrades the keys of all indexes over an enum, so that they can hold labels with a fraction.
    void updateKeysOf(int enumType) {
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

    void run(Relation table, List<Index> indexes) {
        boolean isSuspect = indexes.stream().anyMatch(index -> isSuspect(table, index));
        ddl.lock(table, isSuspect ? TableLockMode.ACCESS_EXCLUSIVE : TableLockMode.SHARE);
        ddl.checkUnused(table, "REINDEX");
        // Index expressions and generated columns may call functions of the table's owner.
        ddl.backend().runRestricted(table.owner(), () -> build(table, indexes));
    }

    private void build(Relation table, List<Index> indexes) {
        var draft = new RelationDraft(table);
        var wrong = new ArrayList<Index>();
        for (var index : indexes) {
            var updated = IndexDraft.updated(index, ddl);
            if (table.isPartitioned()) {
                var pattern = new IndexDraft(updated);
                pattern.isValid = index.isValid();
                updated = pattern.build();
            } else if (isSuspect(table, index)
                    || index.parts().stream().anyMatch(part -> !part.collator().isCurrent())
                    || !ddl.rewrite().hasSameKeys(ddl.rewriteContext(), table, index, updated)) {
                wrong.add(index);
                updated = IndexDraft.renumbered(index, ddl);
            }
            draft.indexes.set(table.indexes().indexOf(index), updated);
        }
        if (!wrong.isEmpty()) {
            ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE);
        }
        if (wrong.stream().anyMatch(Index::holdsRows)) {
            new TableRebuild(ddl).run(table, draft, Map.of());
            return;
        }
        var after = draft.build();
        ddl.put(after);
        for (var index : wrong) {
            var renumbered = after.indexes().get(table.indexes().indexOf(index));
            ddl.fill(after, renumbered, "REINDEX");
            ddl.discard(table, index.storage());
        }
    }
}
