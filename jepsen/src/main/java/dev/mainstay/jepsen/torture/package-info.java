/// The command `torture`, which runs workloads under faults, checks the history, and leaves a
/// folder with the results. Start at [Torture].
///
/// One thread runs the steps in order. The workers, the fault schedule and the node monitor have
/// their own threads, which have all ended when a run returns. This package checks only what no
/// workload can see: liveness, equal members, fault evidence, logs and unexpected exits.
///
/// - Command line: [Main], [TortureCommand], [RunOptions], [Catalogue], [Signals], [Progress].
/// - Running: [RunDriver], [RunPlan], [Workers], [NodeMonitor], [ExternalCluster].
/// - Checking: [RunReview], [WorkloadChecks], [RunChecks], [EarlyChecker], [EqualMembers],
///   [Journals].
/// - Files: [RunFolder], [RunFiles], [RunFileLines].
@NullMarked
package dev.mainstay.jepsen.torture;

import org.jspecify.annotations.NullMarked;
