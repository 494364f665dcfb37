package dev.mainstay.sql.undo;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.ChangeLogReader;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the change logs say of the transaction that has dropped a table and of all later ones, the
/// running one included. A database without a logical slot has no logs, and no subscribers.
final class LaterChanges {

    /// The tables that the dropping transaction has written to or truncated.
    private final Set<Integer> changedByDrop = new HashSet<>();

    final Set<Integer> truncated = new HashSet<>();
    final Set<Integer> truncatedWithCascade = new HashSet<>();

    /// A descriptor of each relation that transactions with a log have created or altered.
    final Map<Integer, Relation> defined = new HashMap<>();

    /// Whether the log of a transaction with DDL or TRUNCATE is no longer kept.
    boolean hasGap;

    private boolean isDropUnknown;
    private final int database;

    /// @param revision the last one that had the table
    /// @param readsAll false to skip the transactions that left the catalog alone. Their only
    ///   TRUNCATE can be that of a partitioned table without partitions
    LaterChanges(UndoContext context, long revision, boolean readsAll) {
        database = context.transaction().databaseOid();
        var head = ChangeLogKeys.head(database);
        var walked = readsAll ? head : CatalogKeys.EPOCH;
        try (var view = context.transaction().store().open()) {
            var history = view.history();
            for (var version = view.get(walked);
                    version != null && version.modRevision() > revision;
                    version = history.ended(walked, version.modRevision())) {
                Interrupts.check();
                long commit = version.modRevision();
                var log = readsAll ? version : history.written(head, commit);
                boolean isDrop = commit == revision + 1;
                if (log != null && !read(new ChangeLogReader(log.value()), view, isDrop)) {
                    isDropUnknown |= isDrop;
                    hasGap |= history.written(CatalogKeys.EPOCH, commit) != null;
                }
            }
        }
        context.transaction().changeLog().replay(record -> add(record, false));
    }

    boolean mayDropHaveChanged(Relation table) {
        return isDropUnknown || changedByDrop.contains(table.oid());
    }

    /// Returns false if the log is no longer kept.
    private boolean read(ChangeLogReader log, ReadView view, boolean isDrop) {
        try {
            for (var record = log.next(view); record != null; record = log.next(view)) {
                Interrupts.check();
                add(record, isDrop);
            }
            return true;
        } catch (SqlException e) {
            if (e.state() != SqlState.SNAPSHOT_TOO_OLD) {
                throw e;
            }
            return false;
        }
    }

    private void add(ChangeRecord record, boolean isDrop) {
        switch (record) {
            case ChangeRecord.Row row when isDrop -> changedByDrop.add(row.table());
            case ChangeRecord.Truncate truncate -> {
                truncated.addAll(truncate.tables());
                truncatedWithCascade.addAll(truncate.isCascade() ? truncate.tables() : List.of());
                changedByDrop.addAll(isDrop ? truncate.tables() : List.of());
            }
            case ChangeRecord.Definition(var key, var value) when value != null -> {
                int oid = CatalogKeys.relation(database, key);
                var own = Relation.of(oid, 0, "", RelationKind.TABLE, 0).key();
                if (oid != 0
                        && CatalogCodec.decode(own.bytes(), value, 0) instanceof Relation relation
                        && relation.session() == 0) {
                    defined.put(oid, relation);
                }
            }
            default -> {}
        }
    }
}
