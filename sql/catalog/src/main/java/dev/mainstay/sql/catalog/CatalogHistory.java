package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Loads the catalog of an earlier revision, with the search path of a new session, and caches the
/// last few. Thread-safe.
public final class CatalogHistory {

    private static final int KEPT = 8;

    /// Older catalogs are dropped beyond this size. A reader needs the two around a change at once.
    private static final long BYTES_MAX = Thresholds.of(32 << 20, 0);

    private static final int KEPT_MIN = 2;

    /// A decoded object takes about so many times its stored bytes.
    private static final int DECODED_FACTOR = 4;

    private record Loaded(CatalogSnapshot catalog, long bytes) {}

    /// Guarded by itself.
    private final Deque<Loaded> kept = new ArrayDeque<>();

    private record Merged(int database, long thenEpoch, long todayEpoch, CatalogSnapshot catalog) {}

    /// The last results of [#merged]. Guarded by itself.
    private final Deque<Merged> merged = new ArrayDeque<>();

    /// @param present the current catalog, which is used if it has not changed since `revision`
    public CatalogView at(ReadView view, long revision, CatalogView present) {
        var changed = view.get(CatalogKeys.EPOCH, revision);
        long epoch = changed == null ? 0 : changed.modRevision();
        if (present.epoch() == epoch) {
            return withDefaultSearchPath(present);
        }
        synchronized (kept) {
            for (var known : kept) {
                if (known.catalog.epoch() == epoch
                        && known.catalog.databaseOid() == present.databaseOid()) {
                    return known.catalog;
                }
            }
        }
        var loaded = load(view, revision, epoch, (CatalogSnapshot) present);
        synchronized (kept) {
            kept.addFirst(loaded);
            while (kept.size() > KEPT
                    || (kept.size() > KEPT_MIN
                            && kept.stream().mapToLong(Loaded::bytes).sum() > BYTES_MAX)) {
                kept.removeLast();
            }
        }
        return loaded.catalog;
    }

    /// Returns the [PastCatalog] of two catalogs, and calls `build` only if it is not cached.
    /// Building it reads the history of every object that was dropped in between.
    CatalogSnapshot merged(
            CatalogSnapshot then, CatalogSnapshot today, Supplier<CatalogSnapshot> build) {
        synchronized (merged) {
            for (var known : merged) {
                if (known.database == today.databaseOid()
                        && known.thenEpoch == then.epoch()
                        && known.todayEpoch == today.epoch()) {
                    return known.catalog;
                }
            }
        }
        var built = build.get();
        synchronized (merged) {
            merged.addFirst(new Merged(today.databaseOid(), then.epoch(), today.epoch(), built));
            if (merged.size() > KEPT_MIN) {
                merged.removeLast();
            }
        }
        return built;
    }

    /// Returns the catalog with the search path of a new session.
    public static CatalogView withDefaultSearchPath(CatalogView catalog) {
        return ((CatalogSnapshot) catalog)
                .withSearchPath(CatalogSnapshot.DEFAULT_SEARCH_PATH, BuiltInObjects.PUBLIC);
    }

    /// Returns the catalog with the search path that another catalog has.
    public static CatalogView withSearchPathOf(CatalogView other, CatalogView catalog) {
        return ((CatalogSnapshot) catalog)
                .withSearchPath(other.searchPath(), BuiltInObjects.PUBLIC);
    }

    /// Returns a catalog after some writes, with the same search path.
    ///
    /// @param writes the values by their stored keys; null for a deleted key
    public static CatalogView withWrites(CatalogView catalog, Map<Key, byte @Nullable []> writes) {
        var objects = new HashMap<Key, @Nullable CatalogObject>();
        int database = catalog.databaseOid();
        writes.forEach((stored, value) ->
                objects.put(keyIn(database, stored), decode(database, stored, value)));
        return withSearchPathOf(
                catalog,
                ((CatalogSnapshot) catalog)
                        .with(objects.keySet(), objects::get, SessionCatalog.newEpoch()));
    }

    /// Returns the object that a write leaves under a stored key of a database, or null.
    ///
    /// @param value null for a deleted key
    public static @Nullable CatalogObject decode(
            int database, Key stored, byte @Nullable [] value) {
        return CatalogStore.decode(
                keyIn(database, stored), value == null ? null : new StoredValue(value, 0, 0));
    }

    private static Key keyIn(int database, Key stored) {
        return Objects.requireNonNull(CatalogKeys.inDatabase(database, stored));
    }

    private static Loaded load(ReadView view, long revision, long epoch, CatalogSnapshot present) {
        var objects = new HashMap<Key, CatalogObject>(BuiltInObjects.all());
        long[] stored = {0};
        for (var range : CatalogKeys.ranges(present.databaseOid())) {
            view.scan(
                    range,
                    revision,
                    false,
                    (storedKey, version) -> {
                        var key = CatalogKeys.inDatabase(present.databaseOid(), storedKey);
                        if (key != null) {
                            objects.compute(
                                    key,
                                    (_, _) -> CatalogCodec.decode(key.bytes(), version.value(), 0));
                            stored[0] += key.bytes().length + version.value().length;
                        }
                        return true;
                    });
        }
        var keys = new HashSet<>(objects.keySet());
        present.objects().forEach(object -> keys.add(object.key()));
        keys.removeIf(key -> Objects.equals(objects.get(key), present.object(key)));
        return new Loaded(present.with(keys, objects::get, epoch), DECODED_FACTOR * stored[0]);
    }
}
