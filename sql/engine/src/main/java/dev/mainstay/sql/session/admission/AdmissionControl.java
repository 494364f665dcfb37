package dev.mainstay.sql.session.admission;

import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/// The slots in which a node's sessions compute. Every statement begins in a slot for short
/// statements, and moves to the slots for long ones when it has used up a time slice. So any number
/// of long statements leaves the short ones their slots. Thread-safe.
public final class AdmissionControl implements AutoCloseable {

    /// Queueing costs a short statement a further context switch, so a pool of the usual size
    /// should never queue.
    private static final int SHORT_EXTRA = 48;

    private static final int SHORT_PER_PROCESSOR = 8;

    private static final int LONG_PER_PROCESSOR = 2;

    final AdmissionQueue shortStatements;
    final AdmissionQueue longStatements;

    /// Volatile: set by the thread that starts the node.
    private volatile BooleanSupplier isStarved = () -> false;

    public AdmissionControl(int processors, ScheduledExecutorService timer) {
        int usual = SHORT_EXTRA + processors * SHORT_PER_PROCESSOR;
        shortStatements =
                new AdmissionQueue(
                        usual, () -> isStarved.getAsBoolean() ? processors + 1 : usual, timer);
        int forLong = processors * LONG_PER_PROCESSOR;
        longStatements = new AdmissionQueue(forLong, () -> forLong, timer);
    }

    /// Sets how this node knows that its threads wait long for a processor. Short statements then
    /// get only enough slots to keep the processors busy. More would not raise the throughput, but
    /// would slow the sessions that hold locks, and the threads that serve other nodes.
    ///
    /// @param isStarved asked at the start of each statement; must not block
    public void watchStarvation(BooleanSupplier isStarved) {
        this.isStarved = isStarved;
    }

    /// Returns how many sessions wait for a slot.
    public int waiting() {
        return shortStatements.waiting() + longStatements.waiting();
    }

    /// Called after the timer was stopped.
    @Override
    public void close() {
        shortStatements.close();
        longStatements.close();
    }
}
