package dev.mainstay.jepsen.torture;

import dev.mainstay.client.Database;
import dev.mainstay.client.Mainstay;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.nemesis.Clocks;
import dev.mainstay.jepsen.workload.WorkloadTarget;
import java.time.Duration;
import java.util.List;

/// The connection that all workers share.
final class Clients implements AutoCloseable {

    // Each attempt gets this fraction of a call's time, so that a call can move on from an
    // unresponsive node.
    private static final int ATTEMPTS_PER_CALL = 4;

    private final List<String> endpoints;
    private final Database database;
    private final Duration call;

    private Clients(List<String> endpoints, Database database, Duration call) {
        this.endpoints = endpoints;
        this.database = database;
        this.call = call;
    }

    /// Connects without waiting for any node to respond.
    static Clients connect(List<String> endpoints, Duration call) {
        var database =
                Mainstay.builder(endpoints.toArray(String[]::new))
                        .timeout(call)
                        .attemptTimeout(call.dividedBy(ATTEMPTS_PER_CALL))
                        // Nodes advertise host names that only other nodes can resolve.
                        .discovers(false)
                        .connect();
        return new Clients(endpoints, database, call);
    }

    WorkloadTarget site(Recorder recorder, RunPlan plan, Arena arena) {
        var pinned = endpoints.stream().map(database::pinned).toList();
        return new WorkloadTarget(
                endpoints,
                arena.voters(),
                database,
                pinned,
                recorder,
                plan.seed(),
                plan.prefix(),
                call,
                plan.timing().total(),
                arena.archive(),
                arena.clocks().map(Clocks::slownessPercent).orElse(0));
    }

    Database database() {
        return database;
    }

    @Override
    public void close() {
        database.close();
    }
}
