package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.parallel.MaintenanceWorkers;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.KeyRangeSplitter;
import dev.mainstay.sql.txn.CommittedCursor;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads all rows of a table for DDL: the newest ones, or those of the statement's snapshot.
/// Belongs to the session's thread.
///
/// [#inParallel] divides the rows into key ranges, which the session and its [MaintenanceWorkers]
/// take one after the other. Only the session reads a range in which its transaction has buffered
/// writes.
final class DdlScan {
    /// Several ranges for each thread even out their speeds.
    private static final int RANGES_PER_THREAD = 16;

    private static final int ROWS_PER_REPORT = 1024;

    /// Receives rows. Each row gets a new array, in which large values are references.
    interface Visitor {
        void take(KeyCursor stored, @Nullable Object[] row);

        /// Runs on the visitor's thread after its last row.
        default void finish() {}

        /// Frees what the visitor holds, because its rows are read again or the scan has failed.
        default void discard() {}
    }

    /// Creates the visitor of one thread, on the session's thread.
    interface Visitors<V extends Visitor> {
        /// @param own all that the visitor may use to evaluate expressions and to build errors
        /// @param threads how many visitors share the statement's memory
        V create(Execution own, int threads);
    }

    private final TableLayout layout;
    private final boolean isOfSnapshot;
    private final int[] wanted;
    private final Execution execution;
    private final Transaction transaction;
    private final Progress progress;
    private final byte[] from;
    private final byte[] to;

    /// Volatile: set by any visitor.
    private volatile boolean isStopped;

    /// @param isWanted whether to decode the column at a position, or to leave it null
    DdlScan(TableLayout layout, boolean isOfSnapshot, IntPredicate isWanted, Execution execution) {
        this.layout = layout;
        this.isOfSnapshot = isOfSnapshot;
        this.execution = execution;
        wanted = IntStream.range(0, layout.codec().columns()).filter(isWanted).toArray();
        transaction = execution.transaction();
        progress = execution.env().session().progress();
        from = TableLayout.prefix(layout.table().storage());
        to = IndexKeys.endOfPrefix(from);
    }

    /// Ends the scan early, because its answer is known.
    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /// Visits the rows in key order, on this thread.
    void forEach(Visitor visitor) {
        try (var rows =
                isOfSnapshot
                        ? transaction.scan(from, to, false)
                        : transaction.scanNewest(from, to)) {
            forEach(rows, visitor);
        }
    }

    /// Visits the rows of a cursor over the table.
    void forEach(KeyCursor rows, Visitor visitor) {
        var chunks = LargeValues.chunks(transaction);
        while (!isStopped && rows.next()) {
            progress.add(Progress.Counter.TUPLES_DONE, 1);
            execution.checkCancelled();
            visitor.take(rows, layout.decode(rows, wanted, chunks));
        }
    }

    /// Visits the rows in any order, and returns the finished visitors, which have seen each row
    /// once. An error is the one that [#forEach] would throw.
    ///
    /// @param expressions what the visitors evaluate
    /// @param threadsMax the most visitors for which the caller has memory
    <V extends Visitor> List<V> inParallel(
            List<Expr> expressions, int threadsMax, Visitors<V> visitors) {
        long bytes = transaction.store().sizeOf(from, to);
        int workers =
                Math.min(
                        threadsMax - 1,
                        MaintenanceWorkers.count(
                                layout.table(), bytes, expressions, execution.env()));
        var created = new ArrayList<V>();
        Visitors<V> recorded =
                (own, threads) -> {
                    created.add(visitors.create(own, threads));
                    return created.getLast();
                };
        try {
            long done = progress.count(Progress.Counter.TUPLES_DONE);
            // An expression may fail for a row that precedes the one at which a visitor stopped.
            if (workers <= 0
                    || !tryWorkers(workers, recorded)
                    || (isStopped && !expressions.isEmpty())) {
                isStopped = false;
                created.forEach(Visitor::discard);
                created.clear();
                progress.add(
                        Progress.Counter.TUPLES_DONE,
                        done - progress.count(Progress.Counter.TUPLES_DONE));
                var only = recorded.create(execution, 1);
                forEach(only);
                only.finish();
            }
            return created;
        } catch (RuntimeException | Error e) {
            created.forEach(Visitor::discard);
            throw e;
        }
    }

