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
    private record Loaded(
            long epoch,
            Map<Key, Stored> stored,
            CatalogSnapshot snapshot,
            Map<String, String> system) {}

    /// Volatile: replaced by whoever sees a newer one; none is better than another for its epoch.
    private volatile Loaded newest =
            new Loaded(0, Map.of(), CatalogSnapshot.of(BuiltInObjects.all(), 0), Map.of());

    /// The last one that was not the newest, for queries that are paused or delayed. Volatile too.
    private volatile Loaded older = newest;

    private final String member;

    /// Of a node that nothing is set for alone.
    public CatalogStore() {
        this("");
    }

    public CatalogStore(String member) {
        this.member = member;
    }

    /// What was committed before the transaction's view.
    CatalogSnapshot committed(Transaction transaction) {
        var row = transaction.getCommitted(CatalogKeys.EPOCH.bytes());
        long epoch = row == null ? 0 : row.revision();
        var known = newest;
        if (known.epoch == epoch) {
            return known.snapshot;
        }
        var other = older;
        if (other.epoch == epoch) {
            return other.snapshot;
        }
        var loaded = load(transaction, epoch, known.stored);
        if (epoch > newest.epoch) {
            newest = loaded;
        } else {
            older = loaded;
        }
        return loaded.snapshot;
    }

    /// What ALTER SYSTEM and `ha.alter_node()` have set for this node, as far as its sessions have
    /// seen.
    public Map<String, String> system() {
        return newest.system;
    }

    private Map<String, String> own(Map<String, String> system) {
        var own = new HashMap<>(system);
        var suffix = RoleSettings.ON_MEMBER + member;
        system.forEach((name, value) -> {
            if (name.endsWith(suffix)) {
                own.put(name.substring(0, name.length() - suffix.length()), value);
            }
        });
        return own;
    }

    private Loaded load(Transaction transaction, long epoch, Map<Key, Stored> known) {
        var stored = new HashMap<Key, Stored>();
        var objects = new HashMap<>(BuiltInObjects.all());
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
        var snapshot = CatalogSnapshot.of(objects, epoch);
        return new Loaded(epoch, stored, snapshot, own(snapshot.system()));
    }

    /// Whether an extension is installed, as far as this node has read.
    public boolean hasExtension(int oid) {
        return newest.snapshot.extension(oid) != null;
    }
}
