package dev.mainstay.sql.memory;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A cache with a limit in bytes. It has two generations: when the young one is full it becomes the
/// old one, and the previous old one is dropped. Thread-safe.
public final class BoundedCache<K, V> {

    private static final int ENTRY_BYTES = 96;
    private static final int MEASURED_OBJECTS_MAX = 100_000;
    private static final int OFFER_HASH_BITS = 18;

    /// How many declined keys are remembered. At most one in 16 new keys is mistaken for one.
    private static final int DECLINED_MAX = 1 << (OFFER_HASH_BITS - 4);

    /// Usually only its bytes limit a generation.
    private static final int GENERATION_ENTRIES = Thresholds.of(Integer.MAX_VALUE, 4);

    private record Entry<V>(V value, long bytes) {}

    private final long generationBytes;

    /// Both volatile: replaced together under `this`.
    private volatile Map<K, Entry<V>> young = new ConcurrentHashMap<>();

    private volatile Map<K, Entry<V>> old = Map.of();

    /// Guarded by `this`.
    private long youngBytes;

    /// The hashes of the keys that [#offer] has declined, and their number. Guarded by `this`.
    private final BitSet declined = new BitSet();

    private int declinedCount;

    public BoundedCache(long bytesMax) {
        this.generationBytes = bytesMax / 2;
    }

    public @Nullable V get(K key) {
        var found = young.get(key);
        if (found == null) {
            found = old.get(key);
            if (found != null) {
                put(key, found.value, found.bytes - ENTRY_BYTES);
            }
        }
        return found == null ? null : found.value;
    }

    /// Caches a value, and measures its size and its key's.
    public void put(K key, V value) {
        var size = DeepSize.of(new Object[] {key, value}, _ -> false, MEASURED_OBJECTS_MAX);
        put(key, value, size.isWhole() ? size.bytes() : generationBytes);
    }

    /// Caches a value, unless it would take more than a quarter of a generation.
    ///
    /// @param bytes an upper bound of the size of key and value
    public synchronized void put(K key, V value, long bytes) {
        if (bytes > generationBytes / 4) {
            young.remove(key);
            return;
        }
        var entry = new Entry<>(value, bytes + ENTRY_BYTES);
        if (youngBytes + entry.bytes > generationBytes || young.size() >= GENERATION_ENTRIES) {
            old = young;
            young = new ConcurrentHashMap<>();
            youngBytes = 0;
        }
        var replaced = young.put(key, entry);
        youngBytes += entry.bytes - (replaced == null ? 0 : replaced.bytes);
    }

    /// Like [#put(Object, Object, long)], but a cache that has filled a generation takes a key only
    /// at its second offer. Values that are never used again would displace the others, and the
    /// garbage collector would have to copy them.
    public synchronized void offer(K key, V value, long bytes) {
        int hash = (key.hashCode() * 0x9E3779B1) >>> (Integer.SIZE - OFFER_HASH_BITS);
        if (old.isEmpty() || declined.get(hash)) {
            put(key, value, bytes);
            return;
        }
        if (++declinedCount > DECLINED_MAX) {
            declined.clear();
            declinedCount = 1;
        }
        declined.set(hash);
    }

    public synchronized void clear() {
        old = Map.of();
        young = new ConcurrentHashMap<>();
        youngBytes = 0;
    }
}
