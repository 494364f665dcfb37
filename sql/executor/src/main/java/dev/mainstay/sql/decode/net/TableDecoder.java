package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.decode.net.ChangedKeys.Space;
import dev.mainstay.sql.decode.net.NetChangeDecoder.Step;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.decode.plugin.OutputPlugin;
import dev.mainstay.sql.decode.plugin.RowChange;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Turns one transaction's changed keys under one storage number into the DELETEs, UPDATEs and
/// INSERTs of its table. Not thread-safe.
///
/// A row is known by its old key. The markers of `RowMoves` say which rows have a new key, and
/// where a new row has replaced a deleted one. A unique index entry that names another row than
/// before says which update must come first.
final class TableDecoder {

    private static final int BOTH = ChangedKeys.OLD | ChangedKeys.NEW;

    private final DecodedTable table;
    private final ChangedKeys keys;
    private final OutputPlugin plugin;
    private final long revision;
    private final int storage;
    private final Space space;
    private final TableKeys tableKeys;

    /// The numbers under which blockers are noted: the storage number of a changed index, or a
    /// negative one for a rebuilt index.
    private final List<Integer> uniqueIndexes;

    /// Whether some update must wait for another.
    private boolean hasBlockers;

    /// @param isRewritten whether the storage began as a copy of the table's rows
    TableDecoder(
            DecodedTable table,
            ChangedKeys keys,
            OutputPlugin plugin,
            long revision,
            boolean isRewritten,
            TableKeys tableKeys) {
        this.table = table;
        this.keys = keys;
        this.plugin = plugin;
        this.revision = revision;
        this.tableKeys = tableKeys;
        uniqueIndexes = new ArrayList<>(tableKeys.changedIndexes());
        storage = table.relation.storage();
        space = isRewritten ? Space.IMAGES : Space.CHANGES;
    }

    private Step forEach(int ofStorage, BiConsumer<ReadView, ChangedKeys.Entry> action) {
        var entries = keys.entries(space, ofStorage);
        return view -> {
            if (!entries.hasNext()) {
                return false;
            }
            action.accept(view, entries.next());
            return true;
        };
    }

    /// Returns the key that an old row has after the transaction, or null if it is deleted.
    private byte @Nullable [] target(ChangedKeys.Entry row) {
        var moved = keys.value(Space.MOVES, row.key());
        if (moved == null) {
            return row.has(ChangedKeys.NEW) ? row.key() : null;
        }
        return entry(moved).has(ChangedKeys.NEW) ? moved : null;
    }

    /// Like [#target], for a row that is known to be updated.
    private byte[] updatedKey(byte[] row) {
        return Objects.requireNonNullElse(keys.value(Space.MOVES, row), row);
    }

    /// Returns the key that a present row had before the transaction, or null if it is new.
    private byte @Nullable [] origin(ChangedKeys.Entry row) {
        var origin = keys.value(Space.ORIGINS, row.key());
        if (origin != null) {
            return origin;
        }
        return row.has(ChangedKeys.OLD) && Arrays.equals(target(row), row.key()) ? row.key() : null;
    }

    private ChangedKeys.Entry entry(byte[] row) {
        return new ChangedKeys.Entry(row, keys.tag(space, row));
    }

    private boolean isUpdated(ChangedKeys.Entry row) {
        return row.has(ChangedKeys.OLD) && target(row) != null;
    }

    /// Sends the deletes, and notes where the moved rows come from. Must run before the other
    /// steps.
    Step deletes() {
        return forEach(
                storage,
                (view, row) -> {
                    if (!row.has(ChangedKeys.OLD)) {
                        return;
                    }
                    var target = target(row);
                    if (target == null) {
                        send(view, RowChange.Kind.DELETE, row.key(), null);
                    } else if (!Arrays.equals(target, row.key())) {
                        keys.put(Space.ORIGINS, target, 0, row.key());
                        hasBlockers |= entry(target).has(ChangedKeys.OLD);
                    }
                });
    }

    /// Returns the steps that send the updates and then the inserts.
    List<Step> updatesAndInserts() {
        var steps = new ArrayList<Step>();
        tableKeys
                .changedIndexes()
                .forEach(index ->
                        steps.add(
                                forEach(index, (view, entry) -> noteBlocker(view, index, entry))));
        for (var index : tableKeys.rebuiltIndexes()) {
            int number = -1 - uniqueIndexes.size();
            uniqueIndexes.add(number);
            steps.add(forEach(storage, (view, row) -> noteOldValues(view, index, number, row)));
            steps.add(forEach(storage, (view, row) -> noteNewValues(view, index, number, row)));
        }
        steps.add(updates());
        steps.add(
                forEach(
                        storage,
                        (view, row) -> {
                            if (row.has(ChangedKeys.NEW) && origin(row) == null) {
                                send(view, RowChange.Kind.INSERT, null, row.key());
                            }
                        }));
        return steps;
    }

    private void noteBlocker(ReadView view, int index, ChangedKeys.Entry entry) {
        if (!entry.has(BOTH) || EntryRecords.isRecord(entry.key())) {
            return;
        }
        var key = entry.key();
        var giver = IndexKeys.rowKey(storage, key, oldValue(view, key), 0);
        var taker = origin(entry(IndexKeys.rowKey(storage, key, newValue(view, key), 0)));
        if (taker != null && !Arrays.equals(giver, taker) && isUpdated(entry(giver))) {
            keys.put(Space.BLOCKERS, blockerKey(index, taker), 0, giver);
            hasBlockers = true;
        }
    }

    private void noteOldValues(ReadView view, Index index, int number, ChangedKeys.Entry row) {
        var values = isUpdated(row) ? values(view, index, number, row.key(), true) : null;
        if (values != null) {
            keys.put(Space.OLD_VALUES, values, 0, row.key());
        }
    }

