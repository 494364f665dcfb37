package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// What a store knows of the column family `outcome` without reading it: the latest verdicts, and
/// which ids cannot be stored. The apply thread writes, and any thread reads.
public final class OutcomeCache {
    private static final int VERDICTS = Thresholds.of(1_024, 4);

    /// A conflict names a key, which may be long.
    private static final int VERDICT_BYTES_MAX = 64;

    private static final int INCARNATIONS_MAX = 1024;

    /// Transactions commit in about the order of their ids, but a node often takes an id long
    /// before the commit. Counters that differ by less than this fall into different slots.
    private static final int SLOTS = 256;

    /// @param revision the last revision of the verdict's entry
    private record Cached(long high, long low, long revision, byte[] verdict) {}

    /// @param floor the outcome floor from which on the bounds hold
    /// @param bySlot a counter that no stored one exceeds
    private record Bounds(long floor, AtomicLongArray bySlot) {}

    private final AtomicReferenceArray<@Nullable Cached> verdicts =
            new AtomicReferenceArray<>(VERDICTS);
    private final NavigableMap<Long, Bounds> byIncarnation = new ConcurrentSkipListMap<>();

    /// Returns the verdict of an id if it is cached, and not below the floor.
    public byte @Nullable [] verdict(long high, long low, long floor) {
        var known = verdicts.get(Math.floorMod(low, VERDICTS));
        return known != null && known.high == high && known.low == low && known.revision >= floor
                ? known.verdict
                : null;
    }

    /// Caches a verdict whose batch was written.
    public void put(long high, long low, long revision, byte[] verdict) {
        verdicts.setRelease(
                Math.floorMod(low, VERDICTS),
                verdict.length <= VERDICT_BYTES_MAX
                        ? new Cached(high, low, revision, verdict)
                        : null);
    }

    public boolean hasBounds(long incarnation) {
        return byIncarnation.containsKey(incarnation);
    }

    /// @param greatest the incarnation's greatest stored counter from the floor on; negative for
    ///   none
    public void setBounds(long incarnation, long floor, long greatest) {
        assert !hasBounds(incarnation) : "incarnation " + incarnation + " loses its raised bounds";
        var bySlot = new long[SLOTS];
        Arrays.fill(bySlot, greatest);
        byIncarnation.put(incarnation, new Bounds(floor, new AtomicLongArray(bySlot)));
    }

    /// Announces a counter **before** its verdict becomes visible.
    public void raiseBound(long incarnation, long counter) {
        var bounds = byIncarnation.get(incarnation);
        if (bounds != null) {
            bounds.bySlot.accumulateAndGet((int) (counter % SLOTS), counter, Math::max);
        }
    }

    /// Returns true if the counter is known to have no verdict from the floor on.
    public boolean isAbsent(long incarnation, long counter, long floor) {
        var bounds = byIncarnation.get(incarnation);
        return bounds != null
                && bounds.floor <= floor
                && counter > bounds.bySlot.get((int) (counter % SLOTS));
    }

    /// Forgets the oldest incarnations. Within an entry, this could lose a raised bound.
    public void trim() {
        while (byIncarnation.size() > INCARNATIONS_MAX) {
            byIncarnation.pollFirstEntry();
        }
    }
}
