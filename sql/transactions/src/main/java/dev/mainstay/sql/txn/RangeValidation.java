package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.History;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Validates the [ReadRanges] of a commit on the session's own node, up to a recent revision. The
/// log then validates only the rest, because it refuses ranges from below its recent bound and
/// knows only the coarse form of very many ranges. Runs on the session's thread.
///
/// There are two ways to find what has changed: comparing the ranges in two states, and walking the
/// history between the states. Only the walk sees a row that was inserted and deleted again. Such a
/// row may be missed, because a transaction that writes is serialized at its commit.
final class RangeValidation implements AutoCloseable {

    /// The bytes of LSN that the log may validate. The recent bound lies four times as far back.
    private static final long LOG_BYTES_MAX = Thresholds.of(16 << 20, 0);

    /// Each round validates what was committed during the previous one.
    private static final int ROUNDS_MAX = Thresholds.of(8, 2);

    /// Walking this many bytes of LSN takes about as long as comparing one row.
    private static final long LSN_BYTES_PER_ROW = Thresholds.of(2_000, 20);

    /// Opening the cursors of a range takes about as long as comparing this many rows.
    private static final int ROWS_PER_RANGE = 10;

    /// The heap bytes of changed keys that are looked up in the exact ranges together.
    private static final long CHANGED_BYTES_MAX = Thresholds.of(2 << 20, 200);

    private static final int KEY_OVERHEAD = 100;

    private final ReplicatedStore store;
    private final ReadRanges ranges;

    /// The union of the ranges that the log will see, by first key. Filled by the first validation.
    private final NavigableMap<Key, KeyRange> union = new TreeMap<>();

    /// Changed keys within `union` that may lie in a gap between the exact ranges.
    private final NavigableSet<Key> changed = new TreeSet<>();

    private long changedBytes;

    /// The position up to which no range has changed.
    private Position validated;

    /// The transaction's snapshot until the first validation, if it is still open.
    private @Nullable ReadView snapshot;

    /// The view of the last round.
    private @Nullable ReadView opened;

    RangeValidation(ReplicatedStore store, ReadRanges ranges, @Nullable ReadView snapshot) {
        this.store = store;
        this.ranges = ranges;
        this.snapshot = snapshot;
        validated = ranges.since();
    }

    /// Returns the revision from which the log must validate the ranges.
    long revision() {
        return validated.revision();
    }

