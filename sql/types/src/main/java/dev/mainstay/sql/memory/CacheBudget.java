package dev.mainstay.sql.memory;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A shared limit in bytes for cached values that have many owners, such as the versions of the
/// catalog. A value is freed with its owner, or evicted earlier when newer values need the space.
/// Thread-safe.
public final class CacheBudget {

    /// The budget for values derived from the catalog.
    public static final CacheBudget OF_CATALOGS =
            new CacheBudget(Thresholds.of(Runtime.getRuntime().maxMemory() / 8, 8 << 20));

    private static final int CHARGE_BYTES = 96;

    /// The owner's reference to a value.
    public static final class Slot<V> {
        /// Volatile: cleared by the thread that evicts the value.
        private volatile @Nullable V value;

        private Slot(V value) {
            this.value = value;
        }

        /// Returns the value, or null if it was evicted.
        public @Nullable V value() {
            return value;
        }
    }

    private record Charge(WeakReference<Slot<?>> slot, long bytes) {}

    private final long bytesMax;

    /// Oldest first. Guarded by `this`, as `bytes`.
    private final Deque<Charge> charges = new ArrayDeque<>();

    private long bytes;

    CacheBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the size of the largest value that is cached.
    public long valueBytesMax() {
        return bytesMax / 2;
    }

    /// Keeps the value, and evicts the oldest ones to make room. The slot is empty if the value is
    /// too large.
    public synchronized <V> Slot<V> keep(V value, long valueBytes) {
        var slot = new Slot<>(value);
        if (valueBytes > valueBytesMax()) {
            slot.value = null;
            return slot;
        }
        var charge = new Charge(new WeakReference<>(slot), valueBytes + CHARGE_BYTES);
        charges.addLast(charge);
        bytes += charge.bytes;
        while (bytes > bytesMax) {
            var oldest = charges.removeFirst();
            bytes -= oldest.bytes;
            var evicted = oldest.slot.get();
            if (evicted != null) {
                evicted.value = null;
            }
        }
        return slot;
    }

    /// Evicts a value that has been replaced, so that its space does not push out others.
    public synchronized void release(Slot<?> slot) {
        slot.value = null;
        for (var each = charges.iterator(); each.hasNext(); ) {
            var charge = each.next();
            if (slot.equals(charge.slot.get())) {
                bytes -= charge.bytes;
                each.remove();
            }
        }
    }
}
