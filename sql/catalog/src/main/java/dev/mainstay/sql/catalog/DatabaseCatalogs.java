package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/// The [CatalogCache]s of a node. A database's catalog is loaded when a session needs it, and stays
/// while one has it. Beyond that, the recently used catalogs stay within a limit in bytes.
/// Thread-safe.
final class DatabaseCatalogs {

    static final long BYTES_KEPT = Thresholds.of(Runtime.getRuntime().maxMemory() / 8, 0);

    /// What an object takes on average, with its entries in the catalog's indexes.
    private static final int OBJECT_BYTES = 1_500;

    private record Kept(CatalogCache cache, long bytes) {}

    private final long bytesMax;

    /// Every login and every background job reads the first database, which therefore always stays.
    private final CatalogCache first = new CatalogCache(BuiltInObjects.FIRST_DATABASE);

    /// Guarded by `this`, like the next two fields.
    private final Map<Integer, WeakReference<CatalogCache>> loaded = new HashMap<>();

    private final Map<Integer, Kept> recent = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    DatabaseCatalogs(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the cache of a database, which stays the same while the caller holds it.
    CatalogCache of(int database) {
        if (database == first.database) {
            return first;
        }
        synchronized (this) {
            var known = loaded.get(database);
            var cache = known == null ? null : known.get();
            if (cache == null) {
                cache = new CatalogCache(database);
                loaded.put(database, new WeakReference<>(cache));
            }
            return cache;
        }
    }

    /// Keeps a catalog that has been read, and lets go of the least recently used ones.
    void noteUse(CatalogCache cache) {
        if (cache.equals(first)) {
            return;
        }
        var kept =
                new Kept(
                        cache,
                        (long) OBJECT_BYTES * cache.newest().contents.objects.values().size());
        synchronized (this) {
            var replaced = recent.put(cache.database, kept);
            bytes += kept.bytes - (replaced == null ? 0 : replaced.bytes);
            // The last one stays at any size, or a client that connects for each statement would
            // load it each time.
            for (var oldest = recent.values().iterator(); bytes > bytesMax && recent.size() > 1; ) {
                bytes -= oldest.next().bytes;
                oldest.remove();
            }
        }
    }

    /// Frees the catalogs of dropped databases.
    synchronized void retain(IntPredicate exists) {
        loaded.keySet().removeIf(oid -> !exists.test(oid));
        recent.keySet().removeIf(oid -> !exists.test(oid));
        bytes = recent.values().stream().mapToLong(Kept::bytes).sum();
    }
}
