package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.HistoryReader;
import dev.mainstay.sql.decode.net.ChangedKeys.Space;
import dev.mainstay.sql.decode.plugin.DecodedCatalog;
import dev.mainstay.sql.decode.plugin.DecodedCatalogs;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.decode.plugin.OutputPlugin;
import dev.mainstay.sql.decode.plugin.TransactionDecoder;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.sql.txn.RowMoves;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decodes a transaction that has no change log, because it is from before the upgrade to format 4.
/// It collects the changed keys, and passes each row's net change to the plugin, in an order that a
/// subscriber can apply. Not thread-safe.
///
/// The changes come in *rounds*. Each TRUNCATE or rewrite ends a round, which has the changes of
/// the storage that it replaces. The last round has all other changes. Within a round, deletes come
/// first, children before parents; then each table's updates and inserts, parents before children.
public final class NetChangeDecoder implements TransactionDecoder {

    private final DecodedCatalogs catalogs;
    private final OutputPlugin plugin;
    private final ChangeSet commit;
    private final ChangedKeys keys;

    /// Whether the catalog of some database has changed. Which keys matter is then known only at
    /// the end.
    private final boolean hasDdl;

    /// The storage numbers that have changed keys.
    private final Set<Integer> changed = new HashSet<>();

    /// The storage numbers that have rows which were stored ahead of the commit.
    private final Set<Integer> loaded = new HashSet<>();

    /// The oids of the relations whose descriptors have changed.
    private final Set<Integer> altered = new TreeSet<>();

    /// By the new storage number, and so in the order in which they happened.
    private final Map<Integer, StorageChange> storageChanges =
            new TreeMap<>(Integer::compareUnsigned);

    private boolean changesCatalog;

    /// What is left to send; null while keys are collected.
    private @Nullable ArrayDeque<Step> steps;

    /// A part of the work, which may go on with another view.
    interface Step {

        /// Does a small piece of the work. Returns false at the end.
        boolean advance(ReadView view);
    }

    /// @param commit the first part of the transaction
    public NetChangeDecoder(
            DecodedCatalogs catalogs, OutputPlugin plugin, ChangeSet commit, long heapLimit) {
        this.catalogs = catalogs;
        this.plugin = plugin;
        this.commit = commit;
        keys = new ChangedKeys(heapLimit);
        hasDdl =
                commit.touched().stream()
                        .anyMatch(touched -> touched.key().equals(CatalogKeys.EPOCH));
    }

    @Override
    public boolean take(ReadView view, ChangeSet part, KeyChange touched, long bytesMax) {
        var key = touched.key().bytes();
        if (key[0] == Keyspace.CATALOG) {
            takeCatalogKey(view, touched);
        } else if (key[0] == Keyspace.TABLE && ChangedKeys.storage(key) == StorageChange.STORAGE) {
            takeImage(view, touched.key());
        } else if (key[0] == Keyspace.TABLE && isWanted(view, key)) {
            note(Space.CHANGES, key, touched.previous() > 0, touched.isPut());
        }
        return true;
    }

    private boolean isWanted(ReadView view, byte[] key) {
        if (hasDdl) {
            return true;
        }
        var table = NetTables.owner(catalogs.before(view, commit), ChangedKeys.storage(key));
        return table != null && plugin.wants(table);
    }

    private void note(Space space, byte[] key, boolean hasOld, boolean hasNew) {
        keys.put(
                space,
                key,
                (hasOld ? ChangedKeys.OLD : 0) | (hasNew ? ChangedKeys.NEW : 0),
                ChangedKeys.NOTHING);
        changed.add(ChangedKeys.storage(key));
    }

    private void takeCatalogKey(ReadView view, KeyChange touched) {
        var key = touched.key();
        var moved = touched.isPut() ? RowMoves.rowOf(key.bytes()) : null;
        var range = touched.isPut() ? null : DeadRanges.loadedRangeStart(key);
        if (moved != null && moved[0] == Keyspace.TABLE && isWanted(view, moved)) {
            keys.put(
                    Space.MOVES,
                    moved,
                    0,
                    RowMoves.destination(HistoryReader.written(view, key, commit)));
        } else if (range != null && hasDdl) {
            loaded.add(ChangedKeys.storage(range));
        } else if (catalogs.isOwnDefinition(key)) {
            changesCatalog = true;
            altered.add(CatalogKeys.relation(catalogs.database, key));
        }
    }

