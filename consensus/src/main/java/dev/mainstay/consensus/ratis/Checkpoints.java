package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the state is made durable and the log purged: by bytes of log, not by Ratis' count
/// of entries, which measures from the purge bound and would flush in every loop when that is held
/// back. [#applied] runs on the apply thread, which never waits for the state to be written.
///
/// And once after a start, when the log that was there has been applied: a member that dies again
/// and again would need longer for that each time.
final class Checkpoints implements AutoCloseable {

    /// The member that this belongs to. Any thread.
    interface Host {

        @Nullable RatisServer current();

        /// Whether the log must become as short as it can.
        boolean isDiskFull();

        /// The member cannot go on.
        void failed(String reason, Throwable cause);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /// So much is applied within a fraction of a second.
    private static final long REPLAY_BYTES_MAX = 256 << 10;

    /// Of the disk's reserve so little stays in the log that it makes no difference. It holds the
    /// elections that a restarted member has missed, whose disk may have no room for a checkpoint.
    private static final int KEPT_OF_RESERVE = 1024;

    private final StateMachine machine;
    private final Host host;
    private final Path directory;
    private final LogRetention kept;
    private final LogRetention keptWhenFull;
    private final ExecutorService workers;
    private final long bytesBetween;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    // Apply thread only.
    private long bytesSince;

    private boolean isReplayOver;

    /// Held while the state is written.
    private final Object flushLock = new Object();

    private boolean isClosed;

    Checkpoints(RatisServer.Plan plan, Host host, ExecutorService workers) {
        this.machine = plan.machine();
        this.host = host;
        this.directory = plan.identity().currentDirectory();
        this.kept = new LogRetention(plan.settings().keptBytes(), plan.settings().keptEntries());
        long little = plan.settings().diskReserveBytes() / KEPT_OF_RESERVE;
        this.keptWhenFull = new LogRetention(Math.min(little, kept.bytes()), kept.entries());
        this.workers = workers;
        this.bytesBetween = plan.settings().checkpointBytes();
    }

    void applied(int bytes) {
        boolean isReplayed = endsReplay() && bytesSince > REPLAY_BYTES_MAX;
        bytesSince += bytes;
        if ((isReplayed || bytesSince >= bytesBetween) && start()) {
            bytesSince = 0;
        }
    }

    /// True once: the log that was there at the start has been applied.
    private boolean endsReplay() {
        var server = host.current();
        if (isReplayOver || server == null || !server.hasReplayed()) {
            return false;
        }
        isReplayOver = true;
        return true;
    }

    /// Any thread. False if one is under way already.
    boolean start() {
        if (!isUnderWay.compareAndSet(false, true)) {
            return false;
        }
        workers.execute(this::takeInBackground);
        return true;
    }

    private void takeInBackground() {
        try {
            take();
        } catch (LogOperationException e) {
            LOG.warn("the state was not made durable, trying again later: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isUnderWay.set(false);
        }
    }

    void take() throws LogOperationException, InterruptedException {
        flush();
        var server = host.current();
        if (server == null) {
            throw new LogOperationException(Kind.FAILED, "this member is restarting");
        }
        AdminRequests.await(
                () ->
                        server.server()
                                .snapshotManagementAsync(
                                        SnapshotManagementRequest.newCreate(
                                                server.client,
                                                server.peerId,
                                                server.groupId,
                                                AdminRequests.nextCall(),
                                                TIMEOUT.toMillis(),
                                                1)),
                TIMEOUT);
        purge();
    }

    /// Lets all of the log go that the durable state covers and nobody wants to be kept.
    void purge() {
        var server = host.current();
        var durable =
                server == null ? null : server.division().getStateMachine().getLatestSnapshot();
        if (server == null || durable == null) {
            return;
        }
        try {
            long unwanted = unwanted(server);
            var _ = server.division().getRaftLog().purge(Math.min(durable.getIndex(), unwanted));
        } catch (IOException | RuntimeException e) {
            LOG.warn("the log was not purged, trying again later", e);
        }
    }

    /// The last index that other members will not need.
    private long unwanted(RatisServer server) throws IOException {
        if (host.isDiskFull()) {
            // A member that is far behind has to fetch the state, and one that does so has to begin
            // again.
            return keptWhenFull.purgeable(directory, server.lastIndex());
        }
        return Math.min(
                machine.purgeLimit().value(), kept.purgeable(directory, server.lastIndex()));
    }

    private void flush() throws LogOperationException {
        synchronized (flushLock) {
            if (isClosed) {
                throw new LogOperationException(Kind.FAILED, "this member is closing");
            }
            try {
                machine.diskIsFull(host.isDiskFull());
                machine.flush();
            } catch (RuntimeException | Error e) {
                host.failed("cannot make the state durable", e);
                throw e;
            }
        }
    }

    /// Waits for a flush that is under way: the owner of the state will close it.
    @Override
    public void close() {
        synchronized (flushLock) {
            isClosed = true;
        }
    }
}
