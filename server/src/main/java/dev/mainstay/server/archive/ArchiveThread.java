package dev.mainstay.server.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread that repeats an [ArchiveTask]. The task may hang in a call to the archive, so the node
/// never waits for this thread, and no failure of the task ends the node.
final class ArchiveThread {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveThread.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONG_PAUSE_NANOS = 5 * PAUSE_NANOS;
    private static final Duration STOP_WAIT = Duration.ofSeconds(1);

    private final ArchiveTask task;
    private final Supplier<ArchiveSettings> settings;
    private final Thread thread;

    /// Volatile: written by this thread.
    private volatile long activeNanos = System.nanoTime();

    /// Volatile: written by the thread that stops the node.
    private volatile boolean isStopped;

    ArchiveThread(String name, ArchiveTask task, Supplier<ArchiveSettings> settings) {
        this.task = task;
        this.settings = settings;
        thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        while (!isStopped) {
            activeNanos = System.nanoTime();
            try {
                task.step(settings.get(), this::transferred);
            } catch (IOException | RuntimeException e) {
                // The task reports the archive's failures. This one is the cluster's own.
                LOG.debug("the archiver tries again", e);
                LockSupport.parkNanos(LONG_PAUSE_NANOS);
            }
            LockSupport.parkNanos(task.isIdle() ? LONG_PAUSE_NANOS : PAUSE_NANOS);
        }
        task.disconnect();
    }

    private void transferred(long unusedBytes) throws IOException {
        activeNanos = System.nanoTime();
        if (isStopped) {
            throw new InterruptedIOException("the node stops");
        }
    }

    /// Returns for how long the task has made no progress.
    Duration silence() {
        return Duration.ofNanos(System.nanoTime() - activeNanos);
    }

    /// Stops the thread without an interrupt, which would close files of the Raft log under it.
    void stop() throws InterruptedException {
        isStopped = true;
        LockSupport.unpark(thread);
        var _ = thread.join(STOP_WAIT);
    }
}
