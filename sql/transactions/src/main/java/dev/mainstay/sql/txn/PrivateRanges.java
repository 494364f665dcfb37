package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Key ranges that only one transaction can see until it commits, such as a table that it has
/// created. Rows of a large load into these ranges are *sent ahead*: stored by commands of their
/// own before the commit, so that a load of any size needs little memory. Not thread-safe.
///
/// Such rows have revisions above the transaction's snapshot. Its reads report revision 0 for them,
/// as for all own writes, so that no caller takes them for a concurrent transaction's.
///
/// A marker in the store says that a range is being loaded (see [DeadRanges]). The commit deletes
/// the marker, and fails if it is already gone: the leader deletes the markers and rows of
/// transactions that it does not know.
public final class PrivateRanges {

    /// Larger runs make fewer files, but short transactions wait longer behind them in the log.
    private static final int RUN_BYTES_MAX = 4 << 20;

    private final ReplicatedStore store;
    private final WriteBuffer buffer;
    private final LocalTransactionIds ids;
    private final PrivateRange.Host host;

    /// In the order in which they were added.
    private final List<PrivateRange> ranges = new ArrayList<>();

    private final NavigableMap<byte[], PrivateRange> byStart =
            new TreeMap<>(Arrays::compareUnsigned);

    /// The ranges that were written since the last [#settle].
    private final Set<PrivateRange> unsettled = new LinkedHashSet<>();

    /// The last results of [#find] and of adding to `unsettled`, which a load repeats for each row.
    private @Nullable PrivateRange lastFound;

    private @Nullable PrivateRange lastWritten;

    /// Views that include the rows sent ahead, by the first command that may read them.
    private final NavigableMap<Integer, ReadView> views = new TreeMap<>();

    private boolean isStale;

    /// The id in the markers, or 0. It is not the transaction's id, which changes if a new leader
    /// refuses the first attempt to commit.
    private long loadId;

    /// The ranges below this index are older than a savepoint. Their rows stay in the buffer,
    /// because a rollback could not take back rows that were sent ahead.
    private int kept;

    /// @param runBytes the size of the commands that carry sorted rows
    PrivateRanges(
            ReplicatedStore store,
            WriteBuffer buffer,
            long runBytes,
            LocalTransactionIds ids,
            OwnedLocks locks) {
        this.ids = ids;
        this.store = store;
        this.buffer = buffer;
        int limited = (int) Math.min(runBytes, RUN_BYTES_MAX);
        host =
                new PrivateRange.Host(
                        store, buffer, limited, () -> announce(locks), () -> isStale = true);
    }

    /// Tells the leader that the load is running, and returns its id.
    long announce(OwnedLocks locks) {
        if (loadId == 0) {
            loadId = store.newId();
            ids.begin(loadId);
        }
        locks.announce(loadId);
        return loadId;
    }

    /// Declares that no other transaction reads or writes the keys `from <= key < to` before this
    /// one commits, as with a table that it has just created. Such keys need no locks.
    public void add(byte[] from, byte[] to) {
        if (byStart.containsKey(from)) {
            return;
        }
        var range = new PrivateRange(from, to, ranges.size(), host);
        ranges.add(range);
        byStart.put(from, range);
    }

    /// Takes a write that can bypass the buffer, or returns false; see [PrivateRange].
    boolean append(byte[] key, byte @Nullable [] value, int command, int depth) {
        var range = find(key);
        if (range == null) {
            return false;
        }
        if (!range.equals(lastWritten)) {
            unsettled.add(range);
            lastWritten = range;
        }
        return range.append(key, value, command, depth, range.number >= kept);
    }

    /// Prepares a read of a key's newest version. Returns false if the key was never written and
    /// cannot exist; otherwise the buffer or the store has that version afterwards.
    boolean prepareRead(byte[] key) {
        var range = find(key);
        if (range == null) {
            return true;
        }
        if (range.isAboveAll(key)) {
            return false;
        }
        range.settle();
        return true;
    }

    /// Like [#settle()], for the range that contains this key, if any.
    void settle(byte[] key) {
        var range = find(key);
        if (range != null) {
            range.settle();
        }
    }

    /// Waits until every written row is in the buffer or in this node's store.
    void settle() {
        if (!unsettled.isEmpty()) {
            unsettled.forEach(PrivateRange::settle);
            unsettled.clear();
            lastWritten = null;
        }
    }

    /// Sets a savepoint, and returns the argument for [#rollbackTo] and [#keepBelow].
    int mark() {
        kept = ranges.size();
        return kept;
    }

    /// Names the newest savepoint that is left; 0 for none.
    void keepBelow(int mark) {
        kept = mark;
    }

