package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import java.util.Map;

/// Rewrites a table under new storage numbers, because the encoding or the order of its rows
/// changes, and deletes the old rows.
final class TableRebuild {

    private final DdlStatement ddl;

    TableRebuild(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Stores the changed descriptor, and rewrites the rows.
    Relation run(Relation before, RelationDraft draft, Map<Integer, Expr> values) {
        var after = renumbered(draft);
        ddl.put(after);
        ddl.rewrite().rewrite(ddl.rewriteContext(), before, after, values);
        discard(before);
        return after;
    }

    /// Replaces the table by an empty one, as TRUNCATE does.
    Relation empty(Relation before, RelationDraft draft) {
        var after = renumbered(draft);
        ddl.put(after);
        discard(before);
        return after;
    }

    private Relation renumbered(RelationDraft draft) {
        draft.storage = ddl.newOid();
        draft.indexes.replaceAll(index -> IndexDraft.renumbered(index, ddl));
        return draft.build();
    }

    private void discard(Relation before) {
        ddl.discard(before, before.storage());
        for (var index : before.indexes()) {
            if (!index.holdsRows()) {
                ddl.discard(before, index.storage());
            }
        }
    }
}
