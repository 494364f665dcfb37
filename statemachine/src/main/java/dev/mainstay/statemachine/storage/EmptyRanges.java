package dev.mainstay.statemachine.storage;

import static dev.mainstay.statemachine.storage.RowCache.isBefore;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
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

    /// The heap for all gaps. Each queue in a table needs a gap or two, and this is enough for
    /// 40,000.
    private static final long BYTES_MAX = 8 << 20;

    /// The heap that a gap takes beside its keys.
    private static final int GAP_BYTES = 160;

    /// The newest gaps stay apart from their neighbours. A merged gap has the newer `since`, and
    /// would be useless for the statements that are running.
    private static final int UNMERGED = 32;

    private static final int SPLITS_MAX = 4;

    /// The `splits` of a gap that begins after a new key.
    private static final int FOLLOWS_PUT = -1;

    final ReentrantLock writeLock = new ReentrantLock();

    /// The disjoint gaps by their first keys. Changed under [#writeLock]. A reader may miss a gap
    /// that is being replaced.
    private final ConcurrentSkipListMap<byte[], Gap> gaps =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /// The same gaps by their claims. Guarded by [#writeLock], as are the next fields.
    private final TreeMap<Long, List<Gap>> byClaim = new TreeMap<>();

    private long claims;
    private long bytes;

    /// The keys `from <= key < to`.
    @SuppressWarnings("ArrayRecordComponent") // compared only by identity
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
        long bytes() {
            return (long) GAP_BYTES + range.from.length + range.to.length;
        }
    }

    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /// Returns the first gap that ends after the key.
    private @Nullable Gap endingAfter(byte[] key) {
        var entry = gaps.floorEntry(key);
        if (entry == null || !isBefore(key, entry.getValue().range.to)) {
            entry = gaps.higherEntry(key);
        }
        return entry == null ? null : entry.getValue();
    }

    /// Returns the last gap that begins before the key.
    private @Nullable Gap beginningBefore(byte[] key) {
        var entry = gaps.lowerEntry(key);
        return entry == null ? null : entry.getValue();
    }

    /// Returns the gaps from the start of a scan on. A queue has dozens in a row, and a step to the
    /// next gap costs less than a search.
    private Iterable<Gap> inScanOrder(Range range, boolean descending) {
        if (descending) {
            return gaps.headMap(range.to).descendingMap().values();
        }
        var first = endingAfter(range.from);
        return first == null || !isBefore(first.range.from, range.to)
                ? List.of()
                : gaps.tailMap(first.range.from).values();
    }

    /// Returns the first part of a range, in scan order, that may have rows in the snapshot with
    /// this sequence number. The result is empty if no such part is left.
    Range firstPart(Range range, boolean descending, long sequence) {
        var from = range.from;
        var to = range.to;
        for (var next : inScanOrder(range, descending)) {
            var gap = next.range;
            boolean isBelow = !isBefore(from, gap.to);
            boolean isAbove = !isBefore(gap.from, to);
            if (!isBefore(from, to) || (descending ? isBelow : isAbove)) {
                break;
            }
            // Beside a writer, the pieces of a gap may follow the whole gap.
            if (next.since > sequence || isBelow || isAbove) {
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
            add(new Gap(part, UNPROVEN, ++claims, 0));
            merge(claims - UNMERGED);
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
            for (var gap : gapsOf(claim.number)) {
                remove(gap);
                if (empty != null) {
                    var from = isBefore(gap.range.from, empty.from) ? empty.from : gap.range.from;
                    var to = isBefore(gap.range.to, empty.to) ? gap.range.to : empty.to;
                    add(new Gap(new Range(from, to), since, gap.claim, 0));
                }
            }
            merge(claim.number);
            while (bytes > BYTES_MAX) {
                gapsOf(byClaim.firstKey()).forEach(this::remove);
            }
        } finally {
            writeLock.unlock();
        }
    }

    private List<Gap> gapsOf(long claim) {
        return List.copyOf(byClaim.getOrDefault(claim, List.of()));
    }

    private void add(Gap gap) {
        if (!gap.range.isEmpty()) {
            gaps.put(gap.range.from, gap);
            byClaim.computeIfAbsent(gap.claim, _ -> new ArrayList<>(1)).add(gap);
            bytes += gap.bytes();
        }
    }

    private void remove(Gap gap) {
        gaps.remove(gap.range.from);
        var siblings = Objects.requireNonNull(byClaim.get(gap.claim));
        siblings.remove(gap);
        if (siblings.isEmpty()) {
            byClaim.remove(gap.claim);
        }
        bytes -= gap.bytes();
    }

    /// Merges the gaps of a claim with the neighbours that they touch, if both are old.
    private void merge(long claim) {
        for (var gap : gapsOf(claim)) {
            mergeAt(gap.range.from);
            mergeAt(gap.range.to);
        }
    }

    private void mergeAt(byte[] key) {
        var left = beginningBefore(key);
        var right = gaps.get(key);
        if (left != null
                && right != null
                && isOld(left)
                && isOld(right)
                && Arrays.equals(left.range.to, key)) {
            remove(left);
            remove(right);
            var both = new Range(left.range.from, right.range.to);
            add(
                    new Gap(
                            both,
                            Math.max(left.since, right.since),
                            Math.max(left.claim, right.claim),
                            0));
        }
    }

    private boolean isOld(Gap gap) {
        return gap.since != UNPROVEN && gap.claim <= claims - UNMERGED;
    }

    /// Cuts the keys from `first` to `last` out of the gaps. The caller holds [#writeLock].
    ///
    /// Both sides of a cut may hold tombstones, so both stay. But a range that is filled again must
    /// not fall into a gap for each row, so repeated cuts keep only one side.
    void cut(byte[] first, byte[] last) {
        for (var gap = endingAfter(first);
                gap != null && !isBefore(last, gap.range.from);
                gap = endingAfter(first)) {
            remove(gap);
            if (gap.splits != FOLLOWS_PUT) {
                add(
                        new Gap(
                                new Range(gap.range.from, first),
                                gap.since,
                                gap.claim,
                                gap.splits + 1));
            }
            if (gap.splits < SPLITS_MAX) {
                add(
                        new Gap(
                                new Range(successor(last), gap.range.to),
                                gap.since,
                                gap.claim,
                                FOLLOWS_PUT));
            }
        }
    }
}
