package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.WriteBuffer.Written;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Ranges of keys that a transaction has for itself until it commits. When its buffer grows, what
/// lies there goes to the store ahead of the commit, in commands of their own, so that a load of
/// any size needs little memory. One thread.
///
/// A note in the store says that a range is being filled. The commit deletes it, and fails if
/// somebody else did: whoever leads deletes notes of transactions that it does not know, with the
/// rows.
final class PrivateRanges {

    /// In place of a command: rows of all commands.
    static final int ALL = -1;

    /// Of one command, well below what an entry of the log takes.
    private static final long PIECE_BYTES = 700 << 10;

    private final ReplicatedStore replica;
    private final WriteBuffer buffer;
    private final Runnable announcement;
    private final List<Range> ranges = new ArrayList<>();

    /// The store with what was sent ahead before a command, by the first for which it is good.
    private final NavigableMap<Integer, ReadView> views = new TreeMap<>();

    private boolean isStale;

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

    /// @param announcement tells whoever leads that the transaction is open
    PrivateRanges(ReplicatedStore replica, WriteBuffer buffer, Runnable announcement) {
        this.replica = replica;
        this.buffer = buffer;
        this.announcement = announcement;
    }

    void add(byte[] from, byte[] to) {
        ranges.add(new Range(from, to));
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

    /// The view in which rows of this range lie that were sent ahead before a command; null if none
    /// were.
    @Nullable ReadView view(byte[] key, int command) {
        var range = ranges.isEmpty() ? null : find(key);
        var known = range == null || !range.isNoted ? null : views.floorEntry(command);
        return known == null ? null : known.getValue();
    }

    /// Whether this row was sent ahead since a command began.
    boolean hasJustSent(byte[] key, int command) {
        if ((!isStale && views.higherKey(command) == null) || !contains(key)) {
            return false;
        }
        var view = view(key, command);
        var before = view == null ? null : view.record(key);
        return ReadSet.revision(replica.record(key)) != ReadSet.revision(before);
    }

    /// A command begins: it sees what those before it wrote.
    ///
    /// @param areOthersOpen whether some of them go on later
    void beginCommand(int command, boolean areOthersOpen) {
        if (isStale) {
            if (!areOthersOpen) {
                close();
            }
            views.put(command, replica.open());
            isStale = false;
        }
    }

    /// Sends rows of these ranges ahead, but for those of commands before `command`: the present
    /// one reads them in the buffer. False if there were none.
    boolean sendAhead(int command, long id) {
        if (ranges.isEmpty()) {
            return false;
        }
        var piece = new ArrayList<Write>();
        var sent = new ArrayList<byte[]>();
        long bytes = 0;
        for (var entry : buffer.all().entrySet()) {
            var range = find(entry.getKey());
            if (range == null || !isOf(entry.getValue(), command)) {
                continue;
            }
            note(range, id);
            var key = Key.wrap(entry.getKey());
            var value = entry.getValue().value();
            piece.add(value == null ? new Write.Delete(key) : new Write.Put(key, value));
            sent.add(entry.getKey());
            bytes += entry.getKey().length + (value == null ? 0 : value.length);
            if (bytes > PIECE_BYTES) {
                commit(piece);
                piece.clear();
                bytes = 0;
            }
        }
        if (!piece.isEmpty()) {
            commit(piece);
        }
        sent.forEach(buffer::remove);
        isStale |= !sent.isEmpty();
        return !sent.isEmpty();
    }

    private static boolean isOf(Written written, int command) {
        return command == ALL || (written.command() >= command && written.before() == null);
    }

    private void note(Range range, long id) {
        if (!range.isNoted) {
            announcement.run();
            commit(List.of(new Write.Put(Key.wrap(note(range)), DeadRanges.filling(range.to, id))));
            range.isNoted = true;
        }
    }

    private static byte[] note(Range range) {
        return DeadRanges.key(DeadRanges.FILLING, range.from);
    }

    /// Void once somebody has taken the ranges for left over: nobody would look there again.
    private void commit(List<Write> writes) {
        var notes = new ArrayList<Expect>();
        for (var range : ranges) {
            if (range.isNoted) {
                notes.add(new Expect.Present(Key.wrap(note(range))));
            }
        }
        var effects = new ReplicatedStore.Effects(replica.newId(), List.copyOf(writes), notes);
        if (replica.commit(effects) != ReplicatedStore.Answer.COMMITTED) {
            throw new SqlException(
                            SqlState.T_R_SERIALIZATION_FAILURE,
                            "could not serialize access because the transaction was given up")
                    .withDetail("Its node had lost touch with the leader.");
        }
    }

    /// What the commit has to do about the notes. It need not rely on ranges of these: only this
    /// transaction changed them, by what it sent ahead.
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
