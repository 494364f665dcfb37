package dev.mainstay.sql.txn.store;

/// How fresh the snapshots of a session's statements must be.
///
/// @param staleMillis the greatest allowed staleness with [Mode#BOUNDED]
/// @param whenStale what happens if that bound cannot be proven
/// @param lsn an LSN that the snapshot must include, in every mode
public record Recency(Mode mode, long staleMillis, WhenStale whenStale, long lsn) {

    public static final Recency STRICT = new Recency(Mode.STRICT, 0, WhenStale.WAIT, 0);
    public static final Recency LEASED = new Recency(Mode.LEASED, 0, WhenStale.WAIT, 0);

    /// The values of `ha.stale_action`.
    public enum WhenStale {
        WAIT,
        /// Reads what the leader has.
        LEADER,
        ERROR
    }

    /// The values of `ha.read_mode`.
    public enum Mode {
        /// Every commit that was acknowledged to any client, as a majority confirms.
        STRICT,
        /// The same commits, which a read lease may prove without a majority. This is what `auto`
        /// means in a session that can write.
        LEASED,
        /// Every commit up to an LSN that the session names.
        SESSION,
        BOUNDED,
        /// Whatever this node has applied.
        LOCAL
    }

    /// Returns whether a snapshot has every commit that was acknowledged before it was taken.
    public boolean isLinearizable() {
        return mode == Mode.STRICT || mode == Mode.LEASED;
    }

    public boolean isLocal() {
        return mode == Mode.LOCAL;
    }
}
