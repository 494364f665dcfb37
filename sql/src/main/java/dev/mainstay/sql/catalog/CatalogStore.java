package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.StoredRow;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Caches a node's committed catalog. All sessions share the newest snapshot, which is reloaded
/// only when a transaction sees another epoch. Thread-safe.
public final class CatalogStore {

    /// The revision of a stored key.
    private record Stored(Key key, long revision) {}

    /// A snapshot with the revisions it was read from. The next load decodes only other revisions.
    private record Loaded(
            long epoch,
            PersistentMap<Key, Stored> stored,
            CatalogSnapshot snapshot,
            Map<String, String> system) {}

    /// Any session that sees a newer epoch replaces it. Races are harmless, since snapshots of one
    /// epoch are equal.
    private volatile Loaded newest =
            new Loaded(0, new PersistentMap<>(), CatalogSnapshot.INITIAL, Map.of());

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
    ///
    /// @param last the caller's previous result, or null
    CatalogSnapshot committed(Transaction transaction, @Nullable CatalogSnapshot last) {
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
        if (last != null && last.epoch() == epoch) {
            return last;
        }
        var base = known.epoch > epoch && other.epoch < epoch && other.epoch != 0 ? other : known;
        var loaded = load(transaction, row, base);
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

    private Loaded load(Transaction transaction, @Nullable StoredRow epoch, Loaded base) {
        var keys = listedSince(transaction, epoch, base.epoch);
        if (keys == null) {
            keys = compareAll(transaction, base);
        }
        var stored = base.stored;
        var objects = new HashMap<Key, @Nullable CatalogObject>();
        for (var key : keys) {
            var row = transaction.getCommitted(key.bytes());
            stored = stored.with(key, row == null ? null : new Stored(key, row.revision()));
            objects.put(key, decode(key, row));
        }
        long number = epoch == null ? 0 : epoch.revision();
        var snapshot = base.snapshot.with(keys, objects::get, number);
        return new Loaded(number, stored, snapshot, own(snapshot.system()));
    }

    /// Returns the object of a key that has this row, or null if there is none.
    static @Nullable CatalogObject decode(Key key, @Nullable StoredRow row) {
        return row == null
                ? BuiltInObjects.all().get(key)
                : CatalogCodec.decode(key.bytes(), row.value(), row.offset());
    }

    /// Returns the keys that were written after the epoch `since`, as the versions of the epoch key
    /// list them; null if a list is missing.
    private static @Nullable Set<Key> listedSince(
            Transaction transaction, @Nullable StoredRow newest, long since) {
        var keys = new HashSet<Key>();
        var epoch = since == 0 ? null : newest;
        while (epoch != null && epoch.revision() > since && CatalogChange.addKeys(epoch, keys)) {
            epoch = transaction.snapshots().overwritten(CatalogKeys.EPOCH, epoch.revision());
        }
        return epoch != null && epoch.revision() == since ? keys : null;
    }

    /// Finds the changed keys by reading the whole catalog.
    private static Set<Key> compareAll(Transaction transaction, Loaded base) {
        var changed = new HashSet<Key>();
        base.stored.values().forEach(known -> changed.add(known.key));
        try (var rows =
                transaction.scanCommitted(
                        CatalogKeys.OBJECTS.bytes(), CatalogKeys.OBJECTS_END.bytes())) {
            while (rows.next()) {
                var key = Key.copyOf(rows.key());
                var known = base.stored.get(key);
                if (known != null && known.revision == rows.revision()) {
                    changed.remove(key);
                } else {
                    changed.add(key);
                }
            }
        }
        return changed;
    }

    /// Returns whether an extension is installed in the newest loaded catalog.
    public boolean hasExtension(int oid) {
        return newest.snapshot.extension(oid) != null;
    }
}
