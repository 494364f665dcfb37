package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltIn;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Index;
import dev.mainstay.sql.txn.TableLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds those indexes of a table again that call a user's function. CREATE OR REPLACE FUNCTION
/// can make their entries wrong, while the entries of other indexes cannot become outdated.
final class Reindex {

    private final Ddl ddl;

    Reindex(Ddl ddl) {
        this.ddl = ddl;
    }

    /// @param name of the only index to build; null for all
    static List<Index> concerned(Relation table, @Nullable String name) {
        return table.indexes().stream()
                .filter(index -> name == null || index.name().equals(name))
                .filter(index ->
                        table.references().stream()
                                .anyMatch(reference ->
                                        reference.dependent() == index.oid()
                                                && reference.catalog() == BuiltIn.CLASS_PROCEDURE))
                .toList();
    }

    void run(int oid, @Nullable String name) {
        var table = ddl.view().relation(oid);
        if (table == null) {
            return;
        }
        ddl.lock(table, TableLock.ACCESS_EXCLUSIVE);
        ddl.checkUnused(table, "REINDEX");
        var outdated = concerned(table, name);
        var draft = new RelationDraft(table);
        draft.indexes.replaceAll(index -> outdated.contains(index) ? renumbered(index) : index);
        var after = draft.build();
        ddl.put(after);
        for (var index : after.indexes()) {
            if (!table.indexes().contains(index)) {
                ddl.rewrite().fill(ddl.work(), after, index);
            }
        }
        outdated.forEach(index -> ddl.rewrite().discard(ddl.work(), index.storage()));
    }

    private Index renumbered(Index index) {
        var changed = new IndexDraft(index);
        changed.storage = ddl.newOid();
        return changed.build();
    }
}
