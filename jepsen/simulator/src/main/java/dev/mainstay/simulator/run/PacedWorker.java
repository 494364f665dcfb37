package dev.mainstay.simulator.run;

import dev.mainstay.jepsen.workload.Worker;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/// A worker that leaves out most of its steps while nothing happens. Calls cost most of a
/// simulation's processor time, and they find most when a fault begins or ends.
///
/// The remaining steps are evenly spaced. A checker of time would blame the cluster for a long gap.
final class PacedWorker implements Worker {

    private final Worker worker;
    private final BooleanSupplier isEventful;
    private final int calmPercent;
    private int earnedPercent = ThreadLocalRandom.current().nextInt(100);

    /// @param isEventful whether a fault is about to begin, or has just begun or ended
    /// @param calmPercent the share of steps at other times
    PacedWorker(Worker worker, BooleanSupplier isEventful, int calmPercent) {
        this.worker = worker;
        this.isEventful = isEventful;
        this.calmPercent = calmPercent;
    }

    @Override
    public void step() throws InterruptedException {
        earnedPercent += isEventful.getAsBoolean() ? 100 : calmPercent;
        if (earnedPercent >= 100) {
            earnedPercent -= 100;
            worker.step();
        }
    }

    @Override
    public double stepsPerSecond() {
        return worker.stepsPerSecond();
    }

    @Override
    public void close() {
        worker.close();
    }
}
