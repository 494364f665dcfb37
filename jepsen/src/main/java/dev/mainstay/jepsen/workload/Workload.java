package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Checker;
import java.util.List;

/// A pattern of client operations, together with its checkers.
///
/// The runner calls [#begin] once, then runs each of the [#workers] on its own thread through all
/// faults. After the last fault is healed and the workers have stopped, it calls [#finish] once,
/// and passes this workload's history to the [#checkers].
public interface Workload {

    /// As in `--workload`.
    String name();

    /// One line for `--list`: what it does and what it checks.
    String about();

    /// Returns a variant for a shared cluster, which does nothing that other users could notice.
    default Workload harmless() {
        return this;
    }

    /// Before any fault.
    void begin(WorkloadTarget site) throws InterruptedException;

    /// The clients of this workload, not yet started; about two per node.
    List<Worker> workers(WorkloadTarget site);

    /// After the last fault: final reads from every node, recorded like all others. Takes at most a
    /// minute; a call that fails is tried again.
    void finish(WorkloadTarget site) throws InterruptedException;

    List<Checker> checkers();
}
