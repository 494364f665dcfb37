package dev.mainstay.server.subscription;

import dev.mainstay.support.Threads;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a worker's connection if the publisher falls silent before the stream begins. A plain
/// timeout would not do: a new slot waits for the publisher's open transactions, and a filtered
/// copy may find no row for a long time.
final class PublisherWatchdog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PublisherWatchdog.class);

    private final Thread thread;

    /// @param timeoutMillis the least length of a wait about which the publisher is asked; 0 for
    ///   never
    PublisherWatchdog(Supplier<@Nullable PublisherConnection> current, long timeoutMillis) {
        thread = Threads.virtual("publisher-watchdog").start(() -> run(current, timeoutMillis));
    }

    private static void run(Supplier<@Nullable PublisherConnection> current, long timeoutMillis)
            throws InterruptedException {
        if (timeoutMillis == 0) {
            return;
        }
        try {
            while (true) {
                var publisher = current.get();
                var wait = publisher == null ? null : publisher.currentWait();
                Thread.sleep(timeoutMillis);
                if (publisher != null && wait != null && isLost(publisher, wait)) {
                    LOG.warn("a subscription's publisher is silent, so the worker connects again");
                    publisher.close();
                }
            }
        } catch (RuntimeException e) {
            // An uncaught exception of the driver would end the node.
            LOG.warn("the publisher is no longer watched", e);
        }
    }

    /// The answer may arrive while the publisher is being asked.
    private static boolean isLost(PublisherConnection publisher, Object wait) {
        return wait.equals(publisher.currentWait())
                && !publisher.isBeingServed()
                && wait.equals(publisher.currentWait());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
