package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.ByteReader.Peeked;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Keeps the small values of [ColumnFamily#CURRENT] that were read by key lately. An UPDATE reads
/// its row three times: from its snapshot, under its lock, and when it is applied. Thread-safe.
///
/// Each key has one slot, which it shares with other keys. Batches are numbered, and a slot records
/// the last batch that wrote *any* of its keys, **before** that batch becomes visible. A reader
/// whose state includes that batch therefore sees the newest value of each of the slot's keys. Only
/// such a reader uses or fills the slot.
final class PointCache {

    /// The cache holds 17 MB at most.
    private static final int SLOT_BITS = Thresholds.of(15, 3);

    /// The key is null in an empty slot, and the value is null for a key that does not exist.
    private static final class Slot {
        final long batch;
        final byte @Nullable [] key;
        final byte @Nullable [] value;

        Slot(long batch, byte @Nullable [] key, byte @Nullable [] value) {
            this.batch = batch;
            this.key = key;
            this.value = value;
        }
    }

    private final AtomicReferenceArray<Slot> slots = new AtomicReferenceArray<>(1 << SLOT_BITS);

    /// The number of batches that are visible. Written by the writer.
    private volatile long batches;

    /// The empty slot of the batch that is being written. Writer only.
    private Slot emptied = new Slot(0, null, null);

    /// Reads a key from the store. Returns null if it cannot tell without waiting for the disk.
    interface Source {
        @Nullable Peeked get(byte[] key);
    }

    PointCache() {
        clear();
        emptied = new Slot(1, null, null);
    }

    /// Returns the number of batches that a snapshot includes, at least, if it is opened
    /// afterwards.
    long batches() {
        return batches;
    }

    /// Returns the key's value in `source`, a state that includes the first `seen` batches.
    @Nullable Peeked get(byte[] key, long seen, Source source) {
        int index = index(key);
        var slot = slots.get(index);
        if (slot.batch > seen) {
            return source.get(key);
        }
        if (Arrays.equals(slot.key, key)) {
            return new Peeked(copy(slot.value));
        }
        var found = source.get(key);
        var value = found == null ? null : found.value();
        if (found != null && fits(key, value == null ? 0 : value.length)) {
            // This fails if a writer has come in between.
            slots.compareAndSet(index, slot, new Slot(slot.batch, key.clone(), copy(value)));
        }
        return found;
    }

    /// Announces a write of the next batch. A key that is cached stays so, with its new value.
    ///
    /// @param value null for a deletion
    void write(byte[] key, @Nullable ByteBuffer value) {
        int index = index(key);
        var next = emptied;
        if (value != null
                && fits(key, value.remaining())
                && Arrays.equals(slots.get(index).key, key)) {
            var bytes = new byte[value.remaining()];
            value.get(value.position(), bytes);
            next = new Slot(emptied.batch, key, bytes);
        }
        slots.set(index, next);
    }

    /// Announces that the next batch may write any key.
    void clear() {
        for (int index = 0; index < slots.length(); index++) {
            slots.set(index, emptied);
        }
    }

    /// Records that the announced writes are visible.
    void endBatch() {
        batches = emptied.batch;
        emptied = new Slot(emptied.batch + 1, null, null);
    }

    private static int index(byte[] key) {
        return hash(key, SLOT_BITS);
    }

    static int hash(byte[] key, int bits) {
        // Arrays.hashCode would give many neighbouring integer keys the same hash.
        int hash = 0;
        for (byte part : key) {
            hash = (hash + part) * 0x9E3779B1;
        }
        return hash >>> (Integer.SIZE - bits);
    }

    private static boolean fits(byte[] key, int valueBytes) {
        return valueBytes <= ByteStore.CACHED_ROW_BYTES_MAX - key.length;
    }

    private static byte @Nullable [] copy(byte @Nullable [] value) {
        return value == null ? null : value.clone();
    }
}
