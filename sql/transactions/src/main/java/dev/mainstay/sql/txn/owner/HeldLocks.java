package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.SpilledLocks;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What an [OwnedLocks] remembers of its locks: the modes of each key, and an undo log for
/// savepoints. Row locks beyond a limit spill to temporary files.
///
/// Any thread may read the modes. They change only under the mutex of the [OwnedLocks]. The undo
/// log belongs to the session's thread.
final class HeldLocks {

    /// The most locks that the leader gets in one call.
    private static final int PIECE = Thresholds.of(2_048, 3);

    private final TempDirectory temp;
    private final long heapLimit;

    /// The modes of each key that are on the heap, as a bit set. A key may have further modes in
    /// `spilled`.
    private final Map<Key, Integer> recent = new ConcurrentHashMap<>();

    /// The size of `recent` after the last spill.
    private int unspillable;

    /// Volatile: written under the mutex.
    private volatile @Nullable SpilledLocks spilled;

    /// The [LockRequest#reservation] of every spilled lock, each with the value 0.
    private final Map<Key, Integer> reservations = new HashMap<>();

    /// The locks taken since the oldest savepoint, by their ordinal numbers. A version's value is
    /// the key, and its tag has the key's modes before. Null while there is no savepoint.
    private @Nullable SpillMap undo;

    /// @param heapLimit the heap bytes of locks at which they spill
    HeldLocks(TempDirectory temp, long heapLimit) {
        this.temp = temp;
        this.heapLimit = heapLimit;
    }

    /// Returns the number of locked keys on the heap. Only row locks spill.
    int size() {
        return recent.size();
    }

    int modes(Key key) {
        var older = spilled;
        int modes = recent.getOrDefault(key, 0);
        return older == null || !LockRequest.isRow(key) ? modes : modes | older.modes(key);
    }

    boolean includes(LockRequest request) {
        return request.isIncludedIn(recent.getOrDefault(request.key(), 0))
                || (spilled != null && request.isIncludedIn(modes(request.key())));
    }

    /// Records a granted lock. Fails with 53100 on a full disk.
    void add(LockRequest request) {
        if (undo != null) {
            undo.put(ordinal(undo.mark()), modes(request.key()), request.key().bytes());
        }
        recent.merge(request.key(), request.bit(), (a, b) -> a | b);
        if ((recent.size() - unspillable) * LockTable.LOCK_BYTES > heapLimit) {
            spill();
        }
    }

    private void spill() {
        var rows = new ArrayList<Map.Entry<byte[], Integer>>();
        recent.forEach((key, modes) -> {
            if (LockRequest.isRow(key)) {
                rows.add(Map.entry(key.bytes(), modes));
            }
        });
        if (!rows.isEmpty()) {
            var older =
                    Objects.requireNonNullElseGet(spilled, () -> new SpilledLocks(temp, heapLimit));
            spilled = older;
            rows.forEach(
                    row -> reservations.put(LockRequest.reservation(Key.wrap(row.getKey())), 0));
            older.addAll(rows);
            recent.keySet().removeIf(LockRequest::isRow);
        }
        unspillable = recent.size();
    }

    /// Forgets all but the given modes of the given keys, and returns the part of `kept` that the
    /// leader may be told. The leader must keep a lock that a full disk prevents forgetting.
    Map<Key, Integer> reduce(Map<Key, Integer> kept) {
        var older = spilled;
        var done = older == null ? kept : new HashMap<>(kept);
        kept.forEach((key, modes) -> {
            if (older != null && LockRequest.isRow(key) && !older.reduce(key, modes)) {
                done.remove(key);
            }
            recent.computeIfPresent(key, (_, now) -> (now & modes) == 0 ? null : now & modes);
        });
        return done;
    }

    long mark() {
        if (undo == null) {
            undo = new SpillMap(heapLimit, temp);
        }
        return undo.mark();
    }

    /// Passes on, piece by piece, the modes that the keys locked since a mark had before, and
    /// shortens the undo log.
    void undoSince(long mark, Consumer<Map<Key, Integer>> reduction) {
        var log = undo;
        if (log == null) {
            // The transaction has ended.
            return;
        }
        var cursor = log.cursor(ordinal(mark), null, false);
        var kept = new HashMap<Key, Integer>();
        for (var ordinal = cursor.peek(); ordinal != null; ordinal = cursor.peek()) {
            var entry = cursor.take(ordinal, SpillMap.NEWEST);
            if (entry != null && entry.value() != null) {
                kept.putIfAbsent(Key.wrap(entry.value()), (int) entry.tag());
            }
            if (kept.size() == PIECE) {
                reduction.accept(kept);
                kept = new HashMap<>();
            }
        }
        reduction.accept(kept);
        log.rollbackTo(mark);
    }

    private static byte[] ordinal(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /// Drops the undo log, because no savepoint is left.
    void forgetMarks() {
        if (undo != null) {
            undo.close();
            undo = null;
        }
    }

    /// Takes all locks again from a new leader. After false, that leader holds none of them.
    ///
    /// @param onReserved runs when only spilled locks are left, for which other owners now wait
    boolean reclaim(Tenure former, LockOwner next, Runnable onReserved) {
        if (recent.isEmpty() && spilled == null) {
            return true;
        }
        var first = new HashMap<>(recent);
        first.putAll(reservations);
        if (!next.reclaim(former, first)) {
            next.reduce(withoutModes(first));
            return false;
        }
        if (spilled == null) {
            return true;
        }
        onReserved.run();
        if (allSpilledMatch(piece -> next.reclaim(former, piece))) {
            next.reduce(reservations);
            return true;
        }
        allSpilledMatch(piece -> {
            next.reduce(withoutModes(piece));
            return true;
        });
        next.reduce(withoutModes(first));
        return false;
    }

    private boolean allSpilledMatch(Predicate<Map<Key, Integer>> test) {
        var older = Objects.requireNonNull(spilled);
        var piece = older.piece(null, PIECE);
        while (!piece.isEmpty() && test.test(piece)) {
            piece = older.piece(piece.lastEntry().getKey(), PIECE);
        }
        return piece.isEmpty();
    }

    private static Map<Key, Integer> withoutModes(Map<Key, Integer> locks) {
        var nothing = new HashMap<>(locks);
        nothing.replaceAll((_, _) -> 0);
        return nothing;
    }

    boolean hasOnlyReadLocks() {
        return spilled == null
                && recent.entrySet().stream()
                        .allMatch(lock ->
                                lock.getKey().bytes()[0] == LockRequest.TABLE
                                        && lock.getValue() == 1 << TableLockMode.ACCESS_SHARE);
    }

    /// Whether a row is locked, or a table in a mode that plain reads and writes do not take.
    boolean hasRowOrDdlLocks() {
        int weak = (2 << TableLockMode.ROW_EXCLUSIVE) - 1;
        for (var lock : recent.entrySet()) {
            boolean isTable = lock.getKey().bytes()[0] == LockRequest.TABLE;
            if (isTable ? lock.getValue() > weak : LockRequest.isRow(lock.getKey())) {
                return true;
            }
        }
        return spilled != null;
    }

    /// Adds the table and advisory locks to a list.
    void listInto(List<LockStatus> shown, int session) {
        recent.forEach((key, modes) -> {
            if (!LockRequest.isRow(key)) {
                LockStatus.addHeld(shown, session, key, modes);
            }
        });
    }

    /// Forgets all locks, but not the undo log.
    void clear() {
        recent.clear();
        unspillable = 0;
        var older = spilled;
        if (older != null) {
            spilled = null;
            reservations.clear();
            older.close();
        }
    }
}
