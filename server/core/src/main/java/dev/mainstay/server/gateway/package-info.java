/// Decides where and when a request runs (here or on the leader, now or after a wait) and reports
/// its outcome. All client APIs use [Gateway]; start there and at its implementation
/// [GroupGateway].
///
/// - Writes: [PendingCommands], [PendingCommand], [Outcome], [TxnIds], [ReadAhead],
///   [CommandFootprints], [CommandRoute], [SettingWrites], [WriteFence].
/// - Reads: [ReadBarriers], [Readiness], [Freshness], [CatchUpCheck].
/// - Leases: [Leases], [GroupLeases], [LeaseClock], [LeaseExpiry].
/// - Members: [Members], [GroupMembers], [MemberChange], [MemberAnnouncements], [FormatGate],
///   [MemberReports], [CascadingReplicas], [Downstream], [StandbyAddresses].
/// - Old data: [Retention], [FullDiskPoll], [HistoryLimits], [SeenRevisions], [BoundedClock].
/// - The cluster's time: [ClusterClock], [ClockComparison].
/// - Wiring: [GroupListener], [Leadership], [GatewayScheduler], [PeerCalls].
///
/// Threads: any thread may call, nothing blocks unless it says so, and callbacks run on the event
/// loop.
@NullMarked
package dev.mainstay.server.gateway;

import org.jspecify.annotations.NullMarked;
