package dev.mainstay.support;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Keeps the calling thread's work within the [BackgroundBudget]. **The methods may pause for up to
/// 100 ms,** so the caller must hold no mutex that short transactions need.
public final class BackgroundPacer {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final ThreadLocal<BackgroundPacer> OF_THREAD =
            ThreadLocal.withInitial(BackgroundPacer::new);

    /// The processor time is read this often.
    private static final long INTERVAL_NANOS = 4_000_000;

    /// After so long without a reading, a pooled thread may have done other work.
    private static final long STALE_NANOS = 500_000_000;

    private BooleanSupplier isAwaited = () -> false;
    private long readAt = System.nanoTime() - STALE_NANOS;
    private long threadNanos;

    /// See [#beginWork].
    private long beganAt = readAt;

    private BackgroundPacer() {}

    /// Exempts this thread while other sessions wait for its locks, since a pause would only
    /// lengthen their waits. Returns the condition that the thread had.
    public static BooleanSupplier exemptWhile(BooleanSupplier isAwaited) {
        var pacer = OF_THREAD.get();
        var before = pacer.isAwaited;
        pacer.isAwaited = isAwaited;
        return before;
    }

    /// Notes that this thread turns to new work, which gives way only once a later short request
    /// has ended. So a lone session does not give way to its own earlier statements.
    public static void beginWork() {
        var pacer = OF_THREAD.get();
        pacer.beganAt = System.nanoTime();
        pacer.readAt = pacer.beganAt - STALE_NANOS;
    }

    /// Returns work for another thread that helps this one, and is exempt whenever this one is.
    public static Runnable forWorker(Runnable work) {
        var isAwaited = OF_THREAD.get().isAwaited;
        return () -> {
            beginWork();
            var before = exemptWhile(isAwaited);
            try {
                work.run();
            } finally {
                exemptWhile(before);
            }
        };
    }

    /// Returns whether this thread must give way to short transactions.
    public static boolean isYielding() {
        var pacer = OF_THREAD.get();
        var budget = BackgroundBudget.OF_PROCESS;
        return budget.hasRequestAfter(pacer.beganAt)
                && budget.isLimited()
                && !pacer.isAwaited.getAsBoolean();
    }

    /// Returns how many rows the next command of bulk work may change.
    public static int rowsPerCommand(int most) {
        return isYielding() ? Math.min(most, BackgroundBudget.OF_PROCESS.rowsPerCommand()) : most;
    }

    /// Pays for what this thread has computed since the last call. Most calls only read the clock.
    public static void pace() {
        var pacer = OF_THREAD.get();
        long age = System.nanoTime() - pacer.readAt;
        if (age >= INTERVAL_NANOS) {
            ThreadOwner.check();
            long before = pacer.threadNanos;
            pacer.threadNanos = THREADS.getCurrentThreadCpuTime();
            if (age < STALE_NANOS && isYielding()) {
                pause(BackgroundBudget.OF_PROCESS.spend(pacer.threadNanos - before));
            }
            pacer.readAt = System.nanoTime();
        }
    }

    /// Like [#pace], and also pays for a command that has waited so long for its verdict.
    public static void paceCommand(long nanos) {
        if (isYielding()) {
            pause(BackgroundBudget.OF_PROCESS.spendOnCommand(nanos));
            pace();
        }
    }

    /// A cancel request may end the pause early. The debt then lengthens the next pause.
    private static void pause(long nanos) {
        if (nanos > 0) {
            LockSupport.parkNanos(nanos);
        }
    }
}
