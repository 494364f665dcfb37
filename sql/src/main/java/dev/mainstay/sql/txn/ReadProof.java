package dev.mainstay.sql.txn;

/// When a statement must prove that its snapshot is as fresh as the session's [Recency] demands.
/// The cheapest choice comes first.
public enum ReadProof {
    /// Never: the statement depends on nothing that is stored.
    NONE,

    /// By its commit, if it runs on the leader; see [LeaderSnapshots]. The statement reads only the
    /// catalog and the keys that it locks, and always writes.
    AT_COMMIT,

    /// Before the statement begins.
    FIRST
}
