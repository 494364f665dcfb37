package dev.mainstay.sql.txn;

/// When a statement must prove that its snapshot is as fresh as the session's `Recency` demands.
/// The cheapest choice comes first.
public enum ReadProof {
    /// Never: the statement depends on nothing that is stored.
    NONE,

    /// By its commit, if it runs on the leader; see [LeaderSnapshots]. The statement reads only the
    /// catalog and the keys that it locks, and always writes.
    AT_COMMIT,

    /// Like [#AT_COMMIT] if the statement runs outside a transaction block, and writes the one row
    /// that it names by a unique key. If it finds no row, then before the client learns that.
    AT_COMMIT_IF_FOUND,

    /// Before the statement begins.
    FIRST;

    /// Returns whether a statement on the leader begins with an unproven snapshot.
    public boolean isDeferred() {
        return this == AT_COMMIT || this == AT_COMMIT_IF_FOUND;
    }

    /// Returns whether the statement searches its snapshot for rows.
    public boolean readsRows() {
        return this == AT_COMMIT_IF_FOUND || this == FIRST;
    }
}
