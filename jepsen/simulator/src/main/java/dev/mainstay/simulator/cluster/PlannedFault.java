package dev.mainstay.simulator.cluster;

/// One fault of a seed's plan.
///
/// @param hitsLeader false for a node that the seed chooses, which may be the leader too
/// @param overlaps whether the delay counts from the beginning of the fault before, and not from
///   the end of all faults before
/// @param seed chooses the fault's target and strength
public record PlannedFault(
        FaultKind kind,
        boolean hitsLeader,
        boolean overlaps,
        int delayMillis,
        int millis,
        long seed) {

    /// Returns a fault that takes as long, and does nothing.
    public PlannedFault disarmed() {
        return new PlannedFault(FaultKind.NONE, hitsLeader, overlaps, delayMillis, millis, seed);
    }
}
