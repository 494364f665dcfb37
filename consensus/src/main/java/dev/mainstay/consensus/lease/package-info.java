/// Read leases: the protocol by which a leader, and followers too, answer linearizable reads
/// without a message. The module's `DESIGN.md` explains why it is safe. Nothing here touches the
/// network or Ratis, so a simulation can drive it.
///
/// - [ReadLeases] is one member's side of the protocol, and the only entry point.
/// - [LeaseOffer] and [LeaseAnswer] travel with Raft's appends, and [Promises] with its votes.
/// - `LeaderTerm` is what a leader keeps for one term, and `FollowerPace` tells it which followers
///   are too slow for a lease.
/// - [ReadLeaseClock] measures time.
@NullMarked
package dev.mainstay.consensus.lease;

import org.jspecify.annotations.NullMarked;