    /// Forgets the ranges that were added since a savepoint. Their markers stay, so the leader
    /// deletes their rows after the transaction has ended.
    void rollbackTo(int mark) {
        while (ranges.size() > mark) {
            var range = ranges.removeLast();
            byStart.remove(range.from);
            unsettled.remove(range);
        }
        lastFound = null;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(byte[] key) {
        return find(key) != null;
    }

    /// Returns whether a key lies in one of the ranges, above all keys that were written there.
    public boolean isAboveAll(byte[] key) {
        var range = find(key);
        return range != null && range.isAboveAll(key);
    }

    private @Nullable PrivateRange find(byte[] key) {
        if (lastFound != null && lastFound.contains(key)) {
            return lastFound;
        }
        var below = ranges.isEmpty() ? null : byStart.floorEntry(key);
        if (below == null || !below.getValue().contains(key)) {
            return null;
        }
        lastFound = below.getValue();
        return lastFound;
    }

    /// Returns the view with the rows that were sent ahead in this key's range before `command`, or
    /// null if there are none.
    @Nullable ReadView view(byte[] key, int command) {
        var range = find(key);
        var known = range == null || !range.isMarked() ? null : views.floorEntry(command);
        return known == null ? null : known.getValue();
    }

    /// Whether this row was sent ahead since `command` began.
    boolean hasJustSent(byte[] key, int command) {
        if ((!isStale && views.higherKey(command) == null) || !contains(key)) {
            return false;
        }
        var view = view(key, command);
        var before = view == null ? null : view.record(key);
        return ReadSet.revision(store.record(key)) != ReadSet.revision(before);
    }

    /// Lets a new command see the rows that earlier commands sent ahead.
    ///
    /// @param areOthersOpen whether earlier commands may still continue, and so need their views
    void beginCommand(int command, boolean areOthersOpen) {
        settle();
        if (isStale) {
            if (!areOthersOpen) {
                closeViews();
            }
            views.put(command, store.open());
            isStale = false;
        }
    }

    /// Makes room in a full buffer: sends rows of the running command ahead, and spills if that is
    /// not enough. Rows of earlier commands stay in the buffer, where the running command reads
    /// them.
    void shrinkBuffer(int command) {
        long before = buffer.heapBytes();
        if (ranges.size() > kept) {
            var byRange = new LinkedHashMap<PrivateRange, List<Write>>();
            for (var write : buffer.firstWritesOnHeap(command)) {
                var range = find(write.key().bytes());
                if (range != null && range.number >= kept && !isNeededInBuffer(write)) {
                    byRange.computeIfAbsent(range, _ -> new ArrayList<>()).add(write);
                }
            }
            unsettled.addAll(byRange.keySet());
            byRange.forEach((range, writes) -> range.sendAll(writes.iterator()));
            buffer.removeFromHeap(byRange.values().stream().flatMap(List::stream).toList());
        }
        if (buffer.heapBytes() > before / 2) {
            buffer.spill();
        }
    }

    /// Returns whether the store could not tell what the buffer knows about a write: that a key was
    /// deleted, for [RowMoves], or that a function or trigger has replaced a row.
    private boolean isNeededInBuffer(Write write) {
        var key = write.key().bytes();
        return write instanceof Write.Delete
                || (buffer.newestDepth(key) > 0 && store.record(key) != null);
    }

    /// Stores the buffered rows of the ranges that have many, before the commit.
    ///
    /// @param keepsSmall whether the rows of small ranges stay in the buffer
    void sendAll(boolean keepsSmall) {
        for (var range : ranges) {
            if (!keepsSmall || hasMuch(buffer.writes(range.from, range.to))) {
                range.sendAll(buffer.writes(range.from, range.to));
                range.settle();
                buffer.remove(range.from, range.to);
            }
        }
    }

    private boolean hasMuch(Iterator<Write> writes) {
        long bytes = 0;
        while (writes.hasNext() && bytes <= host.runBytes() / 64) {
            bytes += PrivateRange.size(writes.next());
        }
        return bytes > host.runBytes() / 64;
    }

    /// Makes the commit delete the markers, and expect that they still exist. Also drops these
    /// ranges from the read set: only this transaction changed them, by sending rows ahead.
    void finish(List<Write> writes, List<Expect> expects, List<KeyRange> unchanged) {
        unchanged.removeIf(range -> contains(range.from().bytes()));
        for (var range : ranges) {
            if (range.isMarked()) {
                var key = range.marker();
                writes.add(new Write.Delete(key));
                expects.add(new Expect.Present(key));
            }
        }
    }

    boolean hasSent() {
        return !ranges.isEmpty() && ranges.stream().anyMatch(PrivateRange::isMarked);
    }

    /// Ends the load. The leader deletes the ranges whose markers are still there.
    void end() {
        if (loadId != 0) {
            ids.end(loadId);
        }
        closeViews();
    }

    private void closeViews() {
        views.values().forEach(ReadView::close);
        views.clear();
    }
}
