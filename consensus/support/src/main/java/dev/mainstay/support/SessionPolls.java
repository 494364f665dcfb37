package dev.mainstay.support;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// The pauses of polls that every session of a node may make at once, for example during an
/// election. A thousand threads that each wake every 5 ms would take the processors from the work
/// for which they wait. So a pause grows with the number of threads that pause. Thread-safe.
public final class SessionPolls {

    /// Up to so many threads pause as briefly as they ask.
    private static final int FEW = 64;

    /// Bounds the wake-ups of all further threads to 20,000 a second.
    private static final long NANOS_PER_THREAD = TimeUnit.MICROSECONDS.toNanos(50);

    private static final long STRETCHED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    private static final AtomicInteger PAUSING = new AtomicInteger();

    /// A wait with a timeout, which returns whether it has succeeded.
    public interface Attempt {
        boolean run(long nanos) throws InterruptedException;
    }

    private SessionPolls() {}

    /// Runs a wait with a timeout of `nanos`, or with a longer one, and returns its result.
    public static boolean call(long nanos, Attempt attempt) throws InterruptedException {
        try {
            return attempt.run(stretch(nanos, PAUSING.incrementAndGet()));
        } finally {
            PAUSING.decrementAndGet();
        }
    }

    /// Parks for `nanos`, or longer.
    public static void park(long nanos) {
        ThreadOwner.check();
        try {
            LockSupport.parkNanos(stretch(nanos, PAUSING.incrementAndGet()));
        } finally {
            PAUSING.decrementAndGet();
        }
    }

    static long stretch(long nanos, int threads) {
        long wanted = Math.max(nanos * threads / FEW, (threads - FEW) * NANOS_PER_THREAD);
        return Math.max(nanos, Math.min(wanted, STRETCHED_NANOS_MAX));
    }
}
