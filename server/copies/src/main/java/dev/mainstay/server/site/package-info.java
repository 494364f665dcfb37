/// A second site: promoting a standby cluster, switching between the sites, and fencing an old
/// primary. `server.follow` does the replication. Start at [SiteService].
///
/// - On a standby: [Promotion] with its [PromotionClaim] and [PromotionEntry]. [SiteSwitchover] and
///   [ArchiveTakeover] add the steps of a planned switch, and those of a standby that follows an
///   archive.
/// - On a primary: [Fencing], and [SiteWatch] and [EpochWatch], which find a higher epoch at a
///   standby or in the archive. [StandbyRotation] and [StandbyProbes] ask the standbys. [CopyWatch]
///   reports a standby or replica that is down.
/// - On every node: [SuccessorWatch] stops the node once a restore or a recovery has replaced its
///   cluster. [SuccessorSearch] asks for a [SuccessorNotice], the [ClusterSecret] proves the
///   notice.
/// - A node changes sides by a [RoleChange], under one of the [SiteIds]. [ForkImages] sets a fenced
///   state back, and saves a diverged one.
/// - [SiteNode] is what all of them need of the node.
///
/// Everything here may block, and runs on upkeep threads or virtual threads.
@NullMarked
package dev.mainstay.server.site;

import org.jspecify.annotations.NullMarked;
