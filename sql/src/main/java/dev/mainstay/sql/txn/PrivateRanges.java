package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Key ranges that only one transaction can see until it commits, such as a table that it has
/// created. When the write buffer grows, rows in these ranges are *sent ahead*: stored by commands
/// of their own before the commit, so that a load of any size needs little memory. Not thread-safe.
///
/// A marker in the store says that a range is being loaded (see [DeadRanges]). The commit deletes
/// the marker, and fails if it is already gone: the leader deletes the markers and rows of
/// transactions that it does not know.
final class PrivateRanges {

    /// A command number that stands for all commands.
    static final int ALL = -1;

    /// The size of one log command, well below the limit of an entry.
    private static final long PIECE_BYTES = 700 << 10;

    private final ReplicatedStore store;
    private final WriteBuffer buffer;
    private final Runnable announcement;
    private final List<Range> ranges = new ArrayList<>();

    /// Views that include the rows sent ahead, by the first command that may read them.
    private final NavigableMap<Integer, ReadView> views = new TreeMap<>();

    private boolean isStale;

    /// The ranges below this index are older than a savepoint. Their rows stay in the buffer,
    /// because a rollback could not take back rows that were sent ahead.
    private int kept;

    private static final class Range {

        private final byte[] from;
        private final byte[] to;
        private boolean isNoted;

        private Range(byte[] from, byte[] to) {
            this.from = from;
            this.to = to;
        }

        private boolean contains(byte[] key) {
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }
    }

    /// @param announcement tells the leader that the transaction is open
    PrivateRanges(ReplicatedStore store, WriteBuffer buffer, Runnable announcement) {
        this.store = store;
        this.buffer = buffer;
        this.announcement = announcement;
    }

    void add(byte[] from, byte[] to) {
        ranges.add(new Range(from, to));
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
        ranges.subList(mark, ranges.size()).clear();
    }

    boolean contains(byte[] key) {
        return find(key) != null;
    }

    private @Nullable Range find(byte[] key) {
        for (int i = ranges.size() - 1; i >= 0; i--) {
            if (ranges.get(i).contains(key)) {
                return ranges.get(i);
            }
        }
        return null;
    }

    /// Returns the view with the rows that were sent ahead in this key's range before `command`, or
    /// null if there are none.
    @Nullable ReadView view(byte[] key, int command) {
        var range = ranges.isEmpty() ? null : find(key);
        var known = range == null || !range.isNoted ? null : views.floorEntry(command);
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
        if (isStale) {
            if (!areOthersOpen) {
                close();
            }
            views.put(command, store.open());
            isStale = false;
        }
    }

    /// Stores buffered rows of these ranges. Rows that commands before `command` wrote stay in the
    /// buffer, where the current command reads them.
    void sendAhead(int command, long id) {
        var sendable = ranges.subList(command == ALL ? 0 : kept, ranges.size());
        if (command == ALL) {
            for (var range : sendable) {
                send(range, buffer.writes(range.from, range.to), id);
                buffer.remove(range.from, range.to);
            }
        } else if (!sendable.isEmpty()) {
            var byRange = new LinkedHashMap<Range, List<Write>>();
            for (var write : buffer.firstWritesOnHeap(command)) {
                var range = find(write.key().bytes());
                if (range != null) {
                    byRange.computeIfAbsent(range, _ -> new ArrayList<>()).add(write);
                }
            }
            byRange.keySet().retainAll(sendable);
            byRange.forEach((range, writes) -> send(range, writes.iterator(), id));
            buffer.removeFromHeap(byRange.values().stream().flatMap(List::stream).toList());
        }
    }

    private void send(Range range, Iterator<Write> writes, long id) {
        var piece = new ArrayList<Write>();
        long bytes = 0;
        while (writes.hasNext()) {
            var write = writes.next();
            piece.add(write);
            bytes +=
                    write.key().length()
                            + (write instanceof Write.Put put ? put.value().length : 0);
            if (bytes > PIECE_BYTES || !writes.hasNext()) {
                note(range, id);
                isStale = true;
                commit(piece);
                piece.clear();
                bytes = 0;
            }
        }
    }

    private void note(Range range, long id) {
        if (!range.isNoted) {
            announcement.run();
            commit(List.of(new Write.Put(Key.wrap(note(range)), DeadRanges.filling(range.to, id))));
            range.isNoted = true;
        }
    }

    private static byte[] note(Range range) {
        return DeadRanges.key(DeadRanges.LOADING, range.from);
    }

    /// Commits a batch. Fails if the leader has deleted a marker, because rows stored after that
    /// would never be cleaned up.
    private void commit(List<Write> writes) {
        var notes = new ArrayList<Expect>();
        for (var range : ranges) {
            if (range.isNoted) {
                notes.add(new Expect.Present(Key.wrap(note(range))));
            }
        }
        var effects = new ReplicatedStore.Effects(store.newId(), List.copyOf(writes), notes);
        if (store.commit(effects) != ReplicatedStore.CommitResult.COMMITTED) {
            throw new SqlException(
                            SqlState.T_R_SERIALIZATION_FAILURE,
                            "could not serialize access because the transaction was given up")
                    .withDetail("Its node had lost touch with the leader.");
        }
    }

    /// Makes the commit delete the markers, and expect that they still exist. Also drops these
    /// ranges from the read set: only this transaction changed them, by sending rows ahead.
    void finish(List<Write> writes, List<Expect> expects, List<KeyRange> unchanged) {
        unchanged.removeIf(range -> contains(range.from().bytes()));
        for (var range : ranges) {
            if (range.isNoted) {
                var key = Key.wrap(note(range));
                writes.add(new Write.Delete(key));
                expects.add(new Expect.Present(key));
            }
        }
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    boolean hasSent() {
        return ranges.stream().anyMatch(range -> range.isNoted);
    }

    void close() {
        views.values().forEach(ReadView::close);
        views.clear();
    }
}
