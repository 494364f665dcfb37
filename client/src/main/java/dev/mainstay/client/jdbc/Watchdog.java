package dev.mainstay.client.jdbc;

import dev.mainstay.client.internal.Liveness;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Closes the sessions that wait for a silent node, or beyond their deadline. A socket's own
/// timeout would not do: it cannot end a write, nor tell a frozen node from a slow statement. The
/// one thread runs while there are sessions.
final class Watchdog {

    private static final Set<NodeSession> SESSIONS = ConcurrentHashMap.newKeySet();
    private static final AtomicBoolean IS_RUNNING = new AtomicBoolean();

    private Watchdog() {}

    static synchronized void watch(NodeSession session) {
        SESSIONS.add(session);
        if (!IS_RUNNING.get()) {
            // A platform thread, so that an application's blocked virtual threads cannot delay it.
            var thread = new Thread(Watchdog::run, "mainstay-jdbc-watchdog");
            thread.setDaemon(true);
            thread.start();
            IS_RUNNING.set(true);
        }
    }

    static void forget(NodeSession session) {
        SESSIONS.remove(session);
    }

    private static void run() {
        while (goesOn()) {
            // An interrupt would end every further pause at once.
            Thread.interrupted();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Liveness.PROBE_MILLIS / 2));
            SESSIONS.forEach(NodeSession::checkWait);
        }
    }

    private static synchronized boolean goesOn() {
        IS_RUNNING.set(!SESSIONS.isEmpty());
        return IS_RUNNING.get();
    }
}
