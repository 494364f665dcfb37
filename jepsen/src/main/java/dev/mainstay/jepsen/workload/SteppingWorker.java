package dev.mainstay.jepsen.workload;

/// A worker whose step is a method of its workload. Only the worker's own thread runs the step.
///
/// @param closing releases the worker's resources; must not throw
record SteppingWorker(double stepsPerSecond, Step action, Runnable closing) implements Worker {

    @FunctionalInterface
    interface Step {
        void run() throws InterruptedException;
    }

    SteppingWorker(double stepsPerSecond, Step action) {
        this(stepsPerSecond, action, () -> {});
    }

    @Override
    public void step() throws InterruptedException {
        action.run();
    }

    @Override
    public void close() {
        closing.run();
    }
}
