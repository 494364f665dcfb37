package dev.mainstay.consensus;

/// Which members may read under a lease; the values of `ha.read_leases`.
public enum LeaseMode {
    OFF,
    LEADER,
    /// The leader, and each follower that serves reads and keeps up.
    ALL
}
