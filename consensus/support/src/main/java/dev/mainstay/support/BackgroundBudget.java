package dev.mainstay.support;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// The processor time that all background work of a node may use together: long statements, loads,
/// folding, backups and the like. Their threads pay through [BackgroundPacer]. Thread-safe.
///
/// Without short transactions there is no limit. Beside them, background work gets a share of the
/// processors. The share shrinks while short commits wait much longer than usual, and otherwise
/// grows. It is never 0, and every pause has a limit, so background work always advances.
public final class BackgroundBudget {
    public static final BackgroundBudget OF_PROCESS =
            new BackgroundBudget(Runtime.getRuntime().availableProcessors(), System::nanoTime);

    /// Limits no work.
    private static final BackgroundBudget UNUSED = new BackgroundBudget(1, System::nanoTime);

    private static final ThreadLocal<BackgroundBudget> OF_THREAD =
            ThreadLocal.withInitial(() -> OF_PROCESS);

    static final long PERIOD_NANOS = 250_000_000;
    static final long PAUSE_NANOS_MAX = 100_000_000;

    /// For so long an unused share is kept, since a thread also waits for other things.
    private static final long CREDIT_NANOS = 10_000_000;

    /// Fewer short requests in a period, such as those of a monitor, cause no limit.
    private static final int REQUESTS_MIN = 5;

    private static final long LAST_REQUEST_STEP_NANOS = 1_000_000;

    private static final double SHARE_MIN = 0.25;
    private static final double SHARE_MAX = 0.75;
    private static final double SHARE_STEP = 0.025;
    private static final double SHARE_CUT = 0.7;

    /// A commit is late if it takes so much longer than twice the usual time.
    private static final long LATE_NANOS = 15_000_000;

    /// The share shrinks if more than one in so many commits is late.
    private static final int COMMITS_PER_LATE = 20;

    /// The usual and the least wait rise by this factor at a time, and fall at once. So they follow
    /// a disk that stays slower, but not a short disturbance.
    private static final double RISE = 1.02;

    /// A member applies so many rows in a few milliseconds.
    private static final int ROWS_MIN = 800;

    /// Where a commit takes long anyway, a command gets a row for so much of that time.
    private static final long NANOS_PER_ROW = 20_000;

    private final int processors;
    private final LongSupplier clock;
    private final LongAdder requests = new LongAdder();

    /// Volatile: written by the threads that count requests.
    private volatile long lastRequestAt;

    // All other fields are guarded by this object. These describe the current period.
    private long periodBegan;
    private int commits;
    private int lateCommits;
    private long commitNanos;
    private boolean hasPaused;

    private boolean isLimited;
    private double share = SHARE_MIN;
    private double usualNanos = Double.POSITIVE_INFINITY;
    private double leastNanos = Double.POSITIVE_INFINITY;

    /// The time up to which the share is used up.
    private long spentUntil;

    BackgroundBudget(int processors, LongSupplier clock) {
        this.processors = processors;
        this.clock = clock;
        periodBegan = clock.getAsLong();
        spentUntil = periodBegan;
        lastRequestAt = periodBegan;
    }

    /// Returns the budget that the calling thread tells of its requests and commands.
    public static BackgroundBudget ofThread() {
        return OF_THREAD.get();
    }

    /// Keeps the calling thread's requests, which are those of a warm-up, out of [#OF_PROCESS].
    /// They would slow background work, and their commits in memory would make real ones seem late.
    public static void ignoreThread() {
        OF_THREAD.set(UNUSED);
    }

    /// Counts a short statement of this node, or an entry with a short commit of any node.
    public void noteShortRequest() {
        requests.increment();
        long now = clock.getAsLong();
        // Most requests only read the field, so that the processors can share its cache line.
        if (now - lastRequestAt > LAST_REQUEST_STEP_NANOS) {
            lastRequestAt = now;
        }
    }

    /// Returns whether a short request has ended after this time.
    boolean hasRequestAfter(long nanoTime) {
        return lastRequestAt - nanoTime > 0;
    }

    /// Notes how long a command of this node has waited for its verdict.
    ///
    /// @param isShort whether the command is a client's short transaction
    public synchronized void noteCommand(long nanos, boolean isShort) {
        leastNanos = Math.min(nanos + 1.0, leastNanos * RISE);
        if (isShort) {
            endPeriodIfDue(clock.getAsLong());
            commits++;
            commitNanos += nanos;
            lateCommits += nanos > 2 * usualNanos + LATE_NANOS ? 1 : 0;
        }
    }

    /// Returns whether short transactions are running.
    synchronized boolean isLimited() {
        endPeriodIfDue(clock.getAsLong());
        return isLimited;
    }

    /// Returns how many rows a command may have beside short transactions, which wait behind it.
    synchronized int rowsPerCommand() {
        return Math.max(ROWS_MIN, (int) (leastNanos / NANOS_PER_ROW));
    }

    /// Like [#spend], for a command that has waited so long for its verdict. The members have
    /// worked for the time by which that exceeds the fastest commands.
    synchronized long spendOnCommand(long nanos) {
        return spend(Math.max(0, nanos - (long) leastNanos));
    }

    /// Charges the processor time of work that has just ended, and returns how long its thread must
    /// pause.
    synchronized long spend(long nanos) {
        if (!isLimited()) {
            return 0;
        }
        long now = clock.getAsLong();
        long debt =
                Math.max(spentUntil - now, -nanos - CREDIT_NANOS)
                        + (long) (nanos / (share * processors));
        spentUntil = now + Math.min(debt, PAUSE_NANOS_MAX);
        long pause = Math.max(0, spentUntil - now);
        hasPaused |= pause > 0;

        return pause;
    }

    private void endPeriodIfDue(long now) {
        long length = now - periodBegan;
        if (length < PERIOD_NANOS) {
            return;
        }
        isLimited =
                requests.sumThenReset() >= REQUESTS_MIN * (length / PERIOD_NANOS)
                        && hasRequestAfter(now - PERIOD_NANOS);
        if (lateCommits * COMMITS_PER_LATE > commits) {
            share = Math.max(SHARE_MIN, share * SHARE_CUT);
        } else if (hasPaused) {
            share = Math.min(SHARE_MAX, share + SHARE_STEP);
        }
        if (commits > 0) {
            usualNanos = Math.min((commitNanos + 1.0) / commits, usualNanos * RISE);
        }
        periodBegan = now;
        commits = 0;
        lateCommits = 0;
        commitNanos = 0;
        hasPaused = false;
    }

    public synchronized Map<String, Double> gauges() {
        return Map.of("share", isLimited() ? share : 1);
    }
}
