package dev.mainstay.server;

import com.google.common.annotations.VisibleForTesting;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.statemachine.storage.StoreClosedException;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs a [Node], and restarts it within the process when its site changes sides. Thread-safe.
final class NodeRunner implements AutoCloseable {

    /// How long the threads of a closed node may take to notice that it is closed.
    private static final Duration LINGER = Duration.ofSeconds(60);

    private final NodeConfig config;

    /// Null before the start, and after the close. Guarded by `this`.
    private @Nullable Node node;

    /// Volatile: written by the thread that restarts the node.
    private volatile Deadline lingersUntil = Deadline.now();

    /// Volatile: true from the beginning of a close until the next start.
    private volatile boolean isClosed;

    NodeRunner(NodeConfig config) {
        this.config = config;
    }

    synchronized MemberId start() throws IOException, CannotStartException {
        isClosed = false;
        var started =
                Node.start(config, () -> Thread.ofPlatform().name("restart").start(this::restart));
        node = started;
        return started.member();
    }

    @VisibleForTesting
    synchronized void restart() {
        if (node != null) {
            lingersUntil = Deadline.in(LINGER);
            try {
                close();
                var _ = start();
            } catch (IOException | CannotStartException | RuntimeException | Error e) {
                Halt.now("cannot start in the new role: " + e.getMessage(), e);
            }
        }
    }

    /// Returns whether a thread has died only because the node that it worked for was just closed.
    boolean isLeftOver(Throwable failure) {
        if (failure instanceof RejectedExecutionException
                || failure instanceof StoreClosedException) {
            return isClosed || !lingersUntil.hasPassed();
        }
        return isClosed && failure instanceof IllegalStateException;
    }

    @Override
    public synchronized void close() {
        if (node != null) {
            isClosed = true;
            node.close();
            node = null;
        }
    }
}
