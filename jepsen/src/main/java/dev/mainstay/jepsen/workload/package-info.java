/// The workloads: what clients do while faults are injected, and which checkers verify it. Start at
/// [Workload].
///
/// Workloads use only the SDK and public protocols, and know nothing of faults.
///
/// - Workloads: the classes named `…Workload`, listed in [Workloads]. Those named `…Tables` hold
///   their SQL.
/// - Shared by [LogicalWorkload] and [ArchiveWorkload]: [GroupWriter]. The first has a
///   [SlotConsumer] with a [PgOutputReader], the second ends with [ArchiveTrials].
/// - Running: [WorkloadTarget], [WorkloadScope], [Worker], [RotatingKeys].
/// - Recording: [RecordingClient], [ReplyEvents], [FailedCalls].
/// - Connections without the SDK: [RawNode], [RawWatch], [SqlLink].
@NullMarked
package dev.mainstay.jepsen.workload;

import org.jspecify.annotations.NullMarked;
