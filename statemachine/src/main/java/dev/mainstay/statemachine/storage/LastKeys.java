package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Knows where the keys of busy tables and indexes end in [ColumnFamily#CURRENT]. A key from a
/// sequence or a clock lies beyond that end, so its insert needs no lookup in RocksDB. Any thread
/// may call [#isAbsent]; the other methods are the writer's.
///
/// Concurrent transactions commit their keys in another order than they drew them. So a *bound*
/// trails the greatest key, and a Bloom filter has the keys beyond it. That holds in every state
/// since the bound was found: the writer adds a key **before** it becomes visible, and deletions
/// remove nothing. Forgetting a bound is always safe.
final class LastKeys {

    /// A search costs several lookups, so it follows only so many puts that met no bound. The
    /// number is prime, so that tables which are written by turns all get their turn.
    static final int PUTS_PER_SEARCH = 509;

    private static final int SKIPS_MAX = 64;
    private static final int KEY_BYTES_MAX = 256;

    /// A bound moves after so many puts beyond it, to the greatest key at its previous move.
    private static final int PUTS_PER_MOVE = Thresholds.of(128, 2);

    private static final int HASH_BITS = 13;

    private static final class Bound {
        final byte[] key;

        /// The first state that the bound holds for; see [PointCache#batches].
        final long since;

        /// A bit for each put under the previous bound, and for each under this one.
        final AtomicLongArray earlier;

        final AtomicLongArray later = newFilter();

        /// The greatest key when this bound was set.
        final byte[] next;

        // Writer only.
        byte[] greatest;
        int puts;

        Bound(byte[] key, long since, AtomicLongArray earlier, byte[] greatest) {
            this.key = key;
            this.since = since;
            this.earlier = earlier;
            this.next = greatest;
            this.greatest = greatest;
        }

        boolean mayHave(byte[] other) {
            if (!RowCache.isBefore(key, other)) {
                return true;
            }
            int bit = PointCache.hash(other, HASH_BITS);
            return ((earlier.get(bit / Long.SIZE) | later.get(bit / Long.SIZE)) & (1L << bit)) != 0;
        }

        void add(byte[] other) {
            int bit = PointCache.hash(other, HASH_BITS);
            later.set(bit / Long.SIZE, later.get(bit / Long.SIZE) | (1L << bit));
            greatest = RowCache.isBefore(greatest, other) ? other : greatest;
            puts++;
        }
    }

    private static AtomicLongArray newFilter() {
        return new AtomicLongArray((1 << HASH_BITS) / Long.SIZE);
    }

    private final AtomicReferenceArray<@Nullable Bound> bounds =
            new AtomicReferenceArray<>(KeyPrefix.SLOTS);
    private int putsWithoutBound;

    /// A key whose table or index is to be searched after the current batch.
    private byte @Nullable [] wanted;

    /// Returns true if the key is known not to exist in a state with at least `batches` batches.
    boolean isAbsent(byte[] key, long batches) {
        var bound = boundOf(key);
        return bound != null && bound.since <= batches && !bound.mayHave(key);
    }

    /// Announces a put of the next batch. The caller must not change the key afterwards.
    void put(byte[] key) {
        var bound = boundOf(key);
        if (bound != null) {
            if (Arrays.compareUnsigned(key, bound.key) > 0) {
                bound.add(key);
                if (bound.puts == PUTS_PER_MOVE || key.length > KEY_BYTES_MAX) {
                    set(new Bound(bound.next, bound.since, bound.later, bound.greatest));
                }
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
                set(new Bound(rows.key(), batches, newFilter(), rows.key()));
            }
        }
    }

    private void set(Bound bound) {
        bounds.set(KeyPrefix.slot(bound.key), bound.greatest.length > KEY_BYTES_MAX ? null : bound);
    }

    private @Nullable Bound boundOf(byte[] key) {
        var bound = key.length > KeyPrefix.BYTES ? bounds.get(KeyPrefix.slot(key)) : null;
        return bound != null
                        && Arrays.equals(key, 0, KeyPrefix.BYTES, bound.key, 0, KeyPrefix.BYTES)
                ? bound
                : null;
    }
}
