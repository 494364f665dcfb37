/// The replicated log: proposals, read indexes and membership. Start at [ReplicatedLog]. Only JDK
/// types cross this package's boundary; `consensus.ratis` implements the log with Apache Ratis.
///
/// Any thread may call these methods, and they do not block unless they say so. Each callback
/// documents its thread.
///
/// - Interfaces: [ReplicatedLog], [StateMachine], [LogListener], [Peers], [PeerEncryption],
///   [LogSettings].
/// - Writes: [GroupCommit], [Entry], [EntryCodec], [Footprint], [ProposalFailure].
/// - The stream of committed entries: [EntrySource], [CommittedEntry], [EntriesGoneException]. A
///   node that pulls them keeps them in [EntryFiles] ([EntryFile]), and reports a [PullStatus].
/// - Reads: [ReadIndexRounds], [ReadIndex].
/// - Members: [Member], [MemberId], [Membership], [MemberStatus], [Role], [LeadershipOffer],
///   [IsolationDetector], [ReplicationThread], [MembershipText].
/// - The data directory: [Bootstrap], [Identity], [Ballast], [DurableFiles].
/// - Positions and retention: [LogIndex], [LogPosition], [LogHolds].
/// - Errors and tools: [CannotStartException], [LogOperationException], [IdleAwareTimer],
///   [RecentTimes], [ThrottledWarnings].
@NullMarked
package dev.mainstay.consensus;

import org.jspecify.annotations.NullMarked;
