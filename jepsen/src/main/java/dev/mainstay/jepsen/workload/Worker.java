package dev.mainstay.jepsen.workload;

/// One client of a workload, driven by one thread.
public interface Worker extends AutoCloseable {

    /// Makes one call, or a short bounded sequence of calls, and records it. Throws only when
    /// interrupted: a failed call is part of the history.
    void step() throws InterruptedException;

    /// Returns the maximum rate of [#step]. The runner waits between steps.
    double stepsPerSecond();

    @Override
    void close();
}
