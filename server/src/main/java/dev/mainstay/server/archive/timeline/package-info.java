/// The layout of an archive. Each cluster writes a [Timeline] of its own: base backups and the log.
///
/// - [TimelineListing] is what the names of a timeline's files say: [LogSegment]s, [BaseBackup]s,
///   and the [RecoveryWindow]s that they make. [LogPoint] is a position in a name, and
///   [RestorePoint] a name for a position.
/// - [SegmentContent] and [BackupManifest] are the contents of those files. Each has a
///   [StateDigest] from the running cluster.
/// - [TimelineChoice] picks the timeline for a reader, and [ArchiveReader] follows one.
@NullMarked
package dev.mainstay.server.archive.timeline;

import org.jspecify.annotations.NullMarked;