    /// Like the other `inParallel`, for visitors that only check rows.
    void check(List<Expr> expressions, Function<Execution, Visitor> visitors) {
        var _ = inParallel(expressions, Integer.MAX_VALUE, (own, _) -> visitors.apply(own));
    }

    /// Returns false if the session must read the table alone.
    private boolean tryWorkers(int count, Visitors<?> visitors) {
        try (var newest = isOfSnapshot ? null : transaction.openNewest();
                var workers = new MaintenanceWorkers(execution)) {
            var view = newest == null ? CommittedCursor.view(transaction, from, to) : newest;
            return view != null
                    && view.hasHistory()
                    && new Attempt(view, workers).run(count, visitors);
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            return false;
        }
    }

    /// One parallel pass over the rows.
    private final class Attempt {
        private final ReadView view;
        private final MaintenanceWorkers workers;
        private final Queue<KeyRange> free = new ConcurrentLinkedQueue<>();

        /// The rows that were read and are not yet in `progress`.
        private final AtomicLong unreported = new AtomicLong();

        Attempt(ReadView view, MaintenanceWorkers workers) {
            this.view = view;
            this.workers = workers;
        }

        boolean run(int count, Visitors<?> visitors) {
            var buffered = new ArrayList<KeyRange>();
            for (var range :
                    KeyRangeSplitter.split(
                            transaction, view, from, to, RANGES_PER_THREAD * (count + 1))) {
                boolean isBuffered = transaction.hasBuffered(range.from().bytes(), end(range));
                (isBuffered ? buffered : free).add(range);
            }
            for (int i = 0; i < count; i++) {
                workers.tryStart(own -> {
                    var visitor = visitors.create(own, count + 1);
                    return () -> readFree(visitor, own::checkCancelled, this::chunk);
                });
            }
            var visitor = visitors.create(execution, count + 1);
            for (var range : buffered) {
                try (var rows = transaction.scanNewest(view, range.from().bytes(), end(range))) {
                    forEach(rows, visitor);
                }
            }
            readFree(visitor, this::checkSession, LargeValues.chunks(transaction));
            boolean isDone = workers.await();
            report();
            return isDone;
        }

        private static byte[] end(KeyRange range) {
            return Objects.requireNonNull(range.to()).bytes();
        }

        /// Reads ranges until none is left. Runs on any thread.
        private void readFree(Visitor visitor, Runnable check, LargeValue.Chunks chunks) {
            int count = 0;
            for (var range = free.poll(); range != null && isWanted(); range = free.poll()) {
                try (var rows =
                        new CommittedCursor(
                                view.records(range.from().bytes(), end(range), false))) {
                    while (isWanted() && rows.next()) {
                        check.run();
                        visitor.take(rows, layout.decode(rows, wanted, chunks));
                        if (++count == ROWS_PER_REPORT) {
                            unreported.addAndGet(count);
                            count = 0;
                        }
                    }
                }
            }
            unreported.addAndGet(count);
            if (!workers.isAbandoned()) {
                visitor.finish();
            }
        }

        private boolean isWanted() {
            return !isStopped && !workers.isAbandoned();
        }

        private void checkSession() {
            execution.checkCancelled();
            if (unreported.get() != 0) {
                report();
            }
        }

        private void report() {
            progress.add(Progress.Counter.TUPLES_DONE, unreported.getAndSet(0));
        }

        /// Reads a chunk of a large value for a worker, which fails if the chunk is still buffered.
        private @Nullable ByteBuffer chunk(byte[] key) {
            var record = view.record(key);
            return record == null
                    ? null
                    : ByteBuffer.wrap(record).position(VersionRecords.SQL_HEADER);
        }
    }
}
