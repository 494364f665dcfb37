package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Tracks one session's asynchronous commits until their outcomes are known. The session's thread
/// begins and awaits them; any thread reports an outcome.
public final class SessionAsyncCommits {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ReentrantLock monitor = new ReentrantLock();
    private final Condition news = monitor.newCondition();

    /// The ids of lost transactions that have not been reported yet. Guarded by `monitor`.
    private final List<Long> lost = new ArrayList<>();

    /// The number of commits in flight. Changed under `monitor`.
    private final AtomicInteger open = new AtomicInteger();

    /// Changed under `monitor`; volatile so that it can be checked without the lock.
    private volatile boolean hasLost;

    /// The total number of lost commits.
    private final AtomicInteger losses = new AtomicInteger();

    /// The term of the last asynchronous commit. Only the session's thread uses this field and the
    /// next.
    private long term;

    private int lossesBefore;

    /// Identifies the committing session, for the report of lost commits.
    public record Author(String database, String user, int processId) {}

    /// Whether the session has ever committed asynchronously.
    public boolean isUsed() {
        return term != 0;
    }

    /// Whether the outcome of any commit is still unknown.
    public boolean isInFlight() {
        return open.get() > 0;
    }

    public long term() {
        return term;
    }

    public void begin(long now) {
        term = now;
        monitor.lock();
        try {
            open.incrementAndGet();
        } finally {
            monitor.unlock();
        }
    }

    /// Records the outcome of one commit.
    public void end(long id, boolean isLost) {
        monitor.lock();
        try {
            if (isLost) {
                lost.add(id);
                hasLost = true;
                losses.incrementAndGet();
            }
            // This comes last, so that a thread which sees no commit in flight also sees the
            // losses.
            open.decrementAndGet();
            news.signalAll();
        } finally {
            monitor.unlock();
        }
    }

    /// Waits until every commit is applied on this node or lost. Fails with 57P03 after ten
    /// seconds.
    public void await() {
        if (isInFlight() && !ClusterWait.of(WaitEvent.WAL_WRITE, PATIENCE).until(this::awaitNews)) {
            throw StatementErrors.noLeader()
                    .withDetail(
                            "This session has committed with synchronous_commit = off,"
                                    + " and nobody can tell what became of that.");
        }
    }

    private boolean awaitNews(long nanos) throws InterruptedException {
        monitor.lock();
        try {
            for (long left = nanos; isInFlight() && left > 0; ) {
                left = news.awaitNanos(left);
            }
            return !isInFlight();
        } finally {
            monitor.unlock();
        }
    }

    /// Marks the start of the session's next transaction, which may depend on the earlier ones.
    public void beginTransaction() {
        lossesBefore = losses.get();
    }

    /// Throws 40001 if a commit was lost since [#beginTransaction]: a transaction must not survive
    /// its predecessors. Call [#isInFlight] before this method, not after it.
    public void checkNothingLost() {
        if (losses.get() != lossesBefore) {
            throw SqlErrors.serializationFailure(
                            "could not serialize access because an earlier transaction was lost")
                    .withDetail("This session had committed it with synchronous_commit = off.")
                    .withHint("The transaction might succeed if retried.");
        }
    }

    /// Returns the ids of the transactions that were lost since the last call.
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
