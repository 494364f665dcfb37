package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.decode.plugin.RowChange;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Orders the updates of one table so that no row takes a unique value before the row that had the
/// value has given it up. Not thread-safe.
///
/// This is a depth-first search, in which a row follows its *blockers*. A blocker that is itself
/// waiting closes a cycle, as when two rows swap values. That blocker is deleted at once, and
/// inserted again when its turn comes. The search's stack lies in [ChangedKeys] as a link from each
/// row to the row that waits for it, so a chain of any length needs no heap.
final class UpdateOrder {

    private static final long WAITING = 1;
    private static final long DELETED = 2;
    private static final long DONE = 3;

    private final ChangedKeys keys;
    private final Function<byte[], List<byte[]>> blockers;

    /// The top of the stack; null if the stack is empty.
    private byte @Nullable [] current;

    /// @param blockers returns the other updated rows that had one of a row's new values. All rows
    ///   are named by their old keys
    UpdateOrder(ChangedKeys keys, Function<byte[], List<byte[]>> blockers) {
        this.keys = keys;
        this.blockers = blockers;
    }

    /// Returns whether [#advance] has work left.
    boolean isBusy() {
        return current != null;
    }

    /// Begins the search at a row, unless an earlier search has sent that row.
    void begin(byte[] row) {
        if (keys.tag(ChangedKeys.Space.VISITS, row) == 0) {
            push(row, ChangedKeys.NOTHING);
        }
    }

    private void push(byte[] row, byte[] waiter) {
        keys.put(ChangedKeys.Space.VISITS, row, WAITING, waiter);
        current = row;
    }

    /// Takes one step of the search, and passes on the changes that are due.
    void advance(BiConsumer<RowChange.Kind, byte[]> send) {
        var row = Objects.requireNonNull(current);
        for (var blocker : blockers.apply(row)) {
            long state = keys.tag(ChangedKeys.Space.VISITS, blocker);
            if (state == 0) {
                push(blocker, row);
                return;
            }
            if (state == WAITING) {
                keys.put(ChangedKeys.Space.VISITS, blocker, DELETED, waiter(blocker));
                send.accept(RowChange.Kind.DELETE, blocker);
            }
        }
        var visit = Objects.requireNonNull(keys.find(ChangedKeys.Space.VISITS, row));
        var waiter = Objects.requireNonNull(visit.value());
        keys.put(ChangedKeys.Space.VISITS, row, DONE, ChangedKeys.NOTHING);
        current = waiter.length == 0 ? null : waiter;
        send.accept(visit.tag() == DELETED ? RowChange.Kind.INSERT : RowChange.Kind.UPDATE, row);
    }

    private byte[] waiter(byte[] row) {
        return Objects.requireNonNull(keys.value(ChangedKeys.Space.VISITS, row));
    }
}
