package dev.mainstay.sql.catalog;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The values that callers have computed from one state of the catalog. Each is kept with its
/// [CatalogReads], so a plan that uses the value depends on what the value depends on. Thread-safe.
final class DerivedValues {

    private record Derived(Object value, CatalogReads reads) {}

    /// See [CatalogView#derived()].
    final Map<String, Object> unrecorded = new ConcurrentHashMap<>();

    private final Map<Object, Derived> ofState = new ConcurrentHashMap<>();

    /// Shared with the earlier and the later states of the database.
    private final Map<Object, Derived> retained;

    /// @param earlier those of the state from which this one was made, or null
    DerivedValues(@Nullable DerivedValues earlier) {
        retained = earlier == null ? new ConcurrentHashMap<>() : earlier.retained;
    }

    /// @param isRetained whether other states may use the value too
    Object get(CatalogView catalog, Object key, boolean isRetained, Supplier<?> computation) {
        var known = ofState.get(key);
        if (known != null && known.reads.holdIn(catalog)) {
            return known.value;
        }
        known = isRetained ? retained.get(key) : null;
        if (known == null || !known.reads.holdIn(catalog)) {
            var reads = new CatalogReads(catalog);
            known = new Derived(reads.record(computation), reads);
            if (isRetained && !reads.isForOneState()) {
                retained.put(key, known);
            }
        }
        ofState.put(key, known);
        return known.value;
    }
}
