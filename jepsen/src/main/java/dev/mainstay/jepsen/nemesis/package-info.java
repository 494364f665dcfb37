/// The nemeses, which inject faults into a cluster, heal them, and collect evidence that they took
/// effect. Start at [Nemesis] and [FaultSchedule].
///
/// - What faults act on: [Arena], [Links], [Disks], [Clocks].
/// - Scheduling: [Nemeses], [FaultRound], [FaultPace], [Repair].
/// - Process faults: [Kills], [Pauses], [PowerLosses], [LeftBehind], [OperatorFaults],
///   [LeaderTransfers], [ReadLeaseChanges].
/// - Network and device faults: [Partitions], [LinkFaults], [DiskFaults], [ClockFaults],
///   [ArchiveOutages].
@NullMarked
package dev.mainstay.jepsen.nemesis;

import org.jspecify.annotations.NullMarked;