    private void noteNewValues(ReadView view, Index index, int number, ChangedKeys.Entry row) {
        var values =
                isUpdated(row) ? values(view, index, number, updatedKey(row.key()), false) : null;
        var giver = values == null ? null : keys.value(Space.OLD_VALUES, values);
        if (giver != null && !Arrays.equals(giver, row.key())) {
            keys.put(Space.BLOCKERS, blockerKey(number, row.key()), 0, giver);
            hasBlockers = true;
        }
    }

    /// Returns a row's values in an index as a key of [Space#OLD_VALUES], or null if a NULL keeps
    /// them from colliding. The key holds text, since the index may be for other types than the row
    /// has.
    private byte @Nullable [] values(
            ReadView view, Index index, int number, byte[] key, boolean isOld) {
        @Nullable Object[] row =
                decode(view, key, isOld ? oldValue(view, key) : newValue(view, key), 0);
        var sink = new ByteSink(32).int32(storage).int32(number);
        for (var part : index.parts()) {
            var value = LargeValue.resolve(row[part.column() - 1]);
            if (value == null && index.areNullsDistinct()) {
                return null;
            }
            var codec = table.type(table.relation.column(part.column())).codec();
            sink.text(value == null ? "" : "'" + codec.format(value, table.formats));
        }
        return sink.toByteArray();
    }

    private static byte[] blockerKey(int index, byte[] row) {
        return ByteBuffer.allocate(Integer.BYTES + row.length).putInt(index).put(row).array();
    }

    private List<byte[]> blockers(byte[] row) {
        var found = new ArrayList<byte[]>();
        var key = updatedKey(row);
        if (!Arrays.equals(key, row) && isUpdated(entry(key))) {
            found.add(key);
        }
        for (int index : uniqueIndexes) {
            var giver = keys.value(Space.BLOCKERS, blockerKey(index, row));
            if (giver != null) {
                found.add(giver);
            }
        }

        return found;
    }

    private Step updates() {
        var order = new UpdateOrder(keys, this::blockers);
        var rows =
                forEach(
                        storage,
                        (view, row) -> {
                            var target = row.has(ChangedKeys.OLD) ? target(row) : null;
                            if (target == null) {
                                return;
                            }
                            // A row without a replica identity cannot be deleted to break a cycle.
                            if (hasBlockers && tableKeys.identified().hasIdentity()) {
                                order.begin(row.key());
                            } else {
                                send(view, RowChange.Kind.UPDATE, row.key(), target);
                            }
                        });
        return view -> {
            if (!order.isBusy()) {
                return rows.advance(view);
            }
            order.advance((kind, row) -> send(view, kind, row, updatedKey(row)));
            return true;
        };
    }

    /// Returns the step that sends all rows of a new storage as inserts, for rows that were stored
    /// ahead of the commit and so are not among its keys.
    Step loadedRows() {
        var from = TableLayout.prefix(storage);
        var end = Key.wrap(IndexKeys.endOfPrefix(from));
        return new Step() {
            private Key next = Key.wrap(from);

            @Override
            public boolean advance(ReadView view) {
                if (DeadRanges.isPurged(view, from, revision)) {
                    throw DeadRanges.purged(table.relation.name());
                }
                try (var rows =
                        view.history()
                                .records(
                                        new KeyRange(next, end),
                                        revision,
                                        false,
                                        Interrupts::check)) {
                    while (rows.next()) {
                        var key = rows.key();
                        var record = rows.value();
                        plugin.change(
                                new NetRowChange(
                                        table,
                                        RowChange.Kind.INSERT,
                                        false,
                                        false,
                                        _ -> decode(view, key, record, VersionRecords.SQL_HEADER)));
                        next = Key.wrap(key).successor();
                        if (plugin.queue().isFullAfterRow()) {
                            return true;
                        }
                    }
                }
                return false;
            }
        };
    }

    private void send(
            ReadView view,
            RowChange.Kind kind,
            byte @Nullable [] oldKey,
            byte @Nullable [] newKey) {
        plugin.change(
                new NetRowChange(
                        oldKey == null ? table : tableKeys.identified(),
                        kind,
                        oldKey != null && newKey != null,
                        !Arrays.equals(oldKey, newKey),
                        isOld -> {
                            var key = Objects.requireNonNull(isOld ? oldKey : newKey);
                            return decode(
                                    view,
                                    key,
                                    isOld ? oldValue(view, key) : newValue(view, key),
                                    0);
                        }));
    }

    private @Nullable Object[] decode(ReadView view, byte[] key, byte[] value, int offset) {
        @Nullable Object[] row = new @Nullable Object[table.layout.codec().columns()];
        table.layout
                .codec()
                .decodeAll(key, value, offset, row, chunk -> ByteBuffer.wrap(chunk(view, chunk)));
        return row;
    }

    private byte[] chunk(ReadView view, byte[] key) {
        var chunk = view.history().firstWrittenAfter(Key.wrap(key), 0);
        return chunk == null ? image(view, key) : chunk.value();
    }

    private byte[] oldValue(ReadView view, byte[] key) {
        return space == Space.IMAGES
                ? image(view, key)
                : valueOf(view.history().ended(Key.wrap(key), revision));
    }

    private byte[] image(ReadView view, byte[] key) {
        return newValue(view, StorageChange.imageKey(storage, key));
    }

    private byte[] newValue(ReadView view, byte[] key) {
        var history = view.history();
        return valueOf(
                space == Space.IMAGES
                        ? view.get(Key.wrap(key), revision)
                        : history.written(Key.wrap(key), revision));
    }

    private byte[] valueOf(@Nullable Version version) {
        if (version == null) {
            throw DeadRanges.purged(table.relation.name());
        }
        return version.value();
    }
}
