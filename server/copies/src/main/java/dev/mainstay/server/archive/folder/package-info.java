/// The layout of an archive. Each cluster writes the base backups and the log of its timeline into
/// an [ArchiveFolder] of its own.
///
/// - [FolderListing] is what the names of a timeline's files say: [LogSegment]s, [BaseBackup]s, and
///   the [RecoveryWindow]s that they make. [LogPoint] is a position in a name, and [RestorePoint] a
///   name for a position.
/// - [SegmentContent] and [BackupManifest] are the contents of those files. Each has a
///   [StateDigest] from the running cluster.
/// - [TimelineHistory] says how a timeline began, and makes an [ArchivedTimeline] of its listing.
///   [TimelineTree] relates all of them. A [Lineage] joins a timeline to its ancestors, and its
///   [StoredSegment]s end at the forks.
/// - [EpochClaims] say which cluster may write, and [TimelineEpoch] ties a timeline to them.
/// - [ReleasedTimelines] derives what earlier releases did not record.
/// - [ArchiveReader] reads the [FollowedTimeline] of a standby.
@NullMarked
package dev.mainstay.server.archive.folder;

import org.jspecify.annotations.NullMarked;
