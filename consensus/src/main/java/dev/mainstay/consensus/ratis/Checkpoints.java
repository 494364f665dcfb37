package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when to flush the state and purge the log. It counts the [ReplayCost]. Ratis' own
/// trigger counts entries from the purge point, and would flush continuously while purging is held
/// back. [#applied] runs on the apply thread, which never waits for a flush.
///
/// The state is also flushed once after the replay at startup. Otherwise a member that crashes
/// repeatedly would replay more each time.
final class Checkpoints implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration READING_INTERVAL = Duration.ofMillis(100);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /// A replay of this size takes a fraction of a second, and needs no flush.
    private static final long REPLAY_BYTES_MAX = 256 << 10;

    /// On a full disk the log may keep this fraction of the reserve. That covers the elections
    /// missed by a restarted member, whose own disk may have no room for a checkpoint.
    private static final int KEPT_OF_RESERVE = 1024;

    private final StateMachine machine;
    private final MemberEvents.Host host;
    private final Path directory;
    private final LogRetention kept;
    private final LogRetention keptWhenFull;
    private final ExecutorService workers;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    // Apply thread only.
    private final ReplayCost unflushed;

    private boolean isReplayOver;
    private Deadline nextReading = Deadline.now();
    private long threadNanos;

    /// Held while the state is flushed.
    private final Object flushLock = new Object();

    private boolean isClosed;

    Checkpoints(RatisServer.Plan plan, MemberEvents.Host host, ExecutorService workers) {
        this.machine = plan.machine();
        this.host = host;
        this.directory = plan.identity().currentDirectory();
        this.kept = new LogRetention(plan.settings().keptBytes(), plan.settings().keptEntries());
        long little = plan.settings().diskReserveBytes() / KEPT_OF_RESERVE;
        this.keptWhenFull = new LogRetention(Math.min(little, kept.bytes()), kept.entries());
        this.workers = workers;
        this.unflushed = new ReplayCost(plan.settings().checkpointBytes(), this::threadNanos);
    }

    /// Returns the apply thread's processor time, which is too costly to read for each entry.
    private long threadNanos() {
        if (nextReading.hasPassed()) {
            nextReading = Deadline.in(READING_INTERVAL);
            threadNanos = THREADS.getCurrentThreadCpuTime();
        }
        return threadNanos;
    }

    void applied(int bytes) {
        boolean isReplayed = endsReplay() && unflushed.bytes() > REPLAY_BYTES_MAX;
        unflushed.add(bytes);
        if ((isReplayed || unflushed.isFlushDue()) && start()) {
            unflushed.reset();
        }
    }

    /// Returns true once, when the log that existed at startup has been applied.
    private boolean endsReplay() {
        var server = host.current();
        if (isReplayOver || server == null || !server.hasReplayed()) {
            return false;
        }
        isReplayOver = true;
        return true;
    }

    /// Starts a flush and purge in the background. Returns false if one is already running. Any
    /// thread.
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
        try {
            announce();
        } catch (LogOperationException _) {
            // When the timeout of a finished request expires, Ratis fails the request that is
            // pending at that moment.
            announce();
        }
        purge();
    }

    /// Has Ratis take note of the durable state.
    private void announce() throws LogOperationException, InterruptedException {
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
    }

    /// Purges the entries that the durable state covers and that no hold or retention setting
    /// keeps.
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

    /// Returns the last index that other members will not need.
    private long unwanted(RatisServer server) throws IOException {
        if (host.isDiskFull()) {
            // Ignore the holds. A lagging member must then fetch a checkpoint, and a running fetch
            // must start over.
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
                machine.setDiskFull(host.isDiskFull());
                machine.flush();
            } catch (RuntimeException | Error e) {
                host.failed("cannot make the state durable", e);
                throw e;
            }
        }
    }

    /// Waits for a running flush, because the state is closed next.
    @Override
    public void close() {
        synchronized (flushLock) {
            isClosed = true;
        }
    }
}
