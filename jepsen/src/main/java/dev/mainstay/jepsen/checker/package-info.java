/// The checkers, each of which searches a history for violations of one guarantee. Start at
/// [Checker].
///
/// A checker sees only the history, uses no other clock, and always gives the same verdict for the
/// same history. A call with an unknown outcome may have happened. A checker that cannot decide
/// says so, and the run fails.
///
/// - Results: [CheckerVerdict], [Anomaly], [Findings].
/// - Linearizability: [Linearizability], [LinearizationSearch], [Model], [RegisterModel],
///   [Shrinking].
/// - Isolation: [ListAppend], [Transactions], [VersionOrder], [Observations], [DependencyGraph],
///   [Cycles].
/// - One workload each: [BankChecker], [CounterChecker], [SetChecker], [RulesChecker],
///   [LeaseChecker], [LockChecker], [WatchChecker], [ReadModesChecker], [LargeTransactionChecker],
///   [IndexChecker], [FreshnessChecker], [HotRowChecker], and over [GroupWrites] the
///   [LogicalStreamChecker] and the [RestoreChecker].
/// - All workloads: [Availability], [RecoveryChecker], [RevisionFloor].
@NullMarked
package dev.mainstay.jepsen.checker;

import org.jspecify.annotations.NullMarked;
