package dev.mainstay.sql.session.admission;

import dev.mainstay.sql.session.admission.AdmissionQueue.Ticket;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.BackgroundPacer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One session's part in [AdmissionControl], from a client's first message until the session waits
/// for the client again. Used by the session's thread, except for [#wake].
///
/// Time slices count the thread's processor time. So a statement that mostly waits never becomes a
/// long one, and needs no slot when it wakes for a moment.
public final class Admission {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /// For so many further slices a statement goes before those that have run longer.
    private static final int URGENT_SLICES = 10;

    /// After so many further slices a statement counts as background work.
    private static final int UNPACED_SLICES = 2;

    /// Reading the processor time is a system call, which short statements never make.
    private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// Even the clock is read less often, down to once in so many checks, while checks come fast.
    private static final int STRIDE_MAX = 64;

    private static final long STRIDE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long UNKNOWN = -1;

    private final AdmissionControl control;
    private final Runnable checkInterrupts;
    private boolean isEnabled;

    private AdmissionQueue queue;

    /// Null while the session has nothing to do.
    private @Nullable Ticket ticket;

    /// Volatile: the session's thread sets it while it queues.
    private volatile @Nullable Thread waiter;

    /// How many time slices the session has used up since it entered.
    private long slices;

    private int stride;
    private int skipped;
    private long clockedNanos;
    private long measuredNanos;

    /// The thread's processor time at the first measurement in this slice.
    private long sliceBegan = UNKNOWN;

    /// @param checkInterrupts throws if the statement must end
    public Admission(AdmissionControl control, Runnable checkInterrupts) {
        this.control = control;
        this.checkInterrupts = checkInterrupts;
        this.queue = control.shortStatements;
    }

    /// Subjects the session to admission control. The node's own sessions never queue.
    public void enable() {
        isEnabled = true;
    }

    /// Waits for a slot, unless the session has had one since its last [#leave].
    ///
    /// @param isUrgent whether other sessions may be waiting for this one's locks
    public void enter(boolean isUrgent) {
        if (isEnabled && ticket == null) {
            slices = 0;
            await(control.shortStatements, isUrgent);
        }
    }

    /// Frees the slot before a wait. [#check] takes another if the statement computes again.
    public void release() {
        if (ticket != null) {
            queue.leave(ticket);
        }
    }

    /// Like [#leave], when the client gets ReadyForQuery.
    public void endRequest() {
        if (ticket != null) {
            if (slices == 0) {
                BackgroundBudget.ofThread().noteShortRequest();
            }
            BackgroundPacer.beginWork();
        }
        leave();
    }

    public void leave() {
        release();
        ticket = null;
    }

    /// Lets other sessions run if this one has used its time slice, or computes without a slot.
    public void check() {
        var held = ticket;
        if (held != null && ++skipped >= stride) {
            checkClock(held);
        }
    }

    private void checkClock(Ticket held) {
        if (waiter != null || !held.holder.thread().equals(Thread.currentThread())) {
            return;
        }
        long now = System.nanoTime();
        stride = now - clockedNanos < STRIDE_NANOS ? Math.min(2 * stride + 1, STRIDE_MAX) : 0;
        skipped = 0;
        clockedNanos = now;
        if (now - measuredNanos < MEASURE_NANOS) {
            return;
        }
        measuredNanos = now;
        long total = THREADS.getCurrentThreadCpuTime();
        sliceBegan = sliceBegan == UNKNOWN ? total : sliceBegan;
        long used = total - sliceBegan;
        if (used >= SLICE_NANOS) {
            if (slices >= UNPACED_SLICES) {
                release();
                BackgroundPacer.pace();
            }
            await(control.longStatements, ++slices <= URGENT_SLICES);
        } else if (used >= MEASURE_NANOS
                && queue.equals(control.shortStatements)
                && !queue.isHeldBy(held)) {
            long began = sliceBegan;
            await(queue, true);
            sliceBegan = began;
        }
    }

    private void await(AdmissionQueue next, boolean isUrgent) {
        release();
        var wanted = new Ticket();
        ticket = wanted;
        queue = next;
        next.enter(wanted, isUrgent);
        if (!wanted.isGranted()) {
            park(wanted);
        }
        sliceBegan = UNKNOWN;
        measuredNanos = wanted.grantedNanos();
        stride = 0;
        skipped = 0;
    }

    private void park(Ticket wanted) {
        waiter = Thread.currentThread();
        try {
            while (!wanted.isGranted() && !Thread.currentThread().isInterrupted()) {
                checkInterrupts.run();
                // The check may have waited, and so have used up the wake-up.
                if (!wanted.isGranted()) {
                    LockSupport.park(wanted);
                }
            }
        } finally {
            waiter = null;
            if (!wanted.isGranted()) {
                release();
            }
        }
    }

    /// Makes a session that queues check for interrupts. Any thread.
    public void wake() {
        var thread = waiter;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }
}
