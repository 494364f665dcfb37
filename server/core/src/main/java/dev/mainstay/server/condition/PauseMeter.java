package dev.mainstay.server.condition;

import dev.mainstay.support.Threads;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Measures the share of the time in which this process does not run, by how late a sleeping thread
/// wakes. The causes are a CPU quota, swapping, an overloaded host and garbage collection.
final class PauseMeter {

    private static final long SLEEP_MILLIS = 20;

    /// A busy machine that is fair to this process wakes a thread sooner than this.
    private static final long LATE_MILLIS = 25;

    private static final long WINDOW_MILLIS = 1_000;

    /// From this share of pauses on, the process counts as starved of processors.
    private static final int STARVED_PERCENT = 5;

    /// The starvation counts for this many further windows. A starved node admits fewer statements,
    /// and its pauses would return as soon as it admitted more again.
    private static final int STARVED_WINDOWS = 10;

    /// The percentages of the last windows, as a ring. A single pause, however long, fills only one
    /// window. The meter's thread only, as are the next three fields.
    private final int[] windows = new int[3];

    private int next;
    private long elapsedMillis;
    private long pausedMillis;

    /// Written by the meter's thread, as are the next two fields.
    private volatile int percent;

    private volatile long longestMillis;
    private volatile int starvedWindowsLeft;

    /// Starts the thread, which ends with the node.
    void start() {
        Threads.platform("pause-meter").start(this::run);
    }

    private void run() throws InterruptedException {
        long before = System.nanoTime();
        while (true) {
            Thread.sleep(SLEEP_MILLIS);
            long now = System.nanoTime();
            slept(TimeUnit.NANOSECONDS.toMillis(now - before));
            before = now;
        }
    }

    void slept(long millis) {
        long fading = Math.min(longestMillis, WINDOW_MILLIS) * 98 / 100;
        longestMillis = Math.max(fading, millis - SLEEP_MILLIS);
        elapsedMillis += millis;
        if (millis - SLEEP_MILLIS >= LATE_MILLIS) {
            // On average, the pause began in the middle of the sleep.
            pausedMillis += millis - SLEEP_MILLIS / 2;
        }
        if (elapsedMillis >= WINDOW_MILLIS) {
            windows[next] = (int) (100 * pausedMillis / elapsedMillis);
            next = (next + 1) % windows.length;
            elapsedMillis = 0;
            pausedMillis = 0;
            percent = Arrays.stream(windows).sorted().toArray()[windows.length / 2];
            starvedWindowsLeft =
                    percent >= STARVED_PERCENT
                            ? STARVED_WINDOWS
                            : Math.max(0, starvedWindowsLeft - 1);
        }
    }

    /// Returns the median of the last seconds. Any thread.
    int percent() {
        return percent;
    }

    /// Returns whether this process has lately waited long for a processor, again and again. Any
    /// thread.
    boolean isStarved() {
        return starvedWindowsLeft > 0;
    }

    /// Returns the longest recent pause, which fades within a few seconds. Any thread.
    long longestMillis() {
        return longestMillis;
    }
}
