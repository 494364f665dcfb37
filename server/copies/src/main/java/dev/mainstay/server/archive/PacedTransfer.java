package dev.mainstay.server.archive;

import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.support.BackgroundPacer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Keeps a long transfer to a rate, and ends it when it is no longer wanted. Belongs to one thread.
final class PacedTransfer implements TransferMonitor {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long bytesPerSecond;
    private final TransferMonitor monitor;
    private final Precondition wanted;
    private long pacedNanos = System.nanoTime();
    private long checkedNanos = pacedNanos;
    private boolean isEnded;

    /// Throws if the transfer should end.
    interface Precondition {
        void require() throws IOException;
    }

    PacedTransfer(long bytesPerSecond, TransferMonitor monitor, Precondition wanted) {
        this.bytesPerSecond = bytesPerSecond;
        this.monitor = monitor;
        this.wanted = wanted;
    }

    @Override
    public void transferred(long bytes) throws IOException {
        BackgroundPacer.pace();
        long now = System.nanoTime();
        try {
            monitor.transferred(bytes);
            if (now - checkedNanos > CHECK_NANOS) {
                checkedNanos = now;
                wanted.require();
            }
        } catch (IOException e) {
            isEnded = true;
            throw e;
        }
        pacedNanos += TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        if (pacedNanos - now > 0) {
            LockSupport.parkNanos(pacedNanos - now);
        } else {
            pacedNanos = now;
        }
    }

    /// Returns whether this monitor has thrown. The failure of a read then says nothing about the
    /// file.
    boolean isEnded() {
        return isEnded;
    }
}
