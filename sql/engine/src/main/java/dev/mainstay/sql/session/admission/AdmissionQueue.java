package dev.mainstay.sql.session.admission;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// A number of slots, and the threads that wait for one. Thread-safe.
///
/// A semaphore would deadlock as soon as all its holders waited for a lock whose owner is in the
/// queue, and every kind of wait would have to know of it. So a slot is only lent: while others
/// queue, it is *revoked* from a holder that waits for anything, and from any holder after a
/// second. The holder is not told, and goes on without a slot.
///
/// While nobody queues, taking and leaving a slot take no lock.
final class AdmissionQueue {

    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// From these ages of a slot on, it is revoked during a wait in the kernel, during a wait for a
    /// mutex, and in any case.
    private static final long KERNEL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long MUTEX_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long HELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// From this age on, the holder is made to look at its time slice in every [Interrupts#check].
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// So many urgent tickets may pass the first other one.
    private static final int PASSES_MAX = 15;

    private static final int NONE = -1;

    /// One thread's request for a slot.
    static final class Ticket {

        final SessionThread holder = SessionThread.current();

        /// Volatile: written once, by the thread that grants the slot.
        private volatile int slot = NONE;

        /// Written before the ticket enters its slot.
        private long grantedNanos;

        long grantedNanos() {
            return grantedNanos;
        }

        boolean isGranted() {
            return slot != NONE;
        }
    }

    private final AtomicReferenceArray<@Nullable Ticket> slots;
    private final IntSupplier limit;
    private final ScheduledExecutorService timer;

    /// Guarded by `this`, like the next four fields.
    private final ArrayDeque<Ticket> urgent = new ArrayDeque<>();

    private final ArrayDeque<Ticket> others = new ArrayDeque<>();
    private int passes;
    private boolean isSweeping;
    private boolean hasRaised;

    /// The length of both queues. Volatile: written under `this`. A thread that queues looks for a
    /// free slot afterwards, and a thread that frees a slot reads this afterwards, so one of them
    /// sees the other.
    private volatile int waiting;

    /// The slot whose holder the kernel is asked about next. Belongs to the timer.
    private int probed;

    /// Outlasts an overdue slot, so that its holder is reached even after a revocation. Belongs to
    /// the timer.
    private Deadline raisedUntil = Deadline.now();

    /// @param limit how many slots may be granted now, from 1 to `size`. When the limit falls, the
    ///   statements that are already admitted keep their slots
    AdmissionQueue(int size, IntSupplier limit, ScheduledExecutorService timer) {
        this.slots = new AtomicReferenceArray<>(size);
        this.limit = limit;
        this.timer = timer;
    }

    int waiting() {
        return waiting;
    }

    /// Grants a ticket a slot, or queues it. Its thread is unparked when it is granted.
    void enter(Ticket ticket, boolean isUrgent) {
        if (waiting == 0) {
            if (tryGrant(ticket)) {
                return;
            }
            revokeFromWaiters();
        }
        synchronized (this) {
            (isUrgent ? urgent : others).add(ticket);
            waiting = urgent.size() + others.size();
            if (!isSweeping) {
                scheduleSweep();
            }
        }
        dispatch();
    }

    boolean isHeldBy(Ticket ticket) {
        return ticket.isGranted() && ticket.equals(slots.get(ticket.slot));
    }

    /// Frees a ticket's slot, or takes the ticket out of the queue. May be called repeatedly.
    void leave(Ticket ticket) {
        if (!ticket.isGranted()) {
            synchronized (this) {
                var _ = urgent.remove(ticket) || others.remove(ticket);
                waiting = urgent.size() + others.size();
            }
        }
        if (ticket.isGranted() && slots.compareAndSet(ticket.slot, ticket, null)) {
            dispatch();
        }
    }

