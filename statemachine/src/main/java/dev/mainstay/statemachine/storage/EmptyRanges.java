package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.RowCache.isBefore;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Remembers *gaps* of [ColumnFamily#CURRENT]: key ranges that hold tombstones and no row. A scan
/// jumps over a gap, where RocksDB would step over each tombstone until a compaction drops it.
/// Thread-safe.
///
/// A gap is empty in every state from its sequence number `since` on:
///
/// - A reader first *claims* a range, then scans the newest state, and turns the part of the claim
///   that it found empty into a gap.
/// - The writer cuts each new key out of the gaps and claims before the key becomes visible. It
///   holds [#writeLock] until then, so a write either precedes a claim's scan or cuts the claim.
///
/// Forgetting a gap is always safe.
final class EmptyRanges {
    /// The `since` of a claim, which no snapshot reaches.
    private static final long UNPROVEN = Long.MAX_VALUE;

    private static final int GAPS_MAX = 256;

    /// The newest gaps stay apart from their neighbours. A merged gap has the newer `since`, and
    /// would be useless for the statements that are running.
    private static final int UNMERGED = 32;

    private static final int SPLITS_MAX = 4;

    /// The `splits` of a gap that begins after a new key.
    private static final int FOLLOWS_PUT = -1;

    final ReentrantLock writeLock = new ReentrantLock();

    /// Sorted, disjoint and never changed. Volatile: replaced under [#writeLock].
    private volatile List<Gap> gaps = List.of();

    /// Guarded by [#writeLock].
    private long claims;

    /// The keys `from <= key < to`.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] from, byte[] to) {
        boolean isEmpty() {
            return !isBefore(from, to);
        }
    }

    /// @param number counts the claims
    record Claim(Range range, long number) {}

    /// @param claim the number of the claim that found the gap
    /// @param splits how often a new key has split the gap, or [#FOLLOWS_PUT]
    private record Gap(Range range, long since, long claim, int splits) {
        void addTo(List<Gap> list, byte[] from, byte[] to, int newSplits) {
            if (isBefore(from, to)) {
                list.add(new Gap(new Range(from, to), since, claim, newSplits));
            }
        }
    }

    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /// Returns the position of the first gap that ends after the key.
    private static int search(List<Gap> list, byte[] key) {
        int low = 0;
        for (int high = list.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isBefore(key, list.get(middle).range.to)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// Returns the first part of a range, in scan order, that may have rows in the snapshot with
    /// this sequence number. The result is empty if no such part is left.
    Range firstPart(Range range, boolean descending, long sequence) {
        var list = gaps;
        var from = range.from;
        var to = range.to;
        int step = descending ? -1 : 1;
        int at = descending ? Math.min(search(list, to), list.size() - 1) : search(list, from);
        for (; at >= 0 && at < list.size() && isBefore(from, to); at += step) {
            var gap = list.get(at).range;
            if (descending ? !isBefore(from, gap.to) : !isBefore(gap.from, to)) {
                break;
            }
            if (list.get(at).since > sequence || !isBefore(gap.from, to)) {
                continue;
            }
            if (descending ? isBefore(gap.to, to) : isBefore(from, gap.from)) {
                return descending ? new Range(gap.to, to) : new Range(from, gap.from);
            }
            from = descending ? from : gap.to;
            to = descending ? gap.from : to;
        }
        return new Range(from, to);
    }

    /// Claims the first part of a range that no gap or claim covers, or returns null if there is
    /// none. The caller must [#resolve] the claim.
    @Nullable Claim claim(Range range, boolean descending) {
        writeLock.lock();
        try {
            var part = firstPart(range, descending, UNPROVEN);
            if (part.isEmpty()) {
                return null;
            }
            var list = new ArrayList<>(gaps);
            list.add(search(list, part.from), new Gap(part, UNPROVEN, ++claims, 0));
            gaps = list;
            return new Claim(part, claims);
        } finally {
            writeLock.unlock();
        }
    }

    /// Ends a claim.
    ///
    /// @param empty the part that had no row in a state between the claim and `since`, if any
    void resolve(Claim claim, @Nullable Range empty, long since) {
        writeLock.lock();
        try {
            var list = new ArrayList<Gap>(gaps.size());
            for (var gap : gaps) {
                if (gap.claim != claim.number) {
                    addMerging(list, gap);
                } else if (empty != null) {
                    var from = isBefore(gap.range.from, empty.from) ? empty.from : gap.range.from;
                    var to = isBefore(gap.range.to, empty.to) ? gap.range.to : empty.to;
                    new Gap(gap.range, since, gap.claim, 0).addTo(list, from, to, 0);
                }
            }
            while (list.size() > GAPS_MAX) {
                long oldest = list.stream().mapToLong(Gap::claim).min().orElseThrow();
                list.removeIf(gap -> gap.claim == oldest);
            }
            gaps = list;
        } finally {
            writeLock.unlock();
        }
    }

    private void addMerging(List<Gap> list, Gap gap) {
        var last = list.isEmpty() ? null : list.getLast();
        if (last == null
                || !isOld(last)
                || !isOld(gap)
                || isBefore(last.range.to, gap.range.from)) {
            list.add(gap);
            return;
        }
        var both = new Range(last.range.from, gap.range.to);
        list.set(
                list.size() - 1,
                new Gap(both, Math.max(last.since, gap.since), Math.max(last.claim, gap.claim), 0));
    }

    private boolean isOld(Gap gap) {
        return gap.since != UNPROVEN && gap.claim <= claims - UNMERGED;
    }

    /// Cuts the keys from `first` to `last` out of the gaps. The caller holds [#writeLock].
    ///
    /// Both sides of a cut may hold tombstones, so both stay. But a range that is filled again must
    /// not fall into a gap for each row, so repeated cuts keep only one side.
    void cut(byte[] first, byte[] last) {
        var old = gaps;
        int at = search(old, first);
        if (at == old.size() || isBefore(last, old.get(at).range.from)) {
            return;
        }
        var list = new ArrayList<Gap>(old.size() + 1);
        list.addAll(old.subList(0, at));
        for (; at < old.size() && !isBefore(last, old.get(at).range.from); at++) {
            var gap = old.get(at);
            if (gap.splits != FOLLOWS_PUT) {
                gap.addTo(list, gap.range.from, first, gap.splits + 1);
            }
            if (gap.splits < SPLITS_MAX) {
                gap.addTo(list, successor(last), gap.range.to, FOLLOWS_PUT);
            }
        }
        list.addAll(old.subList(at, old.size()));
        gaps = list;
    }
}
