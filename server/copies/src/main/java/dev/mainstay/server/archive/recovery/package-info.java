/// Point-in-time recovery, in the process of a command.
///
/// - [TimelineChoice] finds the timeline that a [RecoveryTarget] means. [RecoveryPlan] chooses the
///   files that lead there, and [ArchiveRestore] checks them and builds the state.
/// - [ArchiveVerification] proves that a whole timeline restores.
/// - Both apply the log with [LogReplay], and report to a [RecoveryProgress].
@NullMarked
package dev.mainstay.server.archive.recovery;

import org.jspecify.annotations.NullMarked;
