package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Checker;
import java.sql.Driver;
import java.util.List;

/// A pattern of client operations, together with its checkers.
///
/// The runner calls [#begin] once, then runs each of the [#workers] on its own thread through all
/// faults. After the last fault is healed and the workers have stopped, it calls [#finish] once,
/// and passes this workload's history to the [#checkers].
public interface Workload {

    /// Returns the name that `--workload` accepts.
    String name();

    /// Returns one line for `--list` that says what the workload does and checks.
    String about();

    /// Returns whether the workload keeps the nodes so busy that it runs only if `--workload` names
    /// it.
    default boolean isHeavy() {
        return false;
    }

    /// Returns whether a run that names no workload has this one.
    default boolean runsByDefault() {
        return !isHeavy();
    }

    /// Returns whether the workload changes the cluster as a whole, and so never runs on a user's
    /// own cluster.
    default boolean needsThrowAwayCluster() {
        return false;
    }

    /// Returns whether the workload judges how long its calls take. Its workers then get platform
    /// threads, because a virtual thread queues behind all other workers, even while it holds a
    /// lock.
    default boolean judgesTime() {
        return false;
    }

    /// Returns a variant for a shared cluster, which does nothing that other users could notice.
    default Workload harmless() {
        return this;
    }

    /// Returns a variant that uses this copy of Mainstay's JDBC driver, which has a planted bug.
    default Workload withDriver(Driver driver) {
        return this;
    }

    /// Prepares the cluster, for example by creating tables. Called before any fault.
    void begin(WorkloadTarget site) throws InterruptedException;

    /// Creates this workload's clients, about two per node, without starting them.
    List<Worker> workers(WorkloadTarget site);

    /// Makes the final reads on every node after the last fault, and records them like other calls.
    /// Must retry failed calls, and take at most a minute plus a tenth of the run.
    void finish(WorkloadTarget site) throws InterruptedException;

    List<Checker> checkers();
}