    private boolean tryGrant(Ticket ticket) {
        ticket.grantedNanos = System.nanoTime();
        // Threads begin at different slots, so that they seldom share a cache line.
        int usable = limit.getAsInt();
        int first = (int) (ticket.holder.thread().threadId() % usable);
        for (int i = 0; i < usable; i++) {
            int slot = (first + i) % usable;
            if (slots.get(slot) == null && slots.compareAndSet(slot, null, ticket)) {
                ticket.slot = slot;
                return true;
            }
        }
        return false;
    }

    private void dispatch() {
        while (waiting > 0) {
            var granted = grantNext();
            if (granted == null) {
                return;
            }
            if (!granted.holder.thread().equals(Thread.currentThread())) {
                LockSupport.unpark(granted.holder.thread());
            }
        }
    }

    private synchronized @Nullable Ticket grantNext() {
        boolean isUrgent = !urgent.isEmpty() && (others.isEmpty() || passes < PASSES_MAX);
        var queue = isUrgent ? urgent : others;
        if (queue.isEmpty() || !tryGrant(queue.getFirst())) {
            return null;
        }
        passes = isUrgent && !others.isEmpty() ? passes + 1 : 0;
        waiting = urgent.size() + others.size() - 1;
        return queue.remove();
    }

    /// Whether a holder is still parked in this queue, and only lacks a processor to wake up.
    private boolean isWaking(Ticket ticket) {
        return ticket.equals(LockSupport.getBlocker(ticket.holder.thread()));
    }

    private void revokeFromWaiters() {
        for (int slot = 0; slot < slots.length(); slot++) {
            var ticket = slots.get(slot);
            if (ticket != null && ticket.holder.awaitsEvent() && !isWaking(ticket)) {
                slots.compareAndSet(slot, ticket, null);
            }
        }
    }

    private void scheduleSweep() {
        var _ = timer.schedule(this::sweep, SWEEP_NANOS, TimeUnit.NANOSECONDS);
        isSweeping = true;
    }

    /// Revokes slots, again and again while any thread queues.
    private void sweep() {
        try {
            revokeFromWaiters();
            revokeFromSleepers();
            if (revokeFromOldest()) {
                raisedUntil = Deadline.in(Duration.ofNanos(OVERDUE_NANOS));
            }
            dispatch();
        } finally {
            synchronized (this) {
                isSweeping = false;
                setRaised(!raisedUntil.hasPassed() && !timer.isShutdown());
                if (waiting > 0 || hasRaised) {
                    scheduleSweep();
                }
            }
        }
    }

    /// Asks the kernel about one holder after the other. That is costly, so it stops at the first
    /// that computes.
    private void revokeFromSleepers() {
        for (int i = 0; i < slots.length(); i++) {
            probed = (probed + 1) % slots.length();
            var ticket = slots.get(probed);
            if (ticket == null
                    || isWaking(ticket)
                    || age(ticket) < (ticket.holder.awaitsMutex() ? MUTEX_NANOS : KERNEL_NANOS)) {
                continue;
            }
            if (!ticket.holder.sleepsInKernel()) {
                return;
            }
            slots.compareAndSet(probed, ticket, null);
        }
    }

    /// Returns whether a holder is overdue.
    private boolean revokeFromOldest() {
        long oldest = 0;
        for (int slot = 0; slot < slots.length(); slot++) {
            var ticket = slots.get(slot);
            long age = ticket == null ? 0 : age(ticket);
            if (age >= HELD_NANOS_MAX) {
                slots.compareAndSet(slot, ticket, null);
            }
            oldest = Math.max(oldest, age);
        }
        return oldest >= OVERDUE_NANOS;
    }

    private static long age(Ticket ticket) {
        return System.nanoTime() - ticket.grantedNanos;
    }

    private void setRaised(boolean isWanted) {
        if (isWanted && !hasRaised) {
            Interrupts.raise();
        } else if (!isWanted && hasRaised) {
            Interrupts.lower();
        }
        hasRaised = isWanted;
    }

    synchronized void close() {
        setRaised(false);
    }
}
