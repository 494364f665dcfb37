package dev.mainstay.sql.txn;

/// When it must be proven that a statement's snapshot is as new as its session's [Recency] says.
/// The cheapest comes first.
public enum ReadProof {
    /// Never: the statement depends on nothing that is stored.
    NONE,

    /// By its commit, if it runs on the leader; see [LeaderSnapshots]. The statement reads nothing
    /// but the catalog and the keys that it locks, and it certainly writes.
    AT_COMMIT,

    /// Before the statement begins.
    FIRST
}
