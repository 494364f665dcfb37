package dev.mainstay.jepsen.report;

/// One fault of a run.
///
/// @param endNanos the time at which the fault was healed
/// @param kind the nemesis, such as `partition/ring`
/// @param what the fault's description
/// @param evidence the proof that the fault took effect
public record FaultBand(
        long startNanos,
        long endNanos,
        String kind,
        String what,
        boolean isProven,
        String evidence) {}
