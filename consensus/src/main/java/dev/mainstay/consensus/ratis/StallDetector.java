package dev.mainstay.consensus.ratis;

import java.time.Duration;

/// Detects work that stalls without an error, such as entries that wait for their fsync or for
/// apply. For one thread.
final class StallDetector {

    /// The recommended reaction.
    enum Advice {
        NONE,
        /// Let another member lead. During one stall this is advised at doubling intervals, since
        /// the other member may be no better.
        STEP_DOWN,
        /// Stop this member.
        FAIL
    }

    /// A longer gap between two checks means that the process was paused. Checks normally run
    /// several times a second.
    private static final long LATE_NANOS = 2_000_000_000;

    private final long stepDownNanos;
    private final long failNanos;

    private long doneBefore = Long.MIN_VALUE;
    private long sinceNanos;
    private long checkedNanos;
    private long stalledNanos;

    /// The stall duration at which the next step-down is advised.
    private long adviceNanos;

    StallDetector(Duration stepDownAfter, Duration failAfter) {
        this.stepDownNanos = stepDownAfter.toNanos();
        this.adviceNanos = stepDownNanos;
        this.failNanos = failAfter.toNanos();
    }

    /// Returns the duration of the stall as of the last check.
    long stalledNanos() {
        return stalledNanos;
    }

    /// Records the progress, and returns what to do.
    ///
    /// @param last the highest index that needs work
    /// @param done the highest index whose work is done
    Advice check(long nowNanos, long last, long done) {
        long gap = nowNanos - checkedNanos;
        checkedNanos = nowNanos;
        if (gap > LATE_NANOS) {
            // The process or the machine was paused, which does not count as a stall.
            sinceNanos += gap;
        }
        if (done >= last || done != doneBefore) {
            doneBefore = done;
            sinceNanos = nowNanos;
            stalledNanos = 0;
            adviceNanos = stepDownNanos;
            return Advice.NONE;
        }
        stalledNanos = nowNanos - sinceNanos;
        if (stalledNanos > failNanos) {
            return Advice.FAIL;
        }
        if (stalledNanos > adviceNanos) {
            adviceNanos *= 2;
            return Advice.STEP_DOWN;
        }
        return Advice.NONE;
    }
}
