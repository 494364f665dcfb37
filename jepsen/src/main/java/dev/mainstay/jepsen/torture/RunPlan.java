package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.nemesis.FaultPace;
import dev.mainstay.jepsen.nemesis.Nemesis;
import dev.mainstay.jepsen.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// The input of a [RunDriver].
///
/// @param capacity what the machine could do before the nodes started
/// @param prefix the prefix of all keys
/// @param seed the seed of all random choices
/// @param members compares the data of the nodes at the given endpoints; called once the cluster is
///   idle
record RunPlan(
        List<Workload> workloads,
        List<Nemesis> nemeses,
        Timing timing,
        Capacity capacity,
        String prefix,
        long seed,
        Function<List<String>, MemberComparison> members) {

    RunPlan {
        workloads = List.copyOf(workloads);
        nemeses = List.copyOf(nemeses);
    }

    RunPlan lasting(Duration total) {
        return new RunPlan(
                workloads,
                nemeses,
                new Timing(
                        total,
                        timing.recovery(),
                        timing.serving(),
                        timing.call(),
                        timing.finish(),
                        timing.pace()),
                capacity,
                prefix,
                seed,
                members);
    }

    /// The durations of a run.
    ///
    /// @param total the time from the workers' first call to their last
    /// @param recovery the fault-free time at the end of the run
    /// @param serving the time after the last fault within which every node must serve
    /// @param call the time limit of a call
    /// @param finish the time limit of the workloads' final reads
    /// @param pace the pace of the faults
    record Timing(
            Duration total,
            Duration recovery,
            Duration serving,
            Duration call,
            Duration finish,
            FaultPace pace) {

        private static final Duration RECOVERY_MAX = Duration.ofSeconds(15);

        static Timing of(Duration total, FaultPace pace) {
            var third = total.dividedBy(3);
            return new Timing(
                    total,
                    third.compareTo(RECOVERY_MAX) < 0 ? third : RECOVERY_MAX,
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(5),
                    Duration.ofMinutes(3).plus(total.dividedBy(5)),
                    pace);
        }

        /// Returns these durations with the machine's patience. The faults last as long as before.
        Timing on(Capacity capacity) {
            return new Timing(
                    faults().plus(capacity.patience(recovery)),
                    capacity.patience(recovery),
                    capacity.patience(serving),
                    call,
                    capacity.patience(finish),
                    pace.withRecovery(capacity.patience(pace.recovery())));
        }

        Duration faults() {
            return total.minus(recovery);
        }
    }
}
