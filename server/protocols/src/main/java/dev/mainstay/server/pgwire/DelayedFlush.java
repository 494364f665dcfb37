package dev.mainstay.server.pgwire;

import dev.mainstay.support.Threads;
import java.io.Flushable;
import java.io.IOException;
import java.time.Duration;

/// Flushes a connection's output from another thread, while the connection's own thread computes or
/// waits and so does not touch the buffer. That thread calls [#cancel] before it uses the buffer
/// again, which also waits for a flush that has begun.
final class DelayedFlush {
    private static final Duration DELAY = Duration.ofMillis(250);

    private final Flushable output;

    /// Whether the other thread may flush, and whether that thread exists. Guarded by `this`.
    private boolean isWanted;

    private boolean isScheduled;

    /// Used by the connection's thread only, so that [#cancel] usually takes no lock.
    private boolean isRequested;

    DelayedFlush(Flushable output) {
        this.output = output;
    }

    synchronized void request() {
        isRequested = true;
        isWanted = true;
        if (!isScheduled) {
            isScheduled = true;
            Threads.virtual("sql-flush").start(this::flushLater);
        }
    }

    void cancel() {
        if (isRequested) {
            isRequested = false;
            synchronized (this) {
                isWanted = false;
            }
        }
    }

    private void flushLater() {
        try {
            Thread.sleep(DELAY);
            synchronized (this) {
                isScheduled = false;
                if (isWanted) {
                    output.flush();
                }
            }
        } catch (InterruptedException | IOException _) {
            // The connection's thread meets the broken connection at its next write.
        }
    }
}
