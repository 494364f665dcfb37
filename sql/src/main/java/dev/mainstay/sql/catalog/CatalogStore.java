package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Caches a node's committed catalog. All sessions share the newest snapshot, which is reloaded
/// only when a transaction sees another epoch. Thread-safe.
public final class CatalogStore {

    /// A decoded object; empty for the tombstone of a built-in object.
    private record Stored(long revision, Optional<CatalogObject> object) {}

    /// A snapshot with the rows it was read from. The next load decodes only rows with another
    /// revision.
    private record Loaded(
            long epoch,
            Map<Key, Stored> stored,
            CatalogSnapshot snapshot,
            Map<String, String> system) {}

    /// Any session that sees a newer epoch replaces it. Races are harmless, since snapshots of one
    /// epoch are equal.
    private volatile Loaded newest =
            new Loaded(0, Map.of(), CatalogSnapshot.of(BuiltInObjects.all(), 0), Map.of());

    /// The last loaded snapshot that was not the newest, for reads that are paused or delayed. Any
    /// session replaces it.
    private volatile Loaded older = newest;

    private final String member;

    /// Creates the store of a node without a member name, to which no per-node setting applies.
    public CatalogStore() {
        this("");
    }

    public CatalogStore(String member) {
        this.member = member;
    }

    /// Returns the catalog that was committed as of the transaction's snapshot.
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

    /// Returns what ALTER SYSTEM and `ha.alter_node()` have set for this node, as of the newest
    /// catalog that a session has loaded.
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
                    var object = CatalogCodec.decode(rows.key(), rows.value(), rows.valueOffset());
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

    /// Returns whether an extension is installed in the newest loaded catalog.
    public boolean hasExtension(int oid) {
        return newest.snapshot.extension(oid) != null;
    }
}
