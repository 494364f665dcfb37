package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.PreparableStmt.OnCommitAction;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// ON COMMIT DELETE ROWS and ON COMMIT DROP of temporary tables.
public final class OnCommitActions {

    private static final int FEW = Thresholds.of(1_000, 1);

    private final DdlStatement ddl;
    private final Map<Integer, Boolean> actions;

    public OnCommitActions(DdlStatement ddl) {
        this.ddl = ddl;
        this.actions = ddl.context.catalog().onCommitActions();
    }

    void remember(RelationDraft table, OnCommitAction action) {
        if (action == OnCommitAction.NOOP) {
            return;
        }
        if (table.session == 0) {
            throw SqlErrors.invalidTable("ON COMMIT can only be used on temporary tables");
        }
        if (action != OnCommitAction.PRESERVE_ROWS) {
            actions.put(table.oid, action == OnCommitAction.DROP);
        }
    }

    /// Runs the actions just before the commit.
    public void run() {
        var dropped = new ArrayList<ObjectAddress>();
        var emptied = new ArrayList<Relation>();
        for (var entry : Map.copyOf(actions).entrySet()) {
            var table = ddl.view().relation(entry.getKey());
            if (table == null) {
                actions.remove(entry.getKey());
            } else if (entry.getValue()) {
                dropped.add(ObjectDependencies.relation(table.oid(), 0));
            } else {
                emptied.add(table);
            }
        }
        new ObjectRemoval(ddl).drop(dropped, DropBehavior.CASCADE);
        checkReferences(emptied);
        emptied.forEach(this::empty);
    }

    private void checkReferences(List<Relation> tables) {
        var oids = new HashSet<Integer>();
        tables.forEach(table -> oids.add(table.oid()));
        for (var table : tables) {
            for (var other : ddl.view().referencing(table.oid())) {
                if (!oids.contains(other.oid())) {
                    throw SqlErrors.notSupported(
                                    "unsupported ON COMMIT and foreign key combination")
                            .withDetail(
                                    ("Table \"%s\" references \"%s\", but they do not have the same"
                                                    + " ON COMMIT setting.")
                                            .formatted(other.name(), table.name()));
                }
            }
        }
    }

    /// Empties a table. Few rows are deleted one by one, because a new storage number is a catalog
    /// change that all sessions notice.
    private void empty(Relation table) {
        // An index may have many more keys than its table has rows.
        for (int storage : table.storages()) {
            if (!ddl.rewrite().clear(ddl.rewriteContext(), storage, FEW)) {
                new TableRebuild(ddl).empty(table, new RelationDraft(table));
                return;
            }
        }
    }
}
