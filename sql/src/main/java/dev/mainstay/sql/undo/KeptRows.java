package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.change.StorageChange;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reasons about the rows that subscribers keep of a dropped table, since they do not see a DROP.
/// Belongs to one call of a procedure.
final class KeptRows {

    private final UndoContext context;

    /// The partitions of a table share one reading of the logs.
    private final Map<Reading, LaterChanges> changes = new HashMap<>();

    private record Reading(long revision, boolean readsAll) {}

    KeptRows(UndoContext context) {
        this.context = context;
    }

    static boolean isPublished(CatalogView catalog, Relation table) {
        return Publication.all(catalog).stream().anyMatch(one -> one.covers(catalog, table));
    }

    private LaterChanges since(DroppedTable dropped) {
        return changes.computeIfAbsent(
                new Reading(dropped.revision(), !publishedAncestors(dropped).isEmpty()),
                reading -> new LaterChanges(context, reading.revision, reading.readsAll));
    }

    /// Returns the partitioned tables under whose names subscribers may have the table's rows.
    private List<Relation> publishedAncestors(DroppedTable dropped) {
        var past = dropped.past().catalog();
        boolean isViaRoot =
                Stream.of(past, context.today())
                        .flatMap(catalog -> Publication.all(catalog).stream())
                        .anyMatch(Publication::isViaRoot);
        var tables = InheritanceTree.withAncestors(past, dropped.table());
        return isViaRoot ? tables.subList(1, tables.size()) : List.of();
    }

    /// Returns why subscribers may not have the last rows of a table that has just come back, or
    /// null if they have them.
    @Nullable String whyChanged(DroppedTable dropped) {
        if (StorageChange.needsNetChanges(context.transaction())) {
            return "An upgrade is not finished.";
        }
        var later = since(dropped);
        if (later.mayDropHaveChanged(dropped.table())) {
            return "The transaction that dropped the table may also have changed it.";
        }
        if (hadLaterNamesake(dropped, later)) {
            return "A later table had its name.";
        }
        for (var ancestor : publishedAncestors(dropped)) {
            if (mayBeTruncated(ancestor, dropped, later.truncated)) {
                return "Table \"%s\" may have been truncated since.".formatted(ancestor.name());
            }
            if (hadPassingPartition(ancestor, dropped)) {
                return "Table \"%s\" has gained and lost a partition since."
                        .formatted(ancestor.name());
            }
        }
        for (var parent : referenced(dropped)) {
            if (mayBeTruncated(parent, dropped, later.truncatedWithCascade)) {
                return "Table \"%s\" may have been truncated with CASCADE since."
                        .formatted(parent.name());
            }
        }
        return null;
    }

    private boolean hadLaterNamesake(DroppedTable dropped, LaterChanges later) {
        var now = dropped.successor(context);
        try (var view = context.transaction().store().open()) {
            int database = context.transaction().databaseOid();
            // The committed state still has a table that this transaction has renamed or dropped.
            var committed = context.at(view.position().revision()).catalog();
            return committed.relation(now.namespace(), now.name()) != null
                    || PastCatalog.lastRevisionWith(view, database, now.namespace(), now.name())
                            > dropped.revision()
                    || later.defined.values().stream()
                            .filter(one -> one.oid() != now.oid())
                            .filter(one -> one.oid() != dropped.table().oid())
                            .anyMatch(one ->
                                    one.namespace() == now.namespace()
                                            && one.name().equals(now.name()));
        }
    }

    private boolean mayBeTruncated(Relation table, DroppedTable dropped, Set<Integer> truncated) {
        var past = dropped.past().catalog();
        var today = context.today();
        var namesake = UndoContext.namesake(table, past, today);
        if (truncated.contains(table.oid())
                || (namesake != null && truncated.contains(namesake.oid()))) {
            return true;
        }
        // A TRUNCATE gives new storage to each partition.
        return since(dropped).hasGap
                && today.relation(table.oid()) != null
                && InheritanceTree.leaves(past, table).stream().noneMatch(this::hasSameStorage);
    }

    private boolean hasSameStorage(Relation old) {
        var now = context.today().relation(old.oid());
        return now != null && now.storage() == old.storage();
    }

