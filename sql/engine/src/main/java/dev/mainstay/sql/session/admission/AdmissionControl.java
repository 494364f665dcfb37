package dev.mainstay.sql.session.admission;

import java.util.concurrent.ScheduledExecutorService;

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

    public AdmissionControl(int processors, ScheduledExecutorService timer) {
        shortStatements = new AdmissionQueue(SHORT_EXTRA + processors * SHORT_PER_PROCESSOR, timer);
        longStatements = new AdmissionQueue(processors * LONG_PER_PROCESSOR, timer);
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
