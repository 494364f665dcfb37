package dev.mainstay.sql.txn.store;

/// How fresh the snapshots of a session's statements must be.
///
/// @param staleMillis the greatest allowed staleness with [Mode#BOUNDED]
/// @param whenStale what happens if that bound cannot be proven
/// @param lsn an LSN that the snapshot must include, in every mode
public record Recency(Mode mode, long staleMillis, WhenStale whenStale, long lsn) {

    public static final Recency STRICT = new Recency(Mode.STRICT, 0, WhenStale.WAIT, 0);

    /// The values of `ha.stale_action`.
    public enum WhenStale {
        WAIT,
        /// Reads what the leader has.
        LEADER,
        ERROR
    }

    /// The values of `ha.read_mode`.
    public enum Mode {
        /// Every commit that was acknowledged to any client.
        STRICT,
        /// Every commit up to an LSN that the session names.
        SESSION,
        BOUNDED,
        /// Whatever this node has applied.
        LOCAL
    }

    public boolean isLocal() {
        return mode == Mode.LOCAL;
    }
}
