package dev.mainstay.sql.txn;

/// How new the state must be that statements read.
///
/// @param staleMillis how old it may be at most when [Mode#BOUNDED]
/// @param whenStale what happens if that is not proven
/// @param lsn a position that it must contain, whatever the mode
public record Recency(Mode mode, long staleMillis, WhenStale whenStale, long lsn) {

    public static final Recency STRICT = new Recency(Mode.STRICT, 0, WhenStale.WAIT, 0);

    /// As `ha.stale_action`.
    public enum WhenStale {
        WAIT,
        /// Reads what the leader has.
        LEADER,
        ERROR
    }

    /// As `ha.read_mode`.
    public enum Mode {
        /// Everything that was acknowledged, to anyone.
        STRICT,
        /// Everything up to a position that the session names.
        SESSION,
        BOUNDED,
        /// Whatever this node has.
        LOCAL
    }

    /// Whether reads see what this node happens to have.
    boolean isLocal() {
        return mode == Mode.LOCAL;
    }
}
