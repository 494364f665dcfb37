package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.admission.Admission;
import dev.mainstay.sql.session.admission.AdmissionControl;
import dev.mainstay.sql.txn.SnapshotTooOld;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Whether the running statement must be cancelled, and why. Any thread requests a cancellation,
/// and the session's thread acts on it. A request is ignored while the session waits for its
/// client. It is kept if the client's message has arrived and only waits for a thread or a
/// processor, which can take seconds on an overloaded node.
///
/// A client's messages run in several steps: parsing, binding, and each statement. A cancel request
/// that one step has not noticed, or that comes between two steps, ends the next step.
public final class Cancellation {

    static final String BY_USER = "canceling statement due to user request";
    static final String BY_TIMEOUT = "canceling statement due to statement timeout";

    /// Wakes the session's thread from a lock wait.
    private final Runnable wake;

    private final BooleanSupplier hasUnreadInput;

    final Admission admission;

    /// The session's thread while it waits for the cluster. Volatile: written by that thread.
    volatile @Nullable Thread waiting;

    private volatile boolean isRunning;
    private volatile long begunNanos;
    private volatile boolean isWriting;
    private volatile @Nullable String reason;

    /// Whether the session works on its client's messages. Volatile: written under `this` by the
    /// session's thread.
    private volatile boolean isBusy;

    /// Whether a user's request has ended no step yet. Volatile: any thread sets it under `this`.
    private volatile boolean isPending;

    Cancellation(Runnable wake, BooleanSupplier hasUnreadInput, AdmissionControl control) {
        this.hasUnreadInput = hasUnreadInput;
        this.wake = wake;
        this.admission = new Admission(control, this::checkInterrupts);
    }

    /// Notes that the session has read a message.
    void beginWork() {
        if (!isBusy) {
            synchronized (this) {
                isBusy = true;
            }
        }
    }

    /// Notes that the session turns to its client, and forgets a request that has come too late.
    ///
    /// @param isReady whether the client gets ReadyForQuery. Otherwise the rest of its messages may
    ///   have arrived, and the request is kept for them
    void endWork(boolean isReady) {
        if (isBusy) {
            synchronized (this) {
                isBusy = false;
                isPending = isPending && !isReady && hasUnreadInput.getAsBoolean();
            }
        }
    }

    /// Begins a step. Throws if a cancel request is pending.
    synchronized void begin() {
        end();
        reason = null;
        if (isPending) {
            isPending = false;
            throw new SqlException(SqlState.QUERY_CANCELED, BY_USER);
        }
        isWriting = false;
        begunNanos = System.nanoTime();
        isRunning = true;
    }

    /// Lets requests end the implicit commit that follows the last statement.
    synchronized void beginCommit() {
        end();
        reason = null;
        isRunning = true;
        if (isPending) {
            reason = BY_USER;
            Interrupts.raise();
        }
    }

    /// Runs `wait` so that a request ends only the wait, also within a step that is running.
    void runCancellable(Runnable wait) {
        boolean isNested = isRunning;
        if (!isNested) {
            begin();
        }
        try {
            wait.run();
        } catch (SqlException e) {
            forgetReason();
            throw e;
        } finally {
            if (!isNested) {
                end();
            }
        }
    }

    private synchronized void forgetReason() {
        if (reason != null) {
            Interrupts.lower();
            reason = null;
        }
    }

    /// Returns the time since the last statement began.
    long ageNanos() {
        return System.nanoTime() - begunNanos;
    }

    /// Notes that the statement, or one that it has called, is of a kind that writes. It may read
    /// for hours before its first write.
    public void noteWriting() {
        isWriting = true;
    }

    /// Whether the last statement writes. That includes the commit that follows it at a Sync.
    boolean isWriting() {
        return isWriting;
    }

    /// Ends the step. A later request can only end the next step.
    public synchronized void end() {
        if (isRunning && reason != null) {
            Interrupts.lower();
        }
        isRunning = false;
    }

    void request(String why) {
        synchronized (this) {
            isPending |= why.equals(BY_USER) && (isBusy || hasUnreadInput.getAsBoolean());
            if (!isRunning) {
                return;
            }
            if (reason == null) {
                Interrupts.raise();
            }
            reason = why;
        }
        wake.run();
    }

    /// Throws if the statement is cancelled or otherwise interrupted. On an overloaded node, may
    /// first let other sessions run.
    public void check() {
        admission.check();
        checkInterrupts();
    }

    private void checkInterrupts() {
        checkReason();
        Interrupts.check();
    }

    void checkReason() {
        var why = reason;
        if (why != null && isRunning) {
            isPending = false;
            throw new SqlException(SqlState.QUERY_CANCELED, why);
        }
    }

    /// Puts the reason into a cancellation error, since the transaction layer does not know it.
    SqlException explain(SqlException error) {
        var why = reason;
        if (why == null || error.state() != SqlState.QUERY_CANCELED) {
            return error;
        }
        return why.equals(SnapshotTooOld.MESSAGE)
                ? SnapshotTooOld.error()
                : new SqlException(SqlState.QUERY_CANCELED, why, error.fields());
    }
}
