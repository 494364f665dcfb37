/// Load tools that drive whole clusters from outside, and measure throughput, CPU cost and what
/// survives a fault.
///
/// The measuring loop is confined to one event loop, and everything else blocks its caller. A
/// response is never counted without being checked.
///
/// - `bench/compare`: [Compare], [Target], [Generator], [Phase], [ComparisonReport].
/// - `bench/compare sql`: [CompareSql], [SqlSuites], [SqlRounds], [SqlLoads], [SqlReport],
///   [ThreeZones].
/// - `bench/compare replication`: [ReplicationCost].
/// - `bench/killloop`: [KillLoop], [SqlKillLoop], [AsyncKillLoop], their writers and readers, and
///   [WriteAudit].
/// - `bench/failover`: [CompareFailover], [FailoverTrials], [HaCluster], [FailoverResult].
/// - `bench/figures`: [Figures], [FigureTables].
/// - `bench/soak`: [Soak], [MixedLoad], [Sampler], [Series].
/// - `bench/rolling`: [Callers], [SqlCallers].
@NullMarked
package dev.mainstay.bench.load;

import org.jspecify.annotations.NullMarked;
