package dev.mainstay.sql.error;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's `CHECK_FOR_INTERRUPTS`: a point at which a statement can be aborted from outside,
/// by a cancel request, by its timeout, or because the heap is nearly full. Thread-safe.
///
/// Code needs no session to call [#check], and the call costs two reads while nothing is pending.
/// Call it in every loop or recursion whose length the client chooses, but never while a structure
/// that sessions share is half changed.
public final class Interrupts {

    private static final ThreadLocal<@Nullable Runnable> HANDLER = new ThreadLocal<>();

    /// The number of pending interrupts in the whole process. While it is not 0, threads run their
    /// handlers.
    private static final AtomicInteger PENDING = new AtomicInteger();

    /// Cleared by every full garbage collection, and replaced by the thread that notices it. A
    /// young collection that promotes the reference does not clear it.
    private static volatile WeakReference<Object> canary = new WeakReference<>(new Object());

    private Interrupts() {}

    /// Throws the `SqlException` with which this thread's statement must end, if there is one.
    public static void check() {
        if (PENDING.get() != 0 || canary.refersTo(null)) {
            handle();
        }
    }

    private static void handle() {
        var handler = HANDLER.get();
        if (handler == null) {
            return;
        }
        try {
            handler.run();
        } catch (SqlException e) {
            // A class whose initializer throws is lost to all sessions until the node restarts.
            if (!isInClassInitializer()) {
                throw e;
            }
        }
    }

    private static boolean isInClassInitializer() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    /// Sets what [#check] runs on this thread, and returns the handler that it had.
    public static @Nullable Runnable setHandler(@Nullable Runnable handler) {
        var before = HANDLER.get();
        HANDLER.set(handler);
        return before;
    }

    /// Runs work that [#check] must not abort, like PostgreSQL's `HOLD_INTERRUPTS`. A pending
    /// interrupt takes effect at the first check afterwards.
    public static void hold(Runnable work) {
        var handler = setHandler(null);
        try {
            work.run();
        } finally {
            setHandler(handler);
        }
    }

    /// Returns whether nothing may abort this thread's work, as within [#hold].
    public static boolean areHeld() {
        return HANDLER.get() == null;
    }

    /// Makes every [#check] run its thread's handler, until [#lower] is called as often.
    public static void raise() {
        PENDING.incrementAndGet();
    }

    public static void lower() {
        PENDING.decrementAndGet();
    }

    /// Runs `reaction` if garbage was collected since it last ran. Every calling thread runs it
    /// until one has finished, so that no thread keeps allocating while another is still measuring.
    public static void afterCollection(Runnable reaction) {
        var seen = canary;
        if (seen.refersTo(null)) {
            // Created first, so that a collection during the reaction is not missed.
            var next = new WeakReference<>(new Object());
            reaction.run();
            canary = next;
        }
    }
}
