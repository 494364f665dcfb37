package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Membership;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts, restarts and closes Ratis' server, and knows which [RatisServer] is running. A restart
/// lets Ratis pick up a checkpoint that [CheckpointInstaller] has adopted. Thread-safe.
final class ServerLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(ServerLifecycle.class);
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    private final RatisServer.Plan plan;

    /// Null before the first start, during a restart and after the close. Written under the monitor
    /// of this object, which is held while a server starts or closes.
    private volatile @Nullable RatisServer current;

    /// The members as of the last restart. Written by the thread that restarts the server.
    private volatile Membership lastMembers = Membership.NONE;

    /// Written by the thread that closes the log.
    private volatile boolean isClosing;

    ServerLifecycle(RatisServer.Plan plan) {
        this.plan = plan;
    }

    synchronized void start(MemberEvents events) throws CannotStartException {
        current = RatisServer.start(plan, events, events);
    }

    /// Replaces the running server, unless the log is closing.
    ///
    /// @param whileStopped runs after the old server has closed, and before the new one starts
    synchronized void restart(String why, MemberEvents events, Runnable whileStopped)
            throws CannotStartException {
        var server = current;
        if (isClosing || server == null) {
            return;
        }
        LOG.warn("restarting Raft on this node: {}", why);
        lastMembers = server.membership();
        current = null;
        server.close();
        try {
            // On a slow disk, the old server would otherwise replace the new server's files.
            var _ =
                    BoundedCall.start("the disk", Executors.callable(server::awaitWrites))
                            .await(WRITE_TIMEOUT);
        } catch (IOException e) {
            throw new CannotStartException("Raft cannot restart: " + e.getMessage(), e);
        }
        whileStopped.run();
        start(events);
    }

    @Nullable RatisServer current() {
        return current;
    }

    /// Returns the members, which a restart does not change.
    Membership membership() {
        var server = current;
        return server == null ? lastMembers : server.membership();
    }

    /// Like [#current], but first waits for a start or close in progress.
    synchronized @Nullable RatisServer awaitCurrent() {
        return current;
    }

    /// Returns the running server for an operation, which fails during a restart.
    RatisServer running() throws LogOperationException {
        var server = current;
        if (server == null) {
            throw new LogOperationException(Kind.NOT_LEADER, "this member is restarting");
        }
        return server;
    }

    /// Returns whether `server` is still running. If not, what was read from it is out of date.
    boolean isRunning(RatisServer server) {
        return current == server && !server.isClosing();
    }

    /// Prevents further restarts. Never blocks.
    void markClosing() {
        isClosing = true;
    }

    boolean isClosing() {
        return isClosing;
    }

    synchronized void close() {
        var server = current;
        if (server != null) {
            server.close();
        }
        current = null;
    }
}