    /// Moves [#revision] close to this node's newest one. Returns false if a range has changed.
    boolean advance() {
        if (ranges.isEmpty()) {
            return true;
        }
        for (int round = 0; round < ROUNDS_MAX; round++) {
            long allowed = ranges.isCoarse() && round < 2 ? 0 : LOG_BYTES_MAX;
            if (store.lsn() - validated.lsn() <= allowed) {
                break;
            }
            if (!advanceToNewest()) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether the log may have reported a conflict although no range has changed.
    boolean mayBeFalseConflict() {
        if (ranges.isEmpty() || ranges.isCoarse()) {
            return ranges.isCoarse();
        }
        try (var now = store.open()) {
            return revision() < now.history().recentBound();
        }
    }

    private boolean advanceToNewest() {
        if (union.isEmpty()) {
            ReadRanges.union(ranges.forCommit()).forEach(range -> union.put(range.from(), range));
        }
        if (snapshot != null && !advanceTo(snapshot, null)) {
            return false;
        }
        try (var previous = opened) {
            opened = null;
            var before = previous == null ? snapshot : previous;
            snapshot = null;
            opened = store.open();
            return advanceTo(opened, before);
        }
    }

    /// @param before an earlier view, which helps only if it shows the validated revision
    private boolean advanceTo(ReadView now, @Nullable ReadView before) {
        if (now.position().revision() < revision()) {
            return true;
        }
        try {
            if (now.position().revision() > revision()) {
                findChanges(now, before);
                checkChanged();
            }
            validated = now.position();
            return true;
        } catch (RangeChanged _) {
            return false;
        }
    }

    /// Compares for as long as the walk would take, and only then walks.
    private void findChanges(ReadView now, @Nullable ReadView before) {
        boolean canWalk = now.hasHistory() && now.historyFloor() <= revision();
        long rowsMax =
                canWalk
                        ? (now.position().lsn() - validated.lsn()) / LSN_BYTES_PER_ROW
                        : Long.MAX_VALUE;
        if (before != null
                && before.position().revision() == revision()
                && compare(before, now, rowsMax)) {
            return;
        }
        if (!canWalk) {
            throw SnapshotTooOld.error();
        }
        walk(now.history());
    }

    /// Notes the keys whose revisions differ in two views. Returns false if it gave up after
    /// `rowsMax` rows.
    private boolean compare(ReadView before, ReadView now, long rowsMax) {
        long left = rowsMax - (long) ROWS_PER_RANGE * union.size();
        for (var range : union.values()) {
            if (left < 0) {
                break;
            }
            var span = range.span();
            try (var old = before.records(span.from(), span.to(), false);
                    var current = now.records(span.from(), span.to(), false)) {
                left = compare(old, current, left);
            }
        }
        return left >= 0;
    }

    /// Returns what is left of `rowsMax`, which is negative if the comparison is incomplete.
    private long compare(ByteCursor old, ByteCursor current, long rowsMax) {
        long left = rowsMax;
        var oldKey = nextKey(old);
        var key = nextKey(current);
        while ((oldKey != null || key != null) && --left >= 0) {
            Interrupts.check();
            int order = oldKey == null ? 1 : key == null ? -1 : Arrays.compareUnsigned(oldKey, key);
            var lower = order < 0 ? oldKey : key;
            if (lower != null
                    && (order != 0
                            || ReadSet.revision(old.value())
                                    != ReadSet.revision(current.value()))) {
                noteChange(Key.wrap(lower));
            }
            oldKey = order <= 0 ? nextKey(old) : oldKey;
            key = order >= 0 ? nextKey(current) : key;
        }
        return left;
    }

    private static byte @Nullable [] nextKey(ByteCursor cursor) {
        return cursor.next() ? cursor.key() : null;
    }

    /// Notes the keys that the revisions after `validated` have changed.
    private void walk(History history) {
        try (var changes = history.from(revision() + 1)) {
            for (var part = changes.nextPart(); part != null; part = changes.nextPart()) {
                Interrupts.check();
                part.touched().forEach(change -> noteChange(change.key()));
                if (part.hasIntents()) {
                    walkIntents(history, part.revision());
                }
            }
        }
    }

    /// Seeks from range to range, so that a large transaction costs little if it wrote elsewhere.
    private void walkIntents(History history, long revision) {
        var from = union.ceilingKey(Key.copyOf());
        while (from != null) {
            Interrupts.check();
            var changes = history.intentChanges(revision, from);
            if (changes.isEmpty()) {
                return;
            }
            changes.forEach(change -> noteChange(change.key()));
            var next = changes.getLast().key().successor();
            from = isInUnion(next) ? next : union.ceilingKey(next);
        }
    }

    private boolean isInUnion(Key key) {
        var around = union.floorEntry(key);
        return around != null && around.getValue().contains(key);
    }

    private void noteChange(Key key) {
        if (isInUnion(key) && changed.add(key)) {
            changedBytes += KEY_OVERHEAD + key.length();
            if (!ranges.isCoarse() || changedBytes > CHANGED_BYTES_MAX) {
                checkChanged();
            }
        }
    }

    private void checkChanged() {
        if (!changed.isEmpty() && ranges.containsAny(changed)) {
            throw new RangeChanged();
        }
        changed.clear();
        changedBytes = 0;
    }

    /// Ends a search at the first conflict.
    @SuppressWarnings("serial")
    private static final class RangeChanged extends RuntimeException {
        RangeChanged() {
            super(null, null, false, false);
        }
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }
}
