package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.ChangeHistory.Request;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.LsnText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One call of `ha.changes`. Returns whole transactions in commit order, followed by a row with the
/// LSN that was reached. Not thread-safe.
final class ChangeReader implements Iterator<@Nullable Object> {

    private static final Duration POLL = Duration.ofMillis(100);

    private final TableChanges tables;
    private final Env env;
    private final CatalogView present;
    private final Request request;
    private final Deadline deadline;
    private final TableFilter wanted;
    private final ArrayDeque<Object> ready = new ArrayDeque<>();

    /// The existing rows, which precede all changes; null if they were not requested or are
    /// finished.
    private @Nullable InitialSnapshot first;

    private final HistoryReader history;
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
        deadline = Deadline.in(Duration.of(request.waitMicros(), ChronoUnit.MICROS));
        var after = request.after();
        if (after == null) {
            var transaction = env.session().current().transaction();
            history = new HistoryReader(transaction.snapshots().lsn());
            wanted = new TableFilter(env, tables.transactions.store(), present, request.tables());
            first = new InitialSnapshot(transaction, forms(), wanted, present, history.lsn());
            return;
        }
        checkReached(after);
        history = new HistoryReader(after);
        try (var view = tables.transactions.store().open()) {
            wanted =
                    new TableFilter(
                            env,
                            tables.transactions.store(),
                            catalogAtBegin(view),
                            request.tables());
        }
    }

    /// Refuses a position beyond the cluster's, which would hide the commits until then. A standby
    /// cluster may just lag behind the node that has given out the position.
    private void checkReached(long after) {
        var store = tables.transactions.store();
        if (Long.compareUnsigned(after, store.lsn()) > 0 && !store.isReadOnly()) {
            RevisionLsns.catchUp(tables.transactions);
            if (Long.compareUnsigned(after, store.lsn()) > 0) {
                throw LostPositions.foreign("position " + LsnText.of(after));
            }
        }
    }

    private TablesByStorage forms() {
        return TablesByStorage.of(CatalogHistory.withDefaultSearchPath(present), tables.layouts);
    }

    private CatalogView catalogAtBegin(ReadView view) {
        history.checkReadable(view, present.databaseOid());
        try (var changes = view.history().after(history.lsn())) {
            var first = changes.nextPart();
            return first == null
                    ? present
                    : tables.catalogs.at(view, first.revision() - 1, present);
        }
    }

    @Override
    public boolean hasNext() {
        while (ready.isEmpty() && !isOver) {
            env.checkCancelled();
            boolean isAtEnd = read();
            boolean isInTime = !deadline.hasPassed();
            if (isAtEnd && given == 0 && isInTime) {
                await();
            } else if (isAtEnd || isEnough(isInTime)) {
                ready.add(ChangeRow.end(history.lsn()));
                isOver = true;
            }
        }
        return !ready.isEmpty();
    }

    /// Whether to end the call. A waiting caller must get its result in time even if only other
    /// tables have changed.
    private boolean isEnough(boolean isInTime) {
        boolean isLate = request.waitMicros() > 0 && !isInTime && given == 0;
        return !history.isWithinTransaction()
                && first == null
                && (isLate || given >= request.rowsMax());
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
            boolean isWhole = first.emit(HistoryReader.BATCH_BYTES, this::emit);
            first = isWhole ? null : first;
            // The end of the initial snapshot is a transaction boundary.
            return isWhole;
        }
        try (var view = tables.transactions.store().open()) {
            history.checkReadable(view, present.databaseOid());
            return history.read(
                    view,
                    part ->
                            given >= Math.max(1, request.rowsMax())
                                    ? null
                                    : new TransactionRows(
                                            tables, wanted, present, view, part, this::emit));
        }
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
            var _ =
                    ClusterWait.of(WaitEvent.LOG_APPLY, deadline)
                            .until(POLL, () -> tables.transactions.store().lsn() > history.lsn());
        } finally {
            feed.unsubscribe(listener);
        }
    }
}
