package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The commits of one session that returned before a majority had them, until it is known what
/// became of them. Its session's thread asks, any thread answers.
public final class SessionAsyncCommits {

    private static final long LOOK_MILLIS = 20;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ReentrantLock monitor = new ReentrantLock();
    private final Condition news = monitor.newCondition();

    /// Guarded by `monitor`, as the next: the transactions that were lost, by their numbers.
    private final List<Long> lost = new ArrayList<>();

    /// How many are under way. Changed under `monitor`.
    private final AtomicInteger open = new AtomicInteger();

    /// Changed under `monitor`, volatile for a glance.
    private volatile boolean hasLost;

    /// How many have been lost.
    private final AtomicInteger losses = new AtomicInteger();

    /// The term in which the last one was committed. The session's thread only, as the next.
    private long term;

    private int lossesBefore;

    /// Who commits, for those who look for what was lost.
    ///
    /// @param processId of the session
    public record Author(String database, String user, int processId) {}

    /// Whether there has been any.
    public boolean isUsed() {
        return term != 0;
    }

    /// Whether it is not known yet what became of some.
    public boolean isUnderWay() {
        return open.get() > 0;
    }

    long term() {
        return term;
    }

    void begin(long now) {
        term = now;
        monitor.lock();
        try {
            open.incrementAndGet();
        } finally {
            monitor.unlock();
        }
    }

    /// One of them is over.
    void end(long id, boolean isLost) {
        monitor.lock();
        try {
            if (isLost) {
                lost.add(id);
                hasLost = true;
                losses.incrementAndGet();
            }
            // Last: whoever sees that none is under way also sees what was lost.
            open.decrementAndGet();
            news.signalAll();
        } finally {
            monitor.unlock();
        }
    }

    /// Waits until this node shows all of them, or has lost them. 57P03 if nobody can tell for
    /// long.
    ///
    /// @param check throws if the wait shall end
    public void await(Runnable check) {
        if (open.get() == 0) {
            return;
        }
        long end = System.nanoTime() + PATIENCE_NANOS;
        monitor.lock();
        try {
            while (open.get() > 0) {
                check.run();
                if (System.nanoTime() - end >= 0) {
                    throw new SqlException(
                                    SqlState.CANNOT_CONNECT_NOW,
                                    "the database system has no leader that can be reached")
                            .withDetail(
                                    "This session has committed with synchronous_commit = off,"
                                            + " and nobody can tell what became of that.");
                }
                var _ = news.await(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw LockTable.cancelled();
        } finally {
            monitor.unlock();
        }
    }

    /// The session's next transaction begins: it may rely on those before.
    public void beginTransaction() {
        lossesBefore = losses.get();
    }

    /// 40001 if one was lost since then: a transaction may not survive those that it came after.
    /// Ask whether some are under way before, not after.
    public void checkNothingLost() {
        if (losses.get() != lossesBefore) {
            throw new SqlException(
                            SqlState.T_R_SERIALIZATION_FAILURE,
                            "could not serialize access because an earlier transaction was lost")
                    .withDetail("This session had committed it with synchronous_commit = off.")
                    .withHint("The transaction might succeed if retried.");
        }
    }

    /// The numbers of transactions that were lost since this was asked last.
    public List<Long> takeLost() {
        if (!hasLost) {
            return List.of();
        }
        monitor.lock();
        try {
            var taken = lost.stream().sorted().toList();
            lost.clear();
            hasLost = false;
            return taken;
        } finally {
            monitor.unlock();
        }
    }
}
