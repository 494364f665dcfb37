package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.support.Threads;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Logs the waits of a session that outlast `deadlock_timeout`, for `log_lock_waits`.
///
/// The node's timer polls the session, because a wait may happen in the lock table of another node,
/// and because taking a lock then costs nothing more. So a logged time may be one tick too long.
public final class LockWaitLog {

    /// A wait that was logged.
    ///
    /// @param endedMillis when a poll first found the wait over, or 0
    private record Wait(LockStatus lock, String description, long endedMillis) {}

    private final SessionContext context;
    private final SessionLog log;
    private final AtomicReference<@Nullable Wait> logged = new AtomicReference<>();
    private final AtomicBoolean isPolling = new AtomicBoolean();

    LockWaitLog(SessionContext context, SessionLog log) {
        this.context = context;
        this.log = log;
    }

    /// Checks a busy session. Called by the timer; never blocks.
    public void poll() {
        var settings = log.publishedSettings();
        if (settings != null
                && settings.logsLockWaits
                && (logged.get() != null || hasRunLong())
                && isPolling.compareAndSet(false, true)) {
            Threads.virtual("sql-lock-wait")
                    .start(() -> {
                        try {
                            check();
                        } catch (SqlException _) {
                            // The leader is out of reach, and the next poll asks again.
                        } finally {
                            isPolling.set(false);
                        }
                    });
        }
    }

    private boolean hasRunLong() {
        return SessionClock.micros() - context.env.statementMicros() >= thresholdMillis() * 1_000;
    }

    private long thresholdMillis() {
        return context.settings.number("deadlock_timeout");
    }

    private void check() {
        var lock = context.awaitedLock();
        var wait = logged.get();
        long now = System.currentTimeMillis();
        if (wait != null && wait.endedMillis != 0) {
            finish();
        } else if (wait != null) {
            if (lock == null || !lock.request().equals(wait.lock.request())) {
                // If the wait has failed, the session's thread says so before the next poll.
                logged.compareAndSet(wait, new Wait(wait.lock, wait.description, now));
            }
        } else if (lock != null && now - lock.sinceMillis() >= thresholdMillis()) {
            var blockers = context.node.blockers(context.processId);
            var begun = new Wait(lock, describe(lock, blockers), 0);
            logged.set(begun);
            if (blockers.isEmpty() || context.awaitedLock() == null) {
                // The wait has just ended, and nobody knows how.
                forget();
                return;
            }
            var list = blockers.stream().map(String::valueOf).collect(Collectors.joining(", "));
            log.writeWithStatement(
                    message("still waiting for", begun, now),
                    (blockers.size() == 1 ? "Blocked by process " : "Blocked by processes ")
                            + list
                            + ".");
        }
    }

    private static String describe(LockStatus lock, List<Integer> blockers) {
        if (!lock.isAdvisory()) {
            return lock.describe(blockers.isEmpty() ? 0 : blockers.getFirst());
        }
        var name = SessionLocks.Name.of(lock);
        return (SessionLocks.isShared(lock) ? "ShareLock" : "ExclusiveLock")
                + String.format(
                        Locale.ROOT,
                        " on advisory lock [%d,%d,%d,%d]",
                        lock.database(),
                        name.number() >>> 32,
                        name.number() & 0xFFFF_FFFFL,
                        name.isPair() ? 2 : 1);
    }

    /// Logs that the lock of a logged wait was granted. Any thread.
    void finish() {
        var wait = logged.get() == null ? null : logged.getAndSet(null);
        if (wait != null) {
            long ended = wait.endedMillis == 0 ? System.currentTimeMillis() : wait.endedMillis;
            log.writeWithStatement(message("acquired", wait, ended), null);
        }
    }

    /// Forgets a wait because its statement has failed.
    public void forget() {
        logged.set(null);
    }

    private String message(String event, Wait wait, long nowMillis) {
        return String.format(
                Locale.ROOT,
                "process %d %s %s after %d.000 ms",
                context.processId,
                event,
                wait.description,
                nowMillis - wait.lock.sinceMillis());
    }
}
