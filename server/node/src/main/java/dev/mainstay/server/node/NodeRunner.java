package dev.mainstay.server.node;

import com.google.common.annotations.VisibleForTesting;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.transport.Halt;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Runs a [Node], and restarts it within the process when its site changes sides. Thread-safe.
public final class NodeRunner implements AutoCloseable {

    private final NodeConfig config;

    /// Null before the start, and after the close. Guarded by `this`.
    private @Nullable Node node;

    public NodeRunner(NodeConfig config) {
        this.config = config;
    }

    public synchronized MemberId start() throws IOException, CannotStartException {
        var started =
                Node.start(config, () -> Thread.ofPlatform().name("restart").start(this::restart));
        node = started;
        return started.member();
    }

    @VisibleForTesting
    synchronized void restart() {
        if (node != null) {
            try {
                close();
                var _ = start();
            } catch (IOException | CannotStartException | RuntimeException | Error e) {
                Halt.now("cannot start in the new role: " + e.getMessage(), e);
            }
        }
    }

    @Override
    public synchronized void close() {
        if (node != null) {
            node.close();
            node = null;
        }
    }
}
