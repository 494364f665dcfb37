package dev.mainstay.sql.catalog;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// Lets descriptors share their equal parts, such as names and columns. The tables of a thousand
/// tenants differ in little but their oids. It is a direct-mapped cache, so a collision only loses
/// some sharing. Thread-safe.
final class SharedParts {

    private static final int SLOTS = 1 << 14;

    private static final AtomicReferenceArray<WeakReference<Object>> RECENT =
            new AtomicReferenceArray<>(SLOTS);

    private SharedParts() {}

    /// Returns an earlier value that equals this immutable one, or else the value itself.
    @SuppressWarnings("unchecked") // equal values have the same type
    static <T> T of(T value) {
        int hash = value.hashCode();
        int slot = (hash ^ hash >>> 16) & (SLOTS - 1);
        var recent = RECENT.get(slot);
        var known = recent == null ? null : recent.get();
        if (known != null && known.equals(value)) {
            return (T) known;
        }
        RECENT.set(slot, new WeakReference<>(value));
        return value;
    }
}
