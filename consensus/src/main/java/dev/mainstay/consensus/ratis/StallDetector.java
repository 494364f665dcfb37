package dev.mainstay.consensus.ratis;

import java.time.Duration;

/// Notices work that stands still without an error: entries wait for their fsync, or to be applied,
/// and none gets done. One thread.
final class StallDetector {

    /// What to do about it.
    enum Advice {
        NONE,
        /// Another member may be better. Ever more seldom during one stall: it may be no better.
        STEP_DOWN,
        /// This member cannot go on.
        FAIL
    }

    /// Between two looks, which come several times a second.
    private static final long LATE_NANOS = 2_000_000_000;

    private final long stepDownNanos;
    private final long failNanos;

    private long doneBefore = Long.MIN_VALUE;
    private long sinceNanos;
    private long lookedNanos;
    private long stalledNanos;

    /// The next advice comes when it has stood still for so long.
    private long adviceNanos;

    StallDetector(Duration stepDownAfter, Duration failAfter) {
        this.stepDownNanos = stepDownAfter.toNanos();
        this.adviceNanos = stepDownNanos;
        this.failNanos = failAfter.toNanos();
    }

    /// For how long nothing got done, as of the last look.
    long stalledNanos() {
        return stalledNanos;
    }

    /// @param last highest index that is to be worked on
    /// @param done highest index that the work is done for
    Advice look(long nowNanos, long last, long done) {
        long gap = nowNanos - lookedNanos;
        lookedNanos = nowNanos;
        if (gap > LATE_NANOS) {
            // The process stood still, or the whole machine: that says nothing of the work.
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
