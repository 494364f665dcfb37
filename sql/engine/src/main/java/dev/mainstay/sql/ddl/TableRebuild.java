package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.change.TableFilter;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.table.scan.OwnRewrites;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.Map;

/// Rewrites a table under new storage numbers, because the encoding or the order of its rows
/// changes, and deletes the old rows.
public final class TableRebuild {

    private final DdlStatement ddl;

    public TableRebuild(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Stores the changed descriptor, and rewrites the rows where PostgreSQL leaves them in place.
    public Relation run(Relation before, RelationDraft draft, Map<Integer, Expr> values) {
        var after = runAsInPostgres(before, draft, values);
        OwnRewrites.note(before, after, ddl.context.transaction());
        return after;
    }

    /// Like [#run], where PostgreSQL rewrites too. The transaction then reads the newest rows at
    /// every isolation level.
    public Relation runAsInPostgres(
            Relation before, RelationDraft draft, Map<Integer, Expr> values) {
        return rewrite(before, renumbered(draft), values);
    }

    /// Rewrites a table without the values of its dropped columns.
    public void clearDroppedColumns(Relation before) {
        var draft = new RelationDraft(before);
        var nulls = new HashMap<Integer, Expr>();
        for (var column : before.columns()) {
            if (column.wastesSpace()) {
                draft.change(column, Column::cleared);
                nulls.put(column.number(), new Expr.Const(Oids.BYTEA, -1, null, 0));
            }
        }
        draft.storage = ddl.newOid();
        // The rows may violate an invalid index, which therefore stays empty until REINDEX.
        draft.indexes.replaceAll(index ->
                index.isValid() || index.awaitsReindex() || before.constraintOf(index) != null
                        ? IndexStorage.renumbered(index, ddl)
                        : index.withStorage(ddl.newOid()).withIsReady(false));
        OwnRewrites.note(before, rewrite(before, draft.build(), nulls), ddl.context.transaction());
    }

    private Relation rewrite(Relation before, Relation after, Map<Integer, Expr> values) {
        requireChangeLogs(before, "rewrite");
        ddl.put(after);
        ddl.rewrite().rewrite(ddl.rewriteContext(), before, after, values);
        discard(before);
        return after;
    }

    /// Replaces the table by an empty one.
    public Relation empty(Relation before, RelationDraft draft) {
        var after = renumbered(draft);
        replace(before, after);
        return after;
    }

    /// Like [#empty], with a descriptor from [#renumbered].
    public void replace(Relation before, Relation after) {
        ddl.put(after);
        discard(before);
    }

    /// Throws 55000 if a slot could not decode that the table gets new storage.
    public void requireChangeLogs(Relation table, String verb) {
        if (TableFilter.isDecoded(table)) {
            ChangeLogSwitch.requireComplete(
                    ddl.context.transaction(), verb + " table \"" + table.name() + "\"");
        }
    }

    public Relation renumbered(RelationDraft draft) {
        draft.storage = ddl.newOid();
        draft.indexes.replaceAll(index -> IndexStorage.renumbered(index, ddl));
        return draft.build();
    }

    public void discard(Relation before) {
        ddl.discard(before, before.storage());
        for (var index : before.indexes()) {
            if (!index.holdsRows()) {
                ddl.discard(before, index.storage());
            }
        }
    }
}
