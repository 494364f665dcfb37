package dev.mainstay.sql.memory;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Makes the memory limit hold for code that never checks for interrupts. Runs on its own thread.
///
/// While the heap is short, a session that checks waits for room after each megabyte. A session
/// that allocates several megabytes without waiting is a runaway. The watchdog suspends a runaway
/// and waits for room on its behalf. If the session is chosen to give way, the watchdog throws an
/// `OutOfMemoryError` in it, which the session reports as 53200.
///
/// Waiting for the JVM's own `OutOfMemoryError` would not do: a full heap fails the allocations of
/// all threads, those of the log and the store too.
final class HeapWatchdog {

    /// Shorter than a collection that promotes much, so the watchdog wakes when that one ends.
    private static final long POLL_NANOS = 20_000_000;

    private static final long SHORTAGE_POLL_NANOS = 1_000_000;
    private static final long RUNAWAY_BYTES = 8 << 20;
    private static final String ENGINE = "dev.mainstay.sql.";

    /// Code that an error may leave at any instruction. It changes the state of its own statement
    /// only; it fills shared caches under a monitor, or by a single store.
    private static final List<String> ABORTABLE =
            List.of(
                    "analyze.",
                    "ast.",
                    "catalog.system.",
                    "copy.",
                    "deparse.",
                    "execute.expression.",
                    "execute.node.",
                    "function.",
                    "parse.",
                    "plan.",
                    "query.",
                    "row.",
                    "type.");

    private static final String SESSION_FUNCTIONS = ENGINE + "function.session.";
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final NodeHeap heap;
    private final List<GarbageCollectorMXBean> collectors =
            ManagementFactory.getGarbageCollectorMXBeans();

    /// Where each session stood when it last asked for room, or when the heap last had room.
    private final Map<HeapUser, Mark> marks = new HashMap<>();

    /// @param request identifies the session's last request for room
    /// @param wasShort whether the session had to ask for room from then on
    private record Mark(long request, long allocated, boolean wasShort) {}

    private record Runaway(HeapUser user, Thread thread) {}

    private HeapWatchdog(NodeHeap heap) {
        this.heap = heap;
    }

    /// Watches the heap until the returned thread is interrupted.
    static Thread start(NodeHeap heap) {
        var thread = new Jvmti.NativeCaller(() -> new HeapWatchdog(heap).run());
        thread.setName("heap-watchdog");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void run() {
        Jvmti.bind();
        // Loads the classes now, since a suspended thread may hold a class loader's lock.
        var _ = isAbortable(Thread.currentThread());
        var _ = Runaway.class.getName();
        long seen = -1;
        while (!Thread.currentThread().isInterrupted()) {
            long count = collections();
            if (count != seen) {
                seen = count;
                heap.noteShortage();
            }
            boolean isShort = heap.isShort();
            watch(isShort);
            LockSupport.parkNanos(isShort ? SHORTAGE_POLL_NANOS : POLL_NANOS);
        }
    }

    private long collections() {
        long count = 0;
        for (var collector : collectors) {
            count += collector.getCollectionCount();
        }
        return count;
    }

    /// Suspends all runaways before it inspects any, since the others would allocate meanwhile.
    private void watch(boolean isShort) {
        boolean isCritical = isShort && heap.isCritical();
        var suspended = new ArrayList<Runaway>();
        for (var user : heap.users().all()) {
            var thread = user.runningThread();
            if (thread != null && isRunaway(user, isShort, isCritical) && Jvmti.suspend(thread)) {
                suspended.add(new Runaway(user, thread));
            }
        }
        var abortable = new ArrayList<Runaway>();
        for (var runaway : suspended) {
            if (runaway.thread.equals(runaway.user.runningThread())
                    && isAbortable(runaway.thread)) {
                abortable.add(runaway);
            } else {
                // The next poll tries again.
                Jvmti.resume(runaway.thread);
            }
        }
        for (var runaway : abortable) {
            marks.remove(runaway.user);
            // The wait may be long, and new runaways must be suspended meanwhile.
            Thread.ofPlatform()
                    .name("heap-relief")
                    .daemon()
                    .start(() -> relieve(runaway.user, runaway.thread));
        }
        marks.keySet().removeIf(user -> user.runningThread() == null);
    }

    /// @param isCritical there is no time to see whether the session asks for room by itself
    private boolean isRunaway(HeapUser user, boolean isShort, boolean isCritical) {
        var now = new Mark(user.lastRequest(), user.allocated(), isShort);
        var mark = marks.get(user);
        if (mark == null
                || !(isCritical || (isShort && mark.wasShort))
                || mark.request != now.request
                || mark.allocated > now.allocated) {
            marks.put(user, now);
            return false;
        }
        return now.allocated - mark.allocated >= RUNAWAY_BYTES;
    }

    private void relieve(HeapUser user, Thread thread) {
        try {
            heap.relieve(user);
            if (user.isStopped()) {
                Jvmti.throwIn(thread, new OutOfMemoryError("the statement held the most memory"));
            }
        } finally {
            Jvmti.resume(thread);
        }
    }

    /// Whether the thread holds no monitor, initializes no class, and runs [#ABORTABLE] code or a
    /// plain method of the JDK that such code has called.
    private static boolean isAbortable(Thread thread) {
        var info = THREADS.getThreadInfo(new long[] {thread.threadId()}, true, false)[0];
        if (info == null || info.getLockedMonitors().length > 0) {
            return false;
        }
        String innermost = null;
        for (var frame : info.getStackTrace()) {
            if (frame.getMethodName().equals("<clinit>")) {
                return false;
            }
            if (innermost == null && !isPlainJdkCode(frame)) {
                innermost = frame.getClassName();
            }
        }
        return innermost != null && isAbortable(innermost);
    }

    private static boolean isPlainJdkCode(StackTraceElement frame) {
        var name = frame.getClassName();
        return "java.base".equals(frame.getModuleName())
                && !name.startsWith("java.util.concurrent.")
                && !name.startsWith("java.lang.Thread");
    }

    private static boolean isAbortable(String className) {
        if (className.startsWith(ENGINE) && !className.startsWith(SESSION_FUNCTIONS)) {
            for (var name : ABORTABLE) {
                if (className.startsWith(name, ENGINE.length())) {
                    return true;
                }
            }
        }
        return false;
    }
}
