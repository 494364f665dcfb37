package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.spill.RunCompaction;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Threads;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The row locks of one owner that have left the heap: the exact modes of each key. Thread-safe.
///
/// Each version in the map adds modes or releases modes, so taking a lock reads no file. Runs are
/// merged on a thread of their own, because callers hold locks that all sessions need.
public final class SpilledLocks implements AutoCloseable {

    private static final int MODE_BITS = 9;
    private static final int ALL_MODES = (1 << MODE_BITS) - 1;

    private final SpillMap changes;
    private long count;
    private boolean isMerging;

    /// Whether the last write to the disk has failed.
    private boolean isDiskFull;

    /// Combines the versions of a key, newest first. A tag holds the added modes in its low bits,
    /// and the released modes above them.
    private static final class Fold implements LongPredicate {

        private int modes;
        private int released;

        @Override
        public boolean test(long tag) {
            modes |= (int) tag & ALL_MODES & ~released;
            released |= (int) (tag >> MODE_BITS);
            return released == ALL_MODES;
        }
    }

    /// @param heapLimit the bytes of released locks that are collected before they are written
    public SpilledLocks(TempDirectory temp, long heapLimit) {
        changes = new SpillMap(heapLimit, temp);
    }

    /// Adds the modes of one or more different keys, and sorts the list. Fails with 53100 on a full
    /// disk.
    public synchronized void addAll(List<Map.Entry<byte[], Integer>> locks) {
        locks.sort(Map.Entry.comparingByKey(Arrays::compareUnsigned));
        write(() -> changes.addRun(locks));
        count += locks.size();
    }

    /// Releases all but the given modes of a key. Returns false, and keeps the modes, if a disk
    /// failure prevents that.
    public synchronized boolean reduce(Key key, int kept) {
        try {
            if ((modes(key) & ~kept) == 0) {
                return true;
            }
            if (isDiskFull) {
                return false;
            }
            // The node's heap is not asked, since that may wait.
            if (changes.isAboveLimit()) {
                write(changes::flush);
            }
        } catch (SqlException _) {
            return false;
        }
        changes.add(key.bytes(), (long) (ALL_MODES & ~kept) << MODE_BITS, null);
        count--;
        return true;
    }

    public synchronized int modes(Key key) {
        if (changes.findTag(key.bytes(), SpillMap.NEWEST) == SpillMap.NO_TAG) {
            return 0;
        }
        var fold = new Fold();
        changes.findTag(key.bytes(), fold);
        return fold.modes;
    }

    /// Returns an estimate of the number of locks.
    synchronized long count() {
        return Math.max(1, count);
    }

    /// Returns the next locks in the order of their keys; none at the end.
    ///
    /// @param after the last key of the previous piece; null at the beginning
    public synchronized SequencedMap<Key, Integer> piece(@Nullable Key after, int size) {
        var piece = new LinkedHashMap<Key, Integer>();
        var cursor =
                changes.cursor(
                        after == null ? new byte[0] : after.successor().bytes(), null, false);
        for (var key = cursor.peek(); key != null && piece.size() < size; key = cursor.peek()) {
            var fold = new Fold();
            cursor.take(key, fold);
            if (fold.modes != 0) {
                piece.put(Key.wrap(key), fold.modes);
            }
        }
        return piece;
    }

    private void write(Runnable newRun) {
        isDiskFull = true;
        newRun.run();
        isDiskFull = false;
        var compaction = isMerging ? null : changes.dueMerge();
        if (compaction != null) {
            Threads.platform("sql-lock-merge").start(() -> merge(compaction));
            isMerging = true;
        }
    }

    private void merge(RunCompaction first) {
        try {
            for (var compaction = first; compaction != null; compaction = finish(compaction)) {
                compaction.write();
            }
        } catch (SqlException _) {
            // The locks were released, or the disk is full. The next flush tries again.
            synchronized (this) {
                isMerging = false;
            }
        }
    }

    private synchronized @Nullable RunCompaction finish(RunCompaction compaction) {
        changes.finish(compaction);
        var next = changes.dueMerge();
        isMerging = next != null;
        return next;
    }

    @Override
    public synchronized void close() {
        changes.close();
    }
}
