package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.txn.LockPrefetch;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The input of a step that locks rows one by one. It reads rows ahead, and prefetches their locks
/// from a remote leader in one message. Belongs to one statement's thread.
///
/// The leader grants only locks that are free, so the step waits for the others as usual, in their
/// order. An error of the input is held back until the step has asked for that row.
public final class LockingReadAhead implements Rows {
    private static final int ROWS_MAX = Thresholds.of(200, 3);
    private static final long BYTES_MAX = 4 << 20;

    /// With SKIP LOCKED, how many rows are read beyond those that are expected.
    private static final int SPARE_ROWS = Thresholds.of(16, 1);

    private final Rows input;
    private final LockPrefetch prefetch;
    private final Function<@Nullable Object[], List<LockRequest>> locksOf;
    private final boolean skipsBusy;
    private final ArrayDeque<@Nullable Object[]> rows = new ArrayDeque<>();
    private long bytes;
    private @Nullable SqlException failure;
    private long expected;

    /// How many of the next rows need no further batch.
    private int covered;

    /// @param locksOf predicts the locks of a row
    /// @param skipsBusy whether the step skips a row whose only lock is not free
    LockingReadAhead(
            Rows input,
            Transaction transaction,
            Function<@Nullable Object[], List<LockRequest>> locksOf,
            boolean skipsBusy) {
        this.input = input;
        this.locksOf = locksOf;
        this.skipsBusy = skipsBusy;
        prefetch = transaction.prefetch;
    }

    /// Wraps the input of a step that takes all rows.
    public static Rows ofAll(
            Rows input,
            Transaction transaction,
            Function<@Nullable Object[], List<LockRequest>> locksOf) {
        var ahead = new LockingReadAhead(input, transaction, locksOf, false);
        ahead.expect(Long.MAX_VALUE);
        return ahead;
    }

    /// Sets how many more rows the step will lock.
    @Override
    public void expect(long count) {
        expected = count;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (covered == 0 && expected > 0 && prefetch.wantsReadAhead()) {
            int wanted = (int) Math.min(expected, ROWS_MAX);
            int count = skipsBusy ? wanted + SPARE_ROWS : wanted;
            read(count);
            covered = fetchLocks(count, skipsBusy ? wanted : 0);
        }
        covered = Math.max(0, covered - 1);
        @Nullable Object @Nullable [] row = rows.poll();
        if (row != null) {
            bytes -= ValueSize.of(row);
            return row;
        }
        if (failure != null) {
            throw failure;
        }
        return input.next();
    }

    private void read(int count) {
        try {
            while (failure == null && rows.size() < count && bytes < BYTES_MAX) {
                @Nullable Object @Nullable [] row = input.next();
                if (row == null) {
                    return;
                }
                rows.add(row.clone());
                bytes += ValueSize.of(row);
            }
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            failure = e;
        }
    }

    /// Returns for how many rows the leader has tried the locks.
    private int fetchLocks(int count, int skipUntil) {
        var requests = new ArrayList<LockRequest>();
        var starts = new ArrayList<Integer>();
        for (var next = rows.iterator(); next.hasNext() && starts.size() < count; ) {
            starts.add(requests.size());
            requests.addAll(predict(next.next()));
        }
        // A single request is better sent by the step, which can wait.
        int tried = requests.size() > 1 ? prefetch.fetch(requests, skipUntil) : 0;
        return tried == 0
                ? starts.size()
                : (int) starts.stream().filter(start -> start < tried).count();
    }

    private List<LockRequest> predict(@Nullable Object[] row) {
        try {
            return locksOf.apply(row);
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            // The step meets the error when it reaches the row.
            return List.of();
        }
    }

    @Override
    public void rewind() {
        rows.clear();
        bytes = 0;
        covered = 0;
        failure = null;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
