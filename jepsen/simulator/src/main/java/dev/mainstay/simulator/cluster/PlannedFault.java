package dev.mainstay.simulator.cluster;

/// One fault of a plan.
///
/// @param overlaps whether the delay counts from the beginning of the fault before, and not from
///   the end of all faults before
/// @param byMillis how much the fault slows its target or moves its clock; 0 lets the seed choose
/// @param seed chooses what the other components leave open
public record PlannedFault(
        FaultKind kind,
        Target target,
        boolean overlaps,
        int delayMillis,
        int millis,
        long byMillis,
        long seed) {

    /// Which node a fault hits. It is chosen when the fault begins.
    public sealed interface Target {}

    public enum Role implements Target {
        LEADER,
        /// A node that does not lead, and if possible one that no earlier fault has hit.
        FOLLOWER,
        ANY
    }

    /// The node that an earlier fault has hit.
    ///
    /// @param number the fault's number in the plan, from 1
    public record SameAs(int number) implements Target {}

    /// Returns a fault that takes as long, and does nothing.
    public PlannedFault disarmed() {
        return new PlannedFault(FaultKind.NONE, target, overlaps, delayMillis, millis, 0, seed);
    }
}