    /// Returns whether a partition has come and gone, whose changes may have met the kept rows. One
    /// that is still there has other keys.
    private boolean hadPassingPartition(Relation parent, DroppedTable dropped) {
        var known = new HashSet<Integer>();
        for (var catalog : List.of(dropped.past().catalog(), context.today())) {
            catalog.children(parent.oid()).forEach(child -> known.add(child.oid()));
        }
        // Each new partition writes its parent's descriptor.
        for (long revision = nextChange(parent, dropped.revision());
                revision != 0;
                revision = nextChange(parent, revision)) {
            if (context.at(revision).catalog().children(parent.oid()).stream()
                    .anyMatch(child -> !known.contains(child.oid()))) {
                return true;
            }
        }
        return false;
    }

    /// Returns the first revision after another that has written a table's descriptor, or 0.
    private long nextChange(Relation table, long revision) {
        var key = Key.wrap(context.transaction().descriptorKey(table.oid()));
        try (var view = context.transaction().store().open()) {
            var version = view.history().firstWrittenAfter(key, revision);
            return version == null ? 0 : version.modRevision();
        }
    }

    /// Returns the tables from which a TRUNCATE cascades to the table, if subscribers have the same
    /// foreign keys.
    private static List<Relation> referenced(DroppedTable dropped) {
        var past = dropped.past().catalog();
        var found = new ArrayList<>(List.of(dropped.table()));
        var seen = new HashSet<>(List.of(dropped.table().oid()));
        for (int i = 0; i < found.size(); i++) {
            for (var key : found.get(i).constraints()) {
                if (key.foreign() != null && seen.add(key.foreign().table())) {
                    found.add(requireNonNull(past.relation(key.foreign().table())));
                }
            }
        }
        return found.subList(1, found.size());
    }

    /// Returns whether subscribers may have rows of a dropped table that today's tables lack. A
    /// rewind would send them those rows a second time.
    boolean areLeftOver(Relation table) {
        var transaction = context.transaction();
        DroppedTable dropped;
        try (var view = transaction.store().open()) {
            if (ChangeLogSwitch.completeSince(view, transaction.databaseOid()) == Long.MAX_VALUE
                    && !StorageChange.needsNetChanges(transaction)) {
                return false;
            }
            dropped = DroppedTable.last(context, view, table);
        }
        var past = dropped.past().catalog();
        return Publication.all(past).stream()
                        .filter(publication -> publication.covers(past, dropped.table()))
                        .anyMatch(publication -> !areGone(dropped, publication))
                && !hasComeBack(dropped);
    }

    /// Returns whether a publication has been dropped, or has sent a TRUNCATE for the kept rows.
    private boolean areGone(DroppedTable dropped, Publication old) {
        var past = dropped.past().catalog();
        var today = context.today();
        var publication = Publication.find(today, old.name());
        if (publication == null) {
            return Publication.find(today, old.oid()) == null;
        }
        var target = UndoContext.namesake(old.publishedAs(past, dropped.table()), past, today);
        return target != null
                && publication.actions().contains(Publication.Action.TRUNCATE)
                && publication.covers(today, target)
                && publication.publishedAs(today, target).oid() == target.oid()
                && since(dropped).truncated.contains(target.oid());
    }

    /// Returns whether today's table of that name began with the kept rows, as after an undrop.
    private boolean hasComeBack(DroppedTable dropped) {
        var old = dropped.table();
        if (since(dropped).mayDropHaveChanged(old)) {
            return false;
        }
        var kept = "ONLY " + dropped.past().rowsOf(old);
        var now = UndoContext.namesake(old, dropped.past().catalog(), context.today());
        if (now == null || !now.kind().isTable()) {
            return !context.hasRows(kept);
        }
        long creation = nextChange(now, dropped.revision());
        var then = creation == 0 ? null : context.at(creation);
        var first = then == null ? now : requireNonNull(then.catalog().relation(now.oid()));
        var columns =
                UndoContext.columns(old).stream()
                        .filter(one -> !one.isGenerated() && first.column(one.name()) != null)
                        .toList();
        var rows = then == null ? UndoContext.name(context.today(), now) : then.rowsOf(first);
        return RowChecksum.of(context, columns, kept)
                .equals(RowChecksum.of(context, columns, "ONLY " + rows));
    }
}
