/// Archives a running cluster. `timeline` has the archive's layout, `store` its bytes, and
/// `recovery` the way back.
///
/// - [Archiver] is the entry point. It holds back the log, and runs three threads with an
///   [ArchiveTask] each, under the cluster's [ArchiveSettings].
/// - [LeaderArchiver] is the leader's task: [LogShipper] archives the log, [BackupScheduler] asks a
///   member for base backups, and [ArchivePruner] deletes what the retention no longer needs, also
///   [OldTimelines]. The leader begins a [NewTimeline] if the cluster has none.
/// - [MemberArchiver] is every member's task: it checks its access, fills gaps, and runs a
///   [BackupUpload] on request, as a [PacedTransfer].
/// - [ScheduledVerifier] runs a [TimelineCheck] on one member, and records a [VerificationStatus].
/// - They coordinate through [ArchiveState], in which the leader writes the [ArchiveStatus] and
///   each member its [ArchiverReport]. [NodeArchiveService] shows all that to SQL.
@NullMarked
package dev.mainstay.server.archive;

import org.jspecify.annotations.NullMarked;