    /// Takes the note of a [StorageChange], or one of the images that follow it.
    private void takeImage(ReadView view, Key image) {
        var bytes = image.bytes();
        var value = HistoryReader.written(view, image, commit);
        if (bytes.length == StorageChange.PREFIX_BYTES) {
            int storage = ByteBuffer.wrap(bytes).getInt(1 + Integer.BYTES);
            var change = StorageChange.decode(storage, value);
            if (change.database() == catalogs.database) {
                storageChanges.put(storage, change);
            }
        } else {
            var key = Arrays.copyOfRange(bytes, StorageChange.PREFIX_BYTES, bytes.length);
            note(
                    Space.IMAGES,
                    key,
                    value.length > 0,
                    view.get(Key.wrap(key), commit.revision()) != null);
        }
    }

    @Override
    public long takeBytes() {
        return plugin.queue().takeBytes();
    }

    @Override
    public boolean finish(ReadView view, long bytesMax) {
        if (steps == null) {
            steps = new ArrayDeque<>();
            if (changesCatalog || !changed.isEmpty()) {
                plan(view, steps);
            }
        }
        while (!steps.isEmpty()) {
            if (plugin.queue().isFullAfterRow()) {
                return false;
            }
            if (!steps.getFirst().advance(view)) {
                steps.removeFirst();
            }
        }
        close();
        return true;
    }

    private void plan(ReadView view, ArrayDeque<Step> planned) {
        var before = catalogs.before(view, commit);
        var after = changesCatalog ? catalogs.after(view, commit) : before;
        var statements = new LinkedHashMap<Integer, List<StorageChange>>();
        storageChanges
                .values()
                .forEach(change ->
                        statements
                                .computeIfAbsent(change.statement(), _ -> new ArrayList<>())
                                .add(change));
        for (var statement : statements.values()) {
            var tables = replacedTables(statement, before, after);
            planRound(tables, before, after, planned);
            var cause = statement.getFirst().cause();
            if (cause.kind() == StorageChange.Kind.TRUNCATE) {
                planTruncate(tables, cause, planned);
            }
        }
        planRound(remainingTables(before, after), before, after, planned);
        if (changesCatalog || !planned.isEmpty()) {
            plugin.queue().beginTransaction(commit, 0);
            plugin.begin();
            planned.add(_ -> {
                plugin.commit();
                return false;
            });
        }
    }

    /// Returns the tables whose storage one statement has replaced, as they were until then.
    private List<DecodedTable> replacedTables(
            List<StorageChange> statement, DecodedCatalog before, DecodedCatalog after) {
        var tables = new ArrayList<DecodedTable>();
        for (var change : statement) {
            var old = change.before();
            // A publication names the columns and the partitioned table that its catalog has.
            var first = before.view.relation(old.oid());
            var last = after.view.relation(old.oid());
            if (change.cause().kind() != StorageChange.Kind.TRUNCATE
                    && !changed.contains(old.storage())
                    && !loaded.contains(old.storage())
                    && !hasUnexplainedStorage(old, before)) {
                continue;
            }
            if (last != null
                    && (first == null
                            || hasSameColumns(last, old)
                            || !hasSameColumns(first, old))) {
                tables.add(NetTables.version(after, old, before));
            } else if (first != null) {
                tables.add(NetTables.version(before, old, after));
            }
        }
        tables.removeIf(table -> !plugin.wants(table));
        return tables;
    }

    private static boolean hasSameColumns(Relation a, Relation b) {
        return a.columns().equals(b.columns());
    }

    /// Returns the tables that may have changes in the storage with which they end the transaction,
    /// or were dropped.
    private Set<DecodedTable> remainingTables(DecodedCatalog before, DecodedCatalog after) {
        var storages = new HashSet<>(changed);
        storages.addAll(loaded);
        for (int oid : altered) {
            var relation = after.view.relation(oid);
            if (relation != null && hasUnexplainedStorage(relation, before)) {
                storages.add(relation.storage());
            }
        }
        storageChanges.values().forEach(change -> storages.remove(change.before().storage()));
        var tables = new HashSet<DecodedTable>();
        for (int storage : storages) {
            var table = NetTables.owner(after, storage);
            if (table == null) {
                var old = NetTables.owner(before, storage);
                table = old != null && after.view.relation(old.relation.oid()) == null ? old : null;
            }
            if (table != null && table.relation.storage() == storage && plugin.wants(table)) {
                tables.add(table);
            }
        }
        return tables;
    }

