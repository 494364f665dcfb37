package dev.mainstay.consensus.lease;

import java.util.function.LongSupplier;

/// Two readings of a member's monotonic clock, each of which errs on its safe side. Both are
/// positive. Thread-safe.
///
/// The monotonic clock stops while a machine is suspended, and a lease must not survive that. The
/// wall clock is set right when the machine resumes. So whatever the wall clock gains on the
/// monotonic one counts against the leases that this member holds. A jump in either direction ends
/// them, since a clock that is set back may hide a suspension. A wrong wall clock can thus only end
/// a lease early.
public final class ReadLeaseClock {

    /// Smaller differences are the noise of reading two clocks.
    private static final long STEP_NANOS_MIN = 5_000_000;

    private static final long JUMP_NANOS_MIN = 100_000_000;

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private final long origin;

    /// @param offset the wall clock minus the monotonic clock
    /// @param gained how far the holding time is ahead of the waiting time
    private record Steps(long offset, long gained) {}

    /// Volatile: written under `this`, read by all.
    private volatile Steps steps;

    public ReadLeaseClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        origin = monotonicNanos.getAsLong() - 1;
        steps = new Steps(wallNanos() - waitingNanos(), 0);
    }

    public static ReadLeaseClock ofSystem() {
        return new ReadLeaseClock(System::nanoTime, System::currentTimeMillis);
    }

    /// Returns the time by which this member waits for the leases of others.
    long waitingNanos() {
        return monotonicNanos.getAsLong() - origin;
    }

    /// Returns the time by which this member's own leases expire.
    long holdingNanos() {
        long wall = wallNanos();
        long now = waitingNanos();
        var known = steps;
        return Math.abs(wall - now - known.offset) < STEP_NANOS_MIN ? now + known.gained : step();
    }

    private synchronized long step() {
        long wall = wallNanos();
        long now = waitingNanos();
        long rise = wall - now - steps.offset;
        long gained =
                steps.gained
                        + (Math.abs(rise) < JUMP_NANOS_MIN
                                ? Math.max(0, rise)
                                : ReadLeases.LEASE_NANOS);
        steps = new Steps(wall - now, gained);
        return now + gained;
    }

    private long wallNanos() {
        return wallMillis.getAsLong() * 1_000_000;
    }
}
