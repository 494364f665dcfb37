package dev.mainstay.consensus;

import java.nio.file.Path;
import java.time.Duration;

/// The settings of a member's log.
///
/// @param directory the node's data directory, which holds `raft/`, `identity` and `bootstrap`
/// @param bindHost the address that the Raft port listens on
/// @param bindPort the Raft port
/// @param electionTimeout the longest silence before a follower campaigns; the shortest is 0.6 of
///   it
/// @param diskStallTimeout how long a log write may hang before a leader steps down
/// @param segmentBytesMax the size at which a log segment is closed
/// @param keptBytes the most log to retain before the checkpoint, for lagging followers
/// @param keptEntries the same limit, in entries
/// @param checkpointBytes the bytes of log after which the state is flushed and the log purged
/// @param diskReserveBytes the free space below which writes are refused
/// @param encryption secures the connections between members
public record LogSettings(
        Path directory,
        String bindHost,
        int bindPort,
        Duration electionTimeout,
        Duration diskStallTimeout,
        long segmentBytesMax,
        long keptBytes,
        long keptEntries,
        long checkpointBytes,
        long diskReserveBytes,
        PeerEncryption encryption) {}
