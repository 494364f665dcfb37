/// Nodes that pull committed entries from another node instead of taking part in Raft: cascading
/// replicas, and the nodes of a standby cluster. Start at [PulledLog].
///
/// - Serving: [EntryService] answers a [Probe] from [LocalSource], and gives each stream an
///   [EntrySender].
/// - Messages: [FollowProtocol], [PullRequest], [EntryBatch], [SourceState], [PrimaryPosition].
/// - Choosing an upstream: [UpstreamOrder] lists the candidates, [UpstreamWatch] picks one, and
///   [Continuation] says how this node's state can go on from it.
/// - Pulling: [Puller] reads an [UpstreamStream] or an [ArchiveSource] into the [Replayer].
///   [PullParts] is what they need of the node, and [PrimaryLeader] serves strict reads.
/// - On disk: [Following] and [FollowFile] say whom the node follows, and [Founders] who takes part
///   in a promotion. [SiteChange] changes the nodes of a standby cluster.
@NullMarked
package dev.mainstay.server.follow;

import org.jspecify.annotations.NullMarked;
