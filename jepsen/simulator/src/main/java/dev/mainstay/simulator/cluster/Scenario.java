package dev.mainstay.simulator.cluster;

import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.history.RunHistory;
import dev.mainstay.server.config.BadConfig;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// What the clients and the operator do in one simulation.
public interface Scenario {

    List<SimulatedNode> nodes();

    /// Starts the nodes, works beside the faults, and returns when all is healed. Runs on a
    /// simulated thread, and reports to the [Trace].
    void run(Recorder recorder)
            throws BadConfig, IOException, InterruptedException, ExecutionException;

    /// Judges the history after the simulation.
    default void check(RunHistory history) {}
}
