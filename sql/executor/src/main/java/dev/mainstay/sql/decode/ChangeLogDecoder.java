package dev.mainstay.sql.decode;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.change.HistoryReader;
import dev.mainstay.sql.decode.plugin.DecodedCatalog;
import dev.mainstay.sql.decode.plugin.DecodedCatalogs;
import dev.mainstay.sql.decode.plugin.DecodedTable;
import dev.mainstay.sql.decode.plugin.OutputPlugin;
import dev.mainstay.sql.decode.plugin.RowChange;
import dev.mainstay.sql.decode.plugin.TransactionDecoder;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.ChangeLogReader;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes one committed transaction from its `ChangeLog`. Each change is sent under the catalog of
/// its moment: what other transactions had committed, and the transaction's own definitions so far.
/// Not thread-safe.
final class ChangeLogDecoder implements TransactionDecoder {
    private final DecodedCatalogs catalogs;
    private final OutputPlugin plugin;
    private final ChangeSet commit;
    private final long heapLimit;

    /// The definitions that the transaction has left, by their stored keys; null for a dropped one.
    private final Map<Key, byte @Nullable []> committed = new HashMap<>();

    /// The definitions of the log so far, and those among them that `catalog` lacks.
    private final Map<Key, byte @Nullable []> own = new HashMap<>();

    private final Map<Key, byte @Nullable []> pending = new HashMap<>();

    private boolean hasDdl;
    private boolean hasBegun;

    /// Null if the transaction has changed no rows of the slot's database, or has an unwanted
    /// origin.
    private @Nullable ChangeLogReader log;

    private long epoch;

    /// The catalog of `epoch`; null until a change needs it.
    private @Nullable DecodedCatalog catalog;

    /// The chunks that were logged for the next row; null if there are none.
    private @Nullable SpillMap chunks;

    private record LoggedChange(
            DecodedTable table,
            Kind kind,
            @Nullable Object[] before,
            @Nullable Object[] after,
            boolean needsOldIdentity,
            List<Integer> unchanged)
            implements RowChange {
        @Override
        public boolean isUnchangedLargeValue(Column column) {
            return unchanged.contains(column.number());
        }
    }

    /// @param commit the first part of the transaction
    ChangeLogDecoder(
            DecodedCatalogs catalogs, OutputPlugin plugin, ChangeSet commit, long heapLimit) {
        this.catalogs = catalogs;
        this.plugin = plugin;
        this.commit = commit;
        this.heapLimit = heapLimit;
    }

    @Override
    public boolean take(ReadView view, ChangeSet part, KeyChange touched, long bytesMax) {
        var key = touched.key();
        if (key.bytes()[0] != Keyspace.CATALOG) {
            return true;
        }
        if (key.equals(CatalogKeys.EPOCH)) {
            hasDdl = true;
        } else if (touched.isPut() && key.equals(ChangeLogKeys.head(catalogs.database))) {
            log = new ChangeLogReader(head(view, key));
        } else if (CatalogKeys.isDefinitionIn(catalogs.database, key)) {
            committed.put(key, touched.isPut() ? HistoryReader.written(view, key, commit) : null);
        }
        return true;
    }

    /// Returns the end of the transaction's log. In a busy database the next revision has replaced
    /// it, and one read finds it where a search of the history takes about six.
    private byte[] head(ReadView view, Key key) {
        var replaced = view.history().ended(key, commit.revision() + 1);
        return replaced != null ? replaced.value() : HistoryReader.written(view, key, commit);
    }

    @Override
    public boolean wantsIntentsFrom(Key key) {
        return hasDdl && (key.length() == 0 || key.bytes()[0] <= Keyspace.CATALOG);
    }

    @Override
    public long takeBytes() {
        return plugin.queue().takeBytes();
    }

    @Override
    public boolean finish(ReadView view, long bytesMax) {
        while (log != null) {
            if (plugin.queue().isFullAfterRow()) {
                return false;
            }
            var record = log.next(view);
            if (record == null) {
                break;
            }
            send(view, record);
        }
        if (committed.keySet().stream().anyMatch(catalogs::isOwnDefinition)) {
            begin();
        }
        if (hasBegun) {
            plugin.commit();
        }
        if (hasDdl) {
            catalogs.advance(commit, committed);
        }
        return true;
    }

    private void begin() {
        if (!hasBegun) {
            hasBegun = true;
            plugin.queue().beginTransaction(commit, log == null ? 0 : log.length());
            plugin.begin();
        }
    }

    private void send(ReadView view, ChangeRecord record) {
        switch (record) {
            case ChangeRecord.Definition(var key, var value) -> {
                own.put(key, value);
                pending.put(key, value);
            }
            case ChangeRecord.Epoch next -> {
                if (next.revision() != epoch) {
                    epoch = next.revision();
                    catalog = null;
                }
            }
            case ChangeRecord.Origin _ -> log = plugin.isLocalOnly() ? null : log;
            case ChangeRecord.Chunk(var key, var value) -> {
                chunks = chunks == null ? new SpillMap(heapLimit, TempFile::ofSession) : chunks;
                chunks.put(key, 0, value);
            }
            case ChangeRecord.Row row -> {
                begin();
                var table = catalog(view).table(row.table());
                if (plugin.wants(table)) {
                    plugin.change(change(view, table, row));
                }
                close();
            }
            case ChangeRecord.Truncate truncate -> {
                begin();
                plugin.truncate(
                        truncate.tables().stream().map(catalog(view)::table).toList(),
                        truncate.isCascade(),
                        truncate.restartsIdentity());
            }
            case ChangeRecord.Message message -> {
                if (message.isTransactional()) {
                    begin();
                } else {
                    plugin.queue().beginLoneMessage(commit);
                }
                plugin.message(message);
            }
        }
    }

    private DecodedCatalog catalog(ReadView view) {
        var known = catalog;
        if (known == null) {
            known = catalogs.at(view, commit, epoch);
            pending.putAll(own);
        }
        if (!pending.isEmpty()) {
            known = known.with(pending);
            pending.clear();
            plugin.forgetTables();
        }
        catalog = known;
        return known;
    }

    private RowChange change(ReadView view, DecodedTable table, ChangeRecord.Row row) {
        boolean hasOld = row.old().length > 0;
        boolean isDelete = row.now().length == 0;
        @Nullable Object[] after = decode(view, table, isDelete ? row.old() : row.now());
        return new LoggedChange(
                table,
                row.isInsert()
                        ? RowChange.Kind.INSERT
                        : isDelete ? RowChange.Kind.DELETE : RowChange.Kind.UPDATE,
                hasOld && !isDelete ? decode(view, table, row.old()) : after,
                after,
                hasOld,
                row.unchanged());
    }

    private @Nullable Object[] decode(ReadView view, DecodedTable table, byte[] encoded) {
        @Nullable Object[] row = new @Nullable Object[table.layout.codec().columns()];
        table.layout.codec().decodeAll(encoded, encoded, 0, row, key -> chunk(view, table, key));
        return row;
    }

    private ByteBuffer chunk(ReadView view, DecodedTable table, byte[] key) {
        var logged = chunks == null ? null : chunks.find(key, SpillMap.NEWEST);
        if (logged != null && logged.value() != null) {
            return ByteBuffer.wrap(logged.value());
        }
        var stored = view.history().firstWrittenAfter(Key.wrap(key), 0);
        if (stored == null) {
            throw DeadRanges.purged(table.relation.name());
        }
        return ByteBuffer.wrap(stored.value());
    }

    @Override
    public void close() {
        if (chunks != null) {
            chunks.close();
            chunks = null;
        }
    }
}
