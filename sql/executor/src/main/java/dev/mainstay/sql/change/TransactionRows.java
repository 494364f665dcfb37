package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the keys that one transaction changed into rows of `ha.changes`. Keys come in key order,
/// so a table's DROP or TRUNCATE precedes its row changes. Not thread-safe.
final class TransactionRows implements HistoryReader.Visitor {

    static final long ROW_BYTES = 200;

    private final TableChanges changes;
    private final TableFilter wanted;

    private final Consumer<Object> to;

    private final CatalogView before;
    private final CatalogView then;
    private final TablesByStorage forms;

    private final Set<Integer> told = new HashSet<>();

    /// The storage numbers of tables whose rows were emitted by a full scan.
    private final Set<Integer> whole = new HashSet<>();

    /// The key at which the current full scan continues; null if none is running.
    private @Nullable Key next;

    /// Caches the last lookup, since the rows of a table are adjacent.
    private int lastStorage;

    private @Nullable ChangeFormat lastForm;

    private long bytes;

    TransactionRows(
            TableChanges changes,
            TableFilter wanted,
            CatalogView present,
            ReadView view,
            ChangeSet first,
            Consumer<Object> to) {
        this.changes = changes;
        this.wanted = wanted;

        this.to = to;
        then = changes.catalogs.at(view, first.revision(), present);
        before =
                changesCatalog(first)
                        ? changes.catalogs.at(view, first.revision() - 1, present)
                        : then;
        forms = TablesByStorage.of(then, changes.layouts);
        // Tables come first, since a load's marker key may sort before the key of its table.
        for (var touched : first.touched()) {
            if (touched.key().bytes()[0] == Keyspace.CATALOG) {
                table(first, touched.key());
            }
        }
    }

    private static boolean changesCatalog(ChangeSet first) {
        for (var touched : first.touched()) {
            if (touched.key().equals(CatalogKeys.EPOCH)) {
                return true;
            }
            if (touched.key().bytes()[0] != Keyspace.CATALOG) {
                return false;
            }
        }
        return false;
    }

    @Override
    public boolean take(ReadView view, ChangeSet part, KeyChange touched, long bytesMax) {
        var key = touched.key();
        if (key.bytes()[0] == Keyspace.TABLE) {
            row(view, part, touched);
            return true;
        }
        table(part, key);
        var range = touched.isPut() ? null : DeadRanges.loadedRangeStart(key);
        return range == null || all(view, part, range, bytesMax);
    }

    @Override
    public long takeBytes() {
        long made = bytes;
        bytes = 0;
        return made;
    }

    /// Emits a row that has no values.
    private void add(ChangeSet part, String operation, ChangeFormat table) {
        bytes += ROW_BYTES;
        to.accept(ChangeRow.of(part, operation, table, null, null));
    }

    private void add(
            ReadView view,
            ChangeSet part,
            String operation,
            ChangeFormat table,
            @Nullable Version old,
            @Nullable Version now,
            Key key) {
        bytes += ROW_BYTES + (old == null ? 0 : old.value().length);
        bytes += now == null ? 0 : now.value().length;
        LargeValue.Chunks chunks = chunk -> chunk(view, chunk, table);
        var visible = wanted.visibleRows(table.table(), then);
        var oldValues = table.values(key, old, chunks, visible);
        var newValues = table.values(key, now, chunks, visible);
        if (visible == null || (oldValues != null && newValues != null)) {
            to.accept(ChangeRow.of(part, operation, table, oldValues, newValues));
        } else if (oldValues != null || newValues != null) {
            // A row that enters or leaves what the policies show is inserted or deleted.
            to.accept(
                    ChangeRow.of(
                            part,
                            oldValues == null ? "INSERT" : "DELETE",
                            table,
                            oldValues,
                            newValues));
        }
    }

    /// Reads a chunk of a large value, even if the chunk has been deleted since.
    private ByteBuffer chunk(ReadView view, byte[] key, ChangeFormat table) {
        var version = view.history().firstWrittenAfter(Key.wrap(key), 0);
        if (version == null) {
            throw DeadRanges.purged(table.name.table());
        }
        bytes += version.value().length;
        return ByteBuffer.wrap(version.value());
    }

    private @Nullable ChangeFormat wanted(int storage) {
        if (storage != lastStorage) {
            var table = forms.table(storage);
            lastForm = table == null || !wanted.has(table, then) ? null : forms.form(table);
            lastStorage = storage;
        }
        return lastForm;
    }

    private void row(ReadView view, ChangeSet part, KeyChange touched) {
        var key = touched.key();
        int storage = ByteBuffer.wrap(key.bytes()).getInt(1);
        var form = whole.contains(storage) ? null : wanted(storage);
        if (form == null) {
            return;
        }
        var history = view.history();
        boolean isNew = touched.previous() == 0;
        var old = isNew ? null : history.ended(key, part.revision());
        var now = touched.isPut() ? history.written(key, part.revision()) : null;
        if (touched.isPut() && now == null) {
            throw DeadRanges.purged(form.name.table());
        }
        add(
                view,
                part,
                touched.isPut() ? isNew ? "INSERT" : "UPDATE" : "DELETE",
                form,
                old,
                now,
                key);
    }

    /// Emits DROP or TRUNCATE if the key is the descriptor of a table that lost its storage.
    private void table(ChangeSet part, Key key) {
        int oid = CatalogKeys.relation(then.databaseOid(), key);
        if (oid == 0 || !told.add(oid)) {
            return;
        }
        var old = before.relation(oid);
        var now = then.relation(oid);
        boolean isSame = old == null || (now != null && now.storage() == old.storage());
        if (old != null && !isSame && wanted.has(old, before)) {
            var form = TablesByStorage.of(before, changes.layouts).form(old);
            add(part, now == null ? "DROP" : "TRUNCATE", form);
        }
    }

    /// Emits all rows of a new or truncated table whose rows the transaction had sent ahead of its
    /// commit.
    private boolean all(ReadView view, ChangeSet part, byte[] range, long bytesMax) {
        int storage = ByteBuffer.wrap(range).getInt(1);
        var form = wanted(storage);
        var table = forms.table(storage);
        if (form == null || table == null) {
            return true;
        }
        // Among intents, the load's marker precedes the table's descriptor.
        table(part, Key.wrap(DatabaseKeys.descriptor(then.databaseOid(), table.oid())));
        whole.add(storage);
        if (DeadRanges.isPurged(view, range, part.revision())) {
            throw DeadRanges.purged(form.name.table());
        }
        var from = next == null ? Key.wrap(range) : next;
        next = null;
        view.scan(
                new KeyRange(from, Key.wrap(TableLayout.prefix(storage + 1))),
                part.revision(),
                false,
                (key, version) -> {
                    if (bytes > bytesMax) {
                        next = key;
                        return false;
                    }
                    add(view, part, "INSERT", form, null, version, key);
                    return true;
                });
        return next == null;
    }
}