    /// Returns whether a table has new storage without a [StorageChange], because its statement ran
    /// before the database had a slot. A TRUNCATE and all rows are then right in any case.
    private boolean hasUnexplainedStorage(Relation table, DecodedCatalog before) {
        var old = before.view.relation(table.oid());
        return old != null
                && old.storage() != table.storage()
                && !storageChanges.containsKey(table.storage());
    }

    private void planTruncate(
            List<DecodedTable> tables, StorageChange.Cause cause, ArrayDeque<Step> planned) {
        if (!tables.isEmpty()) {
            planned.add(_ -> {
                plugin.truncate(
                        withWholeAncestors(tables), cause.isCascade(), cause.restartsIdentity());
                return false;
            });
        }
    }

    /// Adds the partitioned tables whose partitions were all truncated, since no note names them.
    private static List<DecodedTable> withWholeAncestors(List<DecodedTable> tables) {
        var truncated =
                tables.stream().map(table -> table.relation.oid()).collect(Collectors.toSet());
        var all = new LinkedHashMap<Integer, DecodedTable>();
        for (var table : tables) {
            for (var one :
                    InheritanceTree.withAncestors(table.catalog, table.relation).reversed()) {
                if (one.oid() == table.relation.oid()) {
                    all.put(one.oid(), table);
                } else if (!all.containsKey(one.oid())
                        && InheritanceTree.leaves(table.catalog, one).stream()
                                .filter(Publication::isPublishable)
                                .allMatch(leaf -> truncated.contains(leaf.oid()))) {
                    all.put(
                            one.oid(),
                            new DecodedTable(
                                    table.catalog, one, table.catalog::requireType, table.formats));
                }
            }
        }
        return List.copyOf(all.values());
    }

    private void planRound(
            Collection<DecodedTable> unordered,
            DecodedCatalog before,
            DecodedCatalog after,
            ArrayDeque<Step> planned) {
        var tables = NetTables.parentsFirst(unordered);
        if (changesCatalog) {
            planTruncate(
                    tables.stream()
                            .filter(table -> hasUnexplainedStorage(table.relation, before))
                            .toList(),
                    StorageChange.Cause.EMPTY,
                    planned);
        }
        var deletes = new ArrayList<Step>();
        var others = new ArrayList<Step>();
        for (var table : tables) {
            var origin = storageChanges.get(table.relation.storage());
            boolean isRewritten =
                    origin != null && origin.cause().kind() == StorageChange.Kind.REWRITE;
            var rows =
                    new TableDecoder(
                            table,
                            keys,
                            plugin,
                            commit.revision(),
                            isRewritten,
                            keysOf(table, before, after));
            if (!isRewritten && loaded.contains(table.relation.storage())) {
                others.add(rows.loadedRows());
            } else {
                deletes.add(rows.deletes());
                others.addAll(rows.updatesAndInserts());
            }
        }
        planned.addAll(deletes.reversed());
        planned.addAll(others);
    }

    private TableKeys keysOf(DecodedTable table, DecodedCatalog before, DecodedCatalog after) {
        int oid = table.relation.oid();
        var indexes = uniqueIndexes(table.relation, before);
        return altered.contains(oid)
                ? TableKeys.ofAltered(
                        table, before.view.relation(oid), after.view.relation(oid), indexes)
                : new TableKeys(table, indexes, List.of());
    }

    /// Returns the unique indexes with changed entries, also those that the transaction has dropped
    /// afterwards.
    private List<Integer> uniqueIndexes(Relation table, DecodedCatalog before) {
        var storages = new TreeSet<>(NetTables.uniqueStorages(table));
        var old = changesCatalog ? before.view.relation(table.oid()) : null;
        if (old != null && old.storage() == table.storage()) {
            storages.addAll(NetTables.uniqueStorages(old));
        }
        storages.retainAll(changed);
        return List.copyOf(storages);
    }

    @Override
    public void close() {
        keys.close();
    }
}
