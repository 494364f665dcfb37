package dev.mainstay.simulator.run;

import dev.mainstay.jepsen.workload.Worker;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/// A worker that leaves out most of its steps while nothing happens. Calls cost most of a
/// simulation's processor time, and they find most when a fault begins or ends.
///
/// @param isEventful whether a fault is about to begin, or has just begun or ended
/// @param calmPercent the share of steps at other times
record PacedWorker(Worker worker, BooleanSupplier isEventful, int calmPercent) implements Worker {

    @Override
    public void step() throws InterruptedException {
        if (isEventful.getAsBoolean() || ThreadLocalRandom.current().nextInt(100) < calmPercent) {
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
