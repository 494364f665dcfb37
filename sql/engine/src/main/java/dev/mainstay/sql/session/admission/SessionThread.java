package dev.mainstay.sql.session.admission;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A thread that runs sessions, as other threads see it: whether it wants a processor, or waits.
///
/// @param stat the thread's status in Linux's `/proc`; null on other systems
record SessionThread(Thread thread, @Nullable Path stat) {

    private static final ThreadLocal<SessionThread> CURRENT =
            ThreadLocal.withInitial(() -> new SessionThread(Thread.currentThread(), ownStat()));

    static SessionThread current() {
        return CURRENT.get();
    }

    private static @Nullable Path ownStat() {
        try {
            var proc = Path.of("/proc");
            return proc.resolve(Files.readSymbolicLink(proc.resolve("thread-self")))
                    .resolve("stat");
        } catch (IOException _) {
            return null;
        }
    }

    /// Returns whether the thread waits for an event, such as a row lock, the log or the end of a
    /// sleep. A wait for a mutex does not count: more threads would only lengthen it.
    boolean awaitsEvent() {
        return switch (thread.getState()) {
            case WAITING, TIMED_WAITING, TERMINATED -> !awaitsLock();
            case NEW, RUNNABLE, BLOCKED -> false;
        };
    }

    boolean awaitsMutex() {
        return thread.getState() == Thread.State.BLOCKED || awaitsLock();
    }

    private boolean awaitsLock() {
        var blocker = LockSupport.getBlocker(thread);
        return blocker != null && blocker.getClass().getNestHost() == ReentrantLock.class;
    }

    /// Returns whether the thread sleeps in the kernel. The JVM calls a thread runnable that waits
    /// for the disk or for a socket. Reads a file.
    boolean sleepsInKernel() {
        if (stat == null) {
            return false;
        }
        try {
            // The state follows the thread's name, which is in parentheses.
            var line = Files.readString(stat, StandardCharsets.ISO_8859_1);
            return !line.startsWith(") R", line.lastIndexOf(')'));
        } catch (IOException _) {
            return false;
        }
    }
}
