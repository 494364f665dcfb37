package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A commit that is queued for the leader's log, and that lets the next writer of each of its rows
/// go on before the verdict. Thread-safe.
public final class QueuedCommit {

    private final TxnId id;
    private final Map<Key, byte[]> rows;
    private final BooleanSupplier isUndoubted;
    private final CountDownLatch ended = new CountDownLatch(1);

    /// Volatile: written by the thread that ends the transaction.
    private volatile boolean hasCommitted;

    /// @param rows the new value of each row that is released early
    /// @param isUndoubted see [#isUndoubted]; runs under the monitor of the lock table
    public QueuedCommit(TxnId id, Map<Key, byte[]> rows, BooleanSupplier isUndoubted) {
        this.id = id;
        this.rows = rows;
        this.isUndoubted = isUndoubted;
    }

    /// Returns the id of the command. The transaction may yet commit under another id.
    public TxnId id() {
        return id;
    }

    public Set<Key> keys() {
        return rows.keySet();
    }

    public byte[] value(Key row) {
        return Objects.requireNonNull(rows.get(row));
    }

    /// Returns false if the command, or a command that it depends on, may have been refused.
    public boolean isUndoubted() {
        return isUndoubted.getAsBoolean();
    }

    /// Reports that the transaction has ended and has released its locks.
    ///
    /// @param isCommitted whether this node has applied the transaction's commit
    public void end(boolean isCommitted) {
        assert !hasEnded() || hasCommitted == isCommitted : "the outcome of " + id + " changes";
        hasCommitted = isCommitted;
        ended.countDown();
    }

    public boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /// Returns false after the timeout, or if the thread is interrupted.
    public boolean awaitEnd(Duration timeout) {
        try {
            return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public boolean hasCommitted() {
        return hasCommitted;
    }
}
