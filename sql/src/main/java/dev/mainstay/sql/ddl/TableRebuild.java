package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import java.util.Map;

/// Writes a table's rows anew under other storage numbers, because their form or their order
/// changes. The old ones are given up.
final class TableRebuild {

    private final DdlStatement ddl;

    TableRebuild(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Stores the changed table too.
    Relation run(Relation before, RelationDraft draft, Map<Integer, Expr> values) {
        var after = renumbered(draft);
        ddl.put(after);
        ddl.rewrite().rewrite(ddl.work(), before, after, values);
        discard(before);
        return after;
    }

    /// An empty table in the place of the old one, as TRUNCATE makes it.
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
        ddl.rewrite().discard(ddl.work(), before.storage());
        for (var index : before.indexes()) {
            if (!index.holdsRows()) {
                ddl.rewrite().discard(ddl.work(), index.storage());
            }
        }
    }
}
