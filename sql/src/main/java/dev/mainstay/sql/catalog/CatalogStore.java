package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The committed catalog of one node: the newest snapshot, shared by all its sessions, and made
/// anew only when a transaction sees another epoch. Any thread.
public final class CatalogStore {

    /// Empty where the row says that a built-in object was dropped.
    private record Stored(long revision, Optional<CatalogObject> object) {}

    /// What was read for a snapshot: the next one decodes only what has another revision.
    private record Loaded(long epoch, Map<Key, Stored> stored, Snapshot snapshot) {}

    /// Volatile: replaced by whoever sees a newer one; none is better than another for its epoch.
    private volatile Loaded newest = new Loaded(0, Map.of(), Snapshot.of(BuiltIn.all(), 0));

    /// What was committed before the transaction's view.
    Snapshot committed(Transaction transaction) {
        var row = transaction.getCommitted(CatalogKeys.EPOCH.bytes());
        long epoch = row == null ? 0 : row.revision();
        var known = newest;
        if (known.epoch == epoch) {
            return known.snapshot;
        }
        var loaded = load(transaction, epoch, known.stored);
        if (epoch > newest.epoch) {
            newest = loaded;
        }
        return loaded.snapshot;
    }

    /// What ALTER SYSTEM has set, as far as this node's sessions have seen.
    public Map<String, String> system() {
        return newest.snapshot.system();
    }

    private static Loaded load(Transaction transaction, long epoch, Map<Key, Stored> known) {
        var stored = new HashMap<Key, Stored>();
        var objects = new HashMap<>(BuiltIn.all());
        try (var rows =
                transaction.scanCommitted(
                        CatalogKeys.OBJECTS.bytes(), CatalogKeys.OBJECTS_END.bytes())) {
            while (rows.next()) {
                var key = Key.copyOf(rows.key());
                var row = known.get(key);
                if (row == null || row.revision != rows.revision()) {
                    var object = StoredForm.decode(rows.key(), rows.value(), rows.valueOffset());
                    row = new Stored(rows.revision(), Optional.ofNullable(object));
                }
                stored.put(key, row);
                if (row.object.isPresent()) {
                    objects.put(key, row.object.get());
                } else {
                    objects.remove(key);
                }
            }
        }
        return new Loaded(epoch, stored, Snapshot.of(objects, epoch));
    }

    /// Whether an extension is installed, as far as this node has read.
    public boolean hasExtension(int oid) {
        return newest.snapshot.extension(oid) != null;
    }
}
