package dev.mainstay.consensus;

/// How a command affects disk space. As the disk reserve shrinks, the leader accepts fewer of these
/// kinds.
public enum Footprint {
    /// Adds data. Refused as soon as less than the reserve is free.
    GROWS(1),

    /// Takes space now and frees more later, because deleted values stay in the history for a
    /// while. Accepted until half of the reserve is used, which leaves room to collect that
    /// history.
    DELETES(2),

    /// Frees space and takes almost none. Accepted until only an eighth of the reserve is left,
    /// which is kept for the log and the vote.
    FREES(8);

    private final int share;

    Footprint(int share) {
        this.share = share;
    }

    public boolean hasRoom(long freeBytes, long reserveBytes) {
        return freeBytes >= reserveBytes / share;
    }
}
