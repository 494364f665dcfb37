package dev.mainstay.consensus;

/// What a restarted member may lack of the commits that it had applied before. Only a leader can
/// close the gap, because only a leader knows which of the log's last entries are committed.
public enum ReplayGap {
    NONE,

    /// If the machine lost power, the member may lack what it applied in its last second.
    LAST_SECOND,

    /// The member has no usable record of what it applied, and may lack everything since its last
    /// flush. Releases up to 0.4 keep no such record.
    UNKNOWN
}
