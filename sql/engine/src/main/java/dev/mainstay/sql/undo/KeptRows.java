package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reasons about the rows that subscribers keep of a dropped table, since they do not see a DROP.
/// Belongs to one call of a procedure.
final class KeptRows {

    private final UndoContext context;

    /// By the last revision that had a table, so that its partitions share one reading of the logs.
    private final Map<Long, LaterChanges> changes = new HashMap<>();

    KeptRows(UndoContext context) {
        this.context = context;
    }

    static boolean isPublished(CatalogView catalog, Relation table) {
        return Publication.all(catalog).stream().anyMatch(one -> one.covers(catalog, table));
    }

    private LaterChanges since(DroppedTable dropped) {
        return changes.computeIfAbsent(
                dropped.revision(), _ -> new LaterChanges(context, dropped.past().catalog()));
    }

    /// Returns why subscribers may not have the last rows of a dropped table, or null if they have
    /// them. They do unless something else could be sent under the rows' name and keys.
    @Nullable String whyChanged(DroppedTable dropped) {
        if (ChangeLogSwitch.isIncomplete(context.transaction())) {
            return "An upgrade is not finished.";
        }
        var later = since(dropped);
        if (later.hasGap) {
            return "The changes of a large transaction with DDL are no longer kept.";
        }
        if (later.changedByDrop.contains(dropped.table().oid())) {
            return "The transaction that dropped the table has also changed it.";
        }
        var line = InheritanceTree.withAncestors(dropped.past().catalog(), dropped.table());
        // Subscribers may have a partition's rows under the name of any table above it.
        int count = later.hadViaRoot ? line.size() : 1;
        for (int i = 0; i < count; i++) {
            var table = line.get(i);
            if (!versions(table, dropped).containsAll(namesakes(table, dropped))) {
                return "Another table has had the name \"%s\".".formatted(table.name());
            }
            var cause = i == 0 ? null : whyChangedThrough(table, line.get(i - 1), dropped);
            if (cause != null) {
                return cause;
            }
        }
        for (var parent : referenced(dropped)) {
            if (namesakes(parent, dropped).stream()
                    .anyMatch(later.truncatedWithCascade::contains)) {
                return "Table \"%s\" has been truncated with CASCADE since."
                        .formatted(parent.name());
            }
        }
        return null;
    }

    /// Returns how a change of a partitioned table can have reached the rows below one of its
    /// partitions, or null. The other partitions of then and of today have other keys.
    private @Nullable String whyChangedThrough(
            Relation parent, Relation child, DroppedTable dropped) {
        var later = since(dropped);
        var parents = versions(parent, dropped);
        if (parents.stream().anyMatch(later::wasTruncated)) {
            return "Table \"%s\" has been truncated since.".formatted(parent.name());
        }
        var own = versions(child, dropped);
        var today = context.today();
        return later.placements.stream()
                .filter(one -> parents.contains(one.parent()) && !own.contains(one.oid()))
                .filter(one ->
                        PartitionBound.DEFAULT.equals(one.bound())
                                || !(one.isPartitionIn(dropped.past().catalog())
                                        || one.isPartitionIn(today)))
                .findAny()
                .map(one ->
                        "Partition \"%s\" may have had rows with the same keys since."
                                .formatted(one.name()))
                .orElse(null);
    }

    /// Returns the oids of a past table and of the table that stands for it today.
    private Set<Integer> versions(Relation table, DroppedTable dropped) {
        var now = UndoContext.counterpart(table, dropped.past().catalog(), context.today());
        return Set.copyOf(List.of(table.oid(), now == null ? table.oid() : now.oid()));
    }

    /// Returns the tables that have had the name that a past table had then, or has today.
    private Set<Integer> namesakes(Relation table, DroppedTable dropped) {
        var holders = new HashSet<Integer>();
        for (var catalog : List.of(dropped.past().catalog(), context.today())) {
            var one = catalog.relation(table.oid());
            if (one != null) {
                var schema = requireNonNull(catalog.namespace(one.namespace()));
                holders.addAll(since(dropped).holdersOf(schema.name(), one.name()));
            }
        }
        return holders;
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
                    && !ChangeLogSwitch.isIncomplete(transaction)) {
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
        if (Publication.find(today, old.name()) == null) {
            return Publication.find(today, old.oid()) == null;
        }
        var kept = old.publishedAs(past, dropped.table());
        for (int oid : namesakes(kept, dropped)) {
            var then = since(dropped).atLastTruncate(oid);
            if (then == null || then.relation(dropped.table().oid()) != null) {
                continue;
            }
            var target = UndoContext.namesake(kept, past, then);
            var publication = Publication.find(then, old.name());
            if (target != null
                    && target.oid() == oid
                    && publication != null
                    && publication.actions().contains(Publication.Action.TRUNCATE)
                    && publication.covers(then, target)
                    && publication.publishedAs(then, target).oid() == oid) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether today's table of that name began with the kept rows, as after an undrop.
    private boolean hasComeBack(DroppedTable dropped) {
        var old = dropped.table();
        if (whyChanged(dropped) != null) {
            return false;
        }
        var kept = "ONLY " + dropped.past().rowsOf(old);
        var now = UndoContext.namesake(old, dropped.past().catalog(), context.today());
        if (now == null || !now.kind().isTable()) {
            return !context.hasRows(kept);
        }
        if (since(dropped).wasRenamed(now)) {
            return false;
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
