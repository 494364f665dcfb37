package dev.mainstay.simulator.cluster;

/// One fault of a seed's plan.
///
/// @param overlaps whether the delay counts from the beginning of the fault before, and not from
///   the end of all faults before
/// @param seed chooses the fault's target and strength
public record PlannedFault(
        FaultKind kind, boolean overlaps, int delayMillis, int millis, long seed) {

    /// Returns a fault that takes as long, and does nothing.
    public PlannedFault disarmed() {
        return new PlannedFault(FaultKind.NONE, overlaps, delayMillis, millis, seed);
    }
}
