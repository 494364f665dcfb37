package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Knows where the keys of busy tables and indexes end in [ColumnFamily#CURRENT]. A key from a
/// sequence or a clock lies beyond that end, so its insert needs no lookup in RocksDB. Any thread
/// may call [#isAbsent]; the other methods are the writer's.
///
/// No key with the prefix of a bound is greater than that bound, in any state since it was found.
/// The writer raises the bound **before** a greater key becomes visible, and deletions never lower
/// it. Forgetting a bound is always safe.
final class LastKeys {

    /// A search costs several lookups, so it follows only so many puts that met no bound. The
    /// number is prime, so that tables which are written by turns all get their turn.
    static final int PUTS_PER_SEARCH = 509;

    private static final int SKIPS_MAX = 64;
    private static final int KEY_BYTES_MAX = 256;

    /// @param since the first state that the bound holds for; see [PointCache#batches]
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bound(byte[] key, long since) {}

    private final AtomicReferenceArray<@Nullable Bound> bounds =
            new AtomicReferenceArray<>(KeyPrefix.SLOTS);
    private int putsWithoutBound;

    /// A key whose table or index is to be searched after the current batch.
    private byte @Nullable [] wanted;

    /// Returns true if the key is known not to exist in a state with at least `batches` batches.
    boolean isAbsent(byte[] key, long batches) {
        var bound = boundOf(key);
        return bound != null
                && bound.since <= batches
                && Arrays.compareUnsigned(key, bound.key) > 0;
    }

    /// Announces a put of the next batch. The caller must not change the key afterwards.
    void put(byte[] key) {
        var bound = boundOf(key);
        if (bound != null) {
            if (Arrays.compareUnsigned(key, bound.key) > 0) {
                set(key, bound.since);
            }
        } else if (key.length > KeyPrefix.BYTES && ++putsWithoutBound == PUTS_PER_SEARCH) {
            putsWithoutBound = 0;
            wanted = key;
        }
    }

    /// Announces that the next batch may put any key.
    void clear() {
        for (int slot = 0; slot < bounds.length(); slot++) {
            bounds.set(slot, null);
        }
    }

    /// Finds a missing bound if one is due. All announced puts must be visible in `newest`.
    void search(RocksReader newest, long batches) {
        var from = wanted;
        wanted = null;
        var to = from == null ? null : KeyPrefix.end(from);
        if (from == null || to == null) {
            return;
        }
        try (var rows = RocksCursor.borrowing(newest, from, to, true, SKIPS_MAX)) {
            if (rows.next()) {
                set(rows.key(), batches);
            }
        }
    }

    private void set(byte[] key, long since) {
        bounds.set(KeyPrefix.slot(key), key.length > KEY_BYTES_MAX ? null : new Bound(key, since));
    }

    private @Nullable Bound boundOf(byte[] key) {
        var bound = key.length > KeyPrefix.BYTES ? bounds.get(KeyPrefix.slot(key)) : null;
        return bound != null
                        && Arrays.equals(key, 0, KeyPrefix.BYTES, bound.key, 0, KeyPrefix.BYTES)
                ? bound
                : null;
    }
}
