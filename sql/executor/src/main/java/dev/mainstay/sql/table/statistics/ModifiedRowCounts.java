package dev.mainstay.sql.table.statistics;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.History;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/// Counts the committed changes of each table since its last ANALYZE, for `n_mod_since_analyze` and
/// automatic ANALYZE. Thread-safe.
///
/// The counts come from the store's history, and not from the sessions. So they cost writers
/// nothing, cover the writes of all nodes, and are the same on the node that leads next.
public final class ModifiedRowCounts {

    /// How far back into the log a node looks after its start.
    private static final long LOOK_BACK_BYTES = 1L << 30;

    /// The most keys that one call reads, unless a single transaction has more.
    private static final int STEP_KEYS = 500_000;

    private static final int STORAGES_MAX = 200_000;

    /// The changes under one storage number, after the revision of its last statistics.
    private static final class Count {
        long rows;
        long analyzedRevision;
    }

    private final ReplicatedStore store;

    /// By storage number. Guarded by `this`, like `lsn`.
    private final Map<Integer, Count> counts = new LinkedHashMap<>(16, 0.75f, true);

    /// The history is counted up to here; -1 before the first call.
    private long lsn = -1;

    public ModifiedRowCounts(ReplicatedStore store) {
        this.store = store;
    }

    public synchronized long of(int storage) {
        var count = counts.get(storage);
        return count == null ? 0 : count.rows;
    }

    /// Counts the next changes. Returns false if there are more.
    public synchronized boolean catchUp() {
        if (lsn == store.lsn()) {
            return true;
        }
        try (var view = store.open()) {
            var history = view.history();
            long end = view.position().lsn();
            lsn = Math.max(lsn < 0 ? end - LOOK_BACK_BYTES : lsn, history.begin());
            try (var changes = history.after(lsn)) {
                int keys = 0;
                for (var part = changes.nextPart(); part != null; part = changes.nextPart()) {
                    if (keys >= STEP_KEYS && part.lsn() != lsn) {
                        return false;
                    }
                    for (var change : part.touched()) {
                        count(change, part.revision(), history);
                    }
                    keys += part.touched().size();
                    lsn = part.lsn();
                }
            }
            lsn = Math.max(lsn, end);
            return true;
        }
    }

    private void count(ChangeRows.KeyChange change, long revision, History history) {
        var key = change.key().bytes();
        if (key.length > Integer.BYTES && key[0] == Keyspace.TABLE) {
            var count = at(ByteBuffer.wrap(key).getInt(1));
            // An ANALYZE has seen the rows of its own transaction.
            count.rows += revision > count.analyzedRevision ? 1 : 0;
        } else if (key[0] == Keyspace.CATALOG
                && DatabaseKeys.kind(key) == CatalogPrefix.STATISTICS
                && change.isPut()) {
            var stored = history.written(change.key(), revision);
            if (stored != null
                    && CatalogCodec.decode(key, stored.value(), 0)
                            instanceof TableStatistics statistics) {
                var count = at(statistics.storage());
                count.rows = 0;
                count.analyzedRevision = revision;
            }
        }
    }

    private Count at(int storage) {
        if (counts.size() > STORAGES_MAX) {
            // The number that was unused for longest is most likely that of a dropped table.
            counts.remove(counts.keySet().iterator().next());
        }
        return counts.computeIfAbsent(storage, _ -> new Count());
    }
}
