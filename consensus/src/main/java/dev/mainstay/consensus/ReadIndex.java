package dev.mainstay.consensus;

/// The result of Raft's ReadIndex: the log index that a strict read must wait for.
public sealed interface ReadIndex {

    /// A state that has applied `index` contains every command acknowledged to any client before
    /// the request.
    record Reach(LogIndex index) implements ReadIndex {}

    /// No member could confirm its leadership in time.
    record NoLeader(String reason) implements ReadIndex {}
}
