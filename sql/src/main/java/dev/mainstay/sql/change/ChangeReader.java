package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.ChangeHistory.Request;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One call of `ha.changes`. Returns whole transactions in commit order, followed by a row with the
/// LSN that was reached. Not thread-safe.
final class ChangeReader implements Iterator<@Nullable Object> {

    /// The size of one batch, which is read from one view.
    private static final long PIECE_BYTES = 1 << 20;

    /// What each key counts against a batch, even if it yields no row.
    private static final long KEY_BYTES = 20;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final TableChanges tables;
    private final Env env;
    private final CatalogView present;
    private final Request request;
    private final long deadline;
    private final TableFilter wanted;
    private final ArrayDeque<Object> ready = new ArrayDeque<>();

    /// The existing rows, which precede all changes; null if they were not requested or are
    /// finished.
    private @Nullable InitialSnapshot first;

    /// All transactions up to this LSN have been returned.
    private long done;

    /// The number of keys already processed in the next transaction.
    private long seen;

    /// The key from which the intents of the next transaction are still to be processed.
    private Key nextIntent = Key.copyOf();

    /// The bytes that are left of the current batch.
    private long room;

    /// The next transaction, once some of its keys have been processed.
    private @Nullable TransactionRows open;

    private long given;
    private boolean isOver;

    ChangeReader(TableChanges tables, Env env, Request request) {
        this.tables = tables;
        this.env = env;
        this.request = request;
        present = env.catalog();
        if (present.pastRevision() != 0) {
            throw SqlException.unsupported("ha.changes() while ha.as_of is set");
        }
        deadline = System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(request.waitMicros());
        var after = request.after();
        if (after == null) {
            var transaction = env.session().current().transaction();
            done = transaction.snapshots().lsn();
            wanted = new TableFilter(env, present, request.tables());
            first = new InitialSnapshot(transaction, forms(), wanted, present, done);
            return;
        }
        // LSNs are unsigned in SQL, and no real LSN reaches the sign bit.
        done = after < 0 ? Long.MAX_VALUE : after;
        try (var view = tables.transactions.store().open()) {
            wanted = new TableFilter(env, catalogAtBegin(view), request.tables());
        }
    }

    private TablesByStorage forms() {
        return TablesByStorage.of(CatalogHistory.withDefaultSearchPath(present), tables.layouts);
    }

    private CatalogView catalogAtBegin(ReadView view) {
        checkKept(view);
        try (var changes = view.history().after(done)) {
            var first = changes.nextPart();
            return first == null
                    ? present
                    : tables.catalogs.at(view, first.revision() - 1, present);
        }
    }

    private void checkKept(ReadView view) {
        long begin = view.history().begin();
        if (done < begin) {
            throw new SqlException(
                            SqlState.SNAPSHOT_TOO_OLD,
                            "changes after " + shown(done) + " are no longer kept")
                    .withDetail("What was committed after " + shown(begin) + " still is.")
                    .withHint(
                            "To begin with the rows that the tables have now, give NULL as the"
                                    + " position.");
        }
    }

    static String shown(long lsn) {
        return "%X/%X".formatted(lsn >>> 32, lsn & 0xFFFF_FFFFL);
    }

    @Override
    public boolean hasNext() {
        while (ready.isEmpty() && !isOver) {
            env.checkCancelled();
            boolean isAtEnd = read();
            boolean isInTime = deadline - System.nanoTime() > 0;
            if (isAtEnd && given == 0 && isInTime) {
                await();
            } else if (isAtEnd || isEnough(isInTime)) {
                ready.add(ChangeRow.end(done));
                isOver = true;
            }
        }
        return !ready.isEmpty();
    }

    /// Whether to end the call. A waiting caller must get its result in time even if only other
    /// tables have changed.
    private boolean isEnough(boolean isInTime) {
        boolean isLate = request.waitMicros() > 0 && !isInTime && given == 0;
        return open == null && first == null && (isLate || given >= request.rowsMax());
    }

    @Override
    public @Nullable Object next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return ready.remove();
    }

    /// Reads one batch. Returns whether there is nothing more to read for now.
    private boolean read() {
        if (first != null) {
            boolean isWhole = first.emit(PIECE_BYTES, this::emit);
            first = isWhole ? null : first;
            // The end of the initial snapshot is a transaction boundary.
            return isWhole;
        }
        try (var view = tables.transactions.store().open()) {
            checkKept(view);
            room = PIECE_BYTES;
            ChangeSet last = null;
            long place = 0;
            try (var changes = view.history().after(done)) {
                for (var part = changes.nextPart(); part != null; part = changes.nextPart()) {
                    if (last != null && part.revision() != last.revision()) {
                        finish(last);
                        place = 0;
                        if (room <= 0 || given >= request.rowsMax()) {
                            return false;
                        }
                    }
                    last = part;
                    var rows = open;
                    if (rows == null) {
                        rows = new TransactionRows(tables, wanted, present, view, part, this::emit);
                        open = rows;
                    }
                    for (var touched : part.touched()) {
                        if (place++ < seen) {
                            continue;
                        }
                        if (!take(rows, view, part, touched)) {
                            return false;
                        }
                        seen++;
                    }
                    if (part.hasIntents() && !takeIntents(rows, view, part)) {
                        return false;
                    }
                }
            }
            if (last != null) {
                finish(last);
            }
            done = Math.max(done, view.position().lsn());
            return true;
        }
    }

    /// Emits the rows for one key. Returns false if the batch is full before the key is finished.
    private boolean take(TransactionRows rows, ReadView view, ChangeSet part, KeyChange touched) {
        boolean isWhole = room > 0 && rows.take(view, part, touched, room);
        room -= rows.takeBytes() + KEY_BYTES;
        return isWhole;
    }

    /// Emits the rows for the intents of a large transaction. Returns false if the batch is full
    /// before they are finished.
    private boolean takeIntents(TransactionRows rows, ReadView view, ChangeSet part) {
        var history = view.history();
        for (var some = history.intentChanges(part.revision(), nextIntent);
                !some.isEmpty();
                some = history.intentChanges(part.revision(), nextIntent)) {
            for (var touched : some) {
                boolean isChange = touched.isPut() || touched.previous() > 0;
                if (isChange && !take(rows, view, part, touched)) {
                    return false;
                }
                nextIntent = touched.key().successor();
            }
        }
        return true;
    }

    private void finish(ChangeSet transaction) {
        nextIntent = Key.copyOf();
        done = transaction.lsn();
        open = null;
        seen = 0;
    }

    private void emit(Object row) {
        given++;
        ready.add(row);
    }

    /// Waits until this node has applied something newer, or the deadline passes.
    private void await() {
        var reader = Thread.currentThread();
        Feed.Listener listener = _ -> LockSupport.unpark(reader);
        var feed = tables.transactions.store().feed();
        feed.subscribe(listener);
        try {
            long left = deadline - System.nanoTime();
            while (left > 0 && tables.transactions.store().lsn() <= done) {
                LockSupport.parkNanos(Math.min(left, POLL_NANOS));
                env.checkCancelled();
                left = deadline - System.nanoTime();
            }
        } finally {
            feed.unsubscribe(listener);
        }
    }
}
