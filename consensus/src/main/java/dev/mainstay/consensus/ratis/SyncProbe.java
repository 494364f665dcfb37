package dev.mainstay.consensus.ratis;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures how long a sync takes on the log's disk, by syncing an unlinked file twice a second.
/// The log's own syncs would tell nothing while it is idle, and grow with the size of its entries.
/// Thread-safe.
final class SyncProbe implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SyncProbe.class);

    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final int SAMPLES = 5;

    /// A sync of this age counts although it is the only slow one.
    static final long HANG_MILLIS = 2_000;

    private final LongSupplier nanoTime;
    private final Thread thread;

    /// The durations of the last syncs, as a ring. Guarded by `this`, as are the next fields.
    private final long[] samples = new long[SAMPLES];

    private int next;
    private boolean isSyncing;
    private long beganNanos;

    SyncProbe(TestHooks.Disk disk, Path directory, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        var file = directory.resolve("sync-probe");
        thread = Threads.platform("sync-probe").unstarted(() -> run(disk, file));
    }

    void start() {
        thread.start();
    }

    private void run(TestHooks.Disk disk, Path path) throws InterruptedException {
        // A wait for a processor would count as a slow disk, and depose a leader that is only busy.
        ThreadPriority.tryRaise();
        while (true) {
            try (var file = FileChannel.open(path, CREATE, WRITE, DELETE_ON_CLOSE)) {
                while (true) {
                    Thread.sleep(PERIOD.minusMillis(sample(disk, file)));
                }
            } catch (IOException e) {
                // The log's own writes decide whether a full or failing disk ends the node.
                LOG.debug("the time of a sync cannot be measured", e);
                Thread.sleep(PERIOD);
            }
        }
    }

    private long sample(TestHooks.Disk disk, FileChannel file) throws IOException {
        began();
        try {
            file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, nanoTime.getAsLong()), 0);
            disk.sync(file);
            return runningMillis();
        } finally {
            ended();
        }
    }

    synchronized void began() {
        isSyncing = true;
        beganNanos = nanoTime.getAsLong();
    }

    synchronized void ended() {
        samples[next] = runningMillis();
        next = (next + 1) % SAMPLES;
        isSyncing = false;
    }

    private synchronized long runningMillis() {
        return isSyncing ? TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - beganNanos) : 0;
    }

    /// Returns the second longest of the recent syncs, so that one outlier does not count, or the
    /// age of a sync that hangs.
    synchronized long millis() {
        long running = runningMillis();
        var sorted = Arrays.copyOf(samples, SAMPLES + 1);
        sorted[SAMPLES] = running;
        Arrays.sort(sorted);
        return Math.max(sorted[SAMPLES - 1], running >= HANG_MILLIS ? running : 0);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
