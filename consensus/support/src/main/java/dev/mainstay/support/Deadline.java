package dev.mainstay.support;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A moment on the monotonic clock at which a wait ends or some work is due.
///
/// @param nanoTime a value of [System#nanoTime], which may wrap around: compare only differences
public record Deadline(long nanoTime) {

    /// About 146 years, so that the difference of two deadlines never overflows.
    private static final long FARTHEST_NANOS = Long.MAX_VALUE / 2;

    public static Deadline in(Duration timeout) {
        long nanos = Math.max(0, Math.min(TimeUnit.NANOSECONDS.convert(timeout), FARTHEST_NANOS));
        return new Deadline(System.nanoTime() + nanos);
    }

    /// Returns a deadline that has passed already.
    public static Deadline now() {
        return new Deadline(System.nanoTime());
    }

    public boolean hasPassed() {
        return hasPassedAt(System.nanoTime());
    }

    /// Like [#hasPassed], for a caller that has read the clock already or has a clock for tests.
    public boolean hasPassedAt(long now) {
        return nanoTime - now <= 0;
    }

    /// Returns the time left, which is zero once the deadline has passed.
    public long remainingNanos() {
        return Math.max(0, nanoTime - System.nanoTime());
    }

    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    public Deadline earlier(Deadline other) {
        return nanoTime - other.nanoTime <= 0 ? this : other;
    }

    public Deadline later(Deadline other) {
        return nanoTime - other.nanoTime <= 0 ? other : this;
    }

    /// Sleeps for `pause`, but not beyond the deadline.
    ///
    /// @return false, without a pause, if the deadline has passed
    public boolean sleep(Duration pause) throws InterruptedException {
        long left = remainingNanos();
        TimeUnit.NANOSECONDS.sleep(Math.min(left, pause.toNanos()));
        return left > 0;
    }

    /// Like [#sleep], but an `unpark` or an interrupt only ends the pause early. The interrupt
    /// stays set, and does not shorten later pauses.
    public boolean park(Duration pause) {
        ThreadOwner.check();
        long left = remainingNanos();
        boolean wasInterrupted = Thread.interrupted();
        LockSupport.parkNanos(Math.min(left, pause.toNanos()));
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return left > 0;
    }

    /// Waits on a monitor that the caller holds, until a notification or the deadline.
    ///
    /// @return false, without a wait, if the deadline has passed
    public boolean waitOn(Object monitor) throws InterruptedException {
        long left = remainingNanos();
        TimeUnit.NANOSECONDS.timedWait(monitor, left);
        return left > 0;
    }

    /// Polls until the condition holds or the deadline has passed, and returns whether it holds.
    /// The condition is always asked once more after the last pause.
    public boolean await(Duration pause, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (!sleep(pause)) {
                return false;
            }
        }
        return true;
    }

    /// Like [#await], but pauses with [#park].
    public boolean awaitUninterruptibly(Duration pause, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!park(pause)) {
                return false;
            }
        }
        return true;
    }

    /// Like [#awaitUninterruptibly], for something that usually arrives within one network round
    /// trip. If it takes longer the node is busy, and frequent polls would slow it down further. So
    /// a pause lasts an eighth of the time waited so far, from 50 microseconds to 5 ms.
    public boolean awaitRoundTrip(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long nanos = Math.max(50_000, Math.min((System.nanoTime() - began) / 8, 5_000_000));
            if (!park(Duration.ofNanos(nanos))) {
                return false;
            }
        }
        return true;
    }
}
