package dev.mainstay.server.archive;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.sql.service.ArchiveService;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in archiving. Until `ha.archive` is set, it has no thread and holds no log.
///
/// Every member keeps the log that the archive lacks, because any of them may lead next. A member
/// gives up that hold at `ha.archive_keep_size`, or when the held log is larger than the free space
/// above `disk.reserve`. So an archive that is down cannot fill the disk. Commits never wait for
/// the archive.
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final String HOLD = "archive";

    /// An archive that makes no progress for this long is reported, although no call has failed.
    private static final Duration STALL = Duration.ofSeconds(30);

    /// How long a node that stops waits for its last segment.
    private static final Duration FLUSH_WAIT = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LONG_PAUSE = Duration.ofMillis(500);
    private static final Duration READY_WAIT = Duration.ofSeconds(2);

    /// A former leader flushes for this long, because its successor may stop without a majority.
    private static final Duration RECENT_LEADERSHIP = Duration.ofMinutes(1);

    private final Gateway gateway;
    private final ReplicatedLog log;
    private final EntrySource entries;
    private final LogHolds holds;
    private final NodeConfig config;
    private final ArchiveState state;
    private final NodeArchiveService service;

    /// Null until SQL has read the settings. Volatile: written by SQL's upkeep.
    private volatile @Nullable ArchiveSettings settings;

    /// Volatile: written by [#runUpkeep].
    private volatile long heldBytes;

    /// Null until the cluster archives. Volatile: written by [#runUpkeep].
    private volatile @Nullable Workers workers;

    /// Volatile: written by [#noteLeadership].
    private volatile Deadline flushesUntil = Deadline.now();

    /// Volatile: written by the thread that stops the node.
    private volatile boolean isClosed;

    /// When each task counts as stalled, unless it makes progress first.
    private final Map<ArchiveTask, Deadline> stalls = new ConcurrentHashMap<>();

    private record Workers(MemberArchiver member, LeaderArchiver leader) {}

    /// @param entries those of `log`, and those that this node pulled before a promotion
    public Archiver(
            Gateway gateway,
            ReplicatedLog log,
            EntrySource entries,
            LogHolds holds,
            NodeConfig config)
            throws IOException {
        this.gateway = gateway;
        this.log = log;
        this.entries = entries;
        this.holds = holds;
        this.config = config;
        state =
                new ArchiveState(
                        gateway,
                        () -> Instant.EPOCH.plus(gateway.clock().micros(), ChronoUnit.MICROS));
        service = new NodeArchiveService(gateway, state, config.archive());
        holdLog(state.status());
        DurableFiles.deleteTree(BackupUpload.scratch(config));
    }

    public ArchiveService service() {
        return service;
    }

    /// Takes the settings from what ALTER SYSTEM has set.
    public void configure(Map<String, String> systemValues) {
        settings = ArchiveSettings.of(systemValues);
    }

    /// Renews the hold on the log, and publishes this member's report. Called periodically by one
    /// thread, which may wait for the cluster but never waits for the archive.
    public void runUpkeep() {
        noteLeadership();
        try {
            var status = state.status();
            holdLog(status);
            var known = settings;
            if (workers == null
                    && known != null
                    && !(known.url().isEmpty() && status.url().isEmpty())) {
                start();
            }
            publishReport(status);
        } catch (IOException e) {
            LOG.debug("the archiver's upkeep is repeated later", e);
        }
    }

    private void holdLog(ArchiveStatus status) throws IOException {
        var known = settings;
        if (!status.isOpen() && (known == null || known.url().isEmpty())) {
            heldBytes = 0;
            holds.release(HOLD);
            return;
        }
        var running = workers;
        long gapAfter = status.log().gapAfter();
        boolean mayFillGap =
                gapAfter != ArchiveStatus.NO_GAP
                        && (running == null || !running.member.hasTriedGap(gapAfter));
        long archived = status.isOpen() ? status.log().index() : expectedStart(status);
        var after = new LogIndex(mayFillGap ? gapAfter : archived);
        long bytes = log.closedBytesAfter(after);
        heldBytes = bytes;
        long spare =
                Files.getFileStore(config.directory()).getUsableSpace()
                        - config.raft().diskReserveBytes();
        if (bytes > spare || (known != null && bytes > known.keptBytes())) {
            holds.release(HOLD);
        } else {
            holds.hold(HOLD, after);
        }
    }

    /// Returns the index after which the log of a timeline that is not open yet will begin. The
    /// hold must be there before the timeline, and a promoted cluster continues its parent's log.
    private long expectedStart(ArchiveStatus status) {
        try (var view = gateway.store().openReadView()) {
            var fork = ArchiveFork.of(view);
            return status.timeline().isEmpty() && fork != null && fork.promotedMicros() != 0
                    ? fork.index()
                    : view.position().index();
        }
    }

    private void start() {
        var member = new MemberArchiver(gateway, log, state, config);
        var leader = new LeaderArchiver(gateway, log, entries, state, config.archive());
        var verifier = new ScheduledVerifier(gateway, state, config);
        Threads.platform("archive-member").start(() -> repeat(member));
        Threads.platform("archive-leader").start(() -> repeat(leader));
        Threads.platform("archive-verifier").start(() -> repeat(verifier));
        workers = new Workers(member, leader);
    }

    /// Repeats a task until [#close]. No failure of the task ends the node.
    private void repeat(ArchiveTask task) throws InterruptedException {
        try {
            while (!isClosed) {
                try {
                    noteProgress(task);
                    task.step(Objects.requireNonNull(settings), _ -> noteProgress(task));
                } catch (IOException | RuntimeException e) {
                    // The task reports the archive's failures. This one is the cluster's own.
                    LOG.debug("the archiver tries again", e);
                    Thread.sleep(LONG_PAUSE);
                }
                Thread.sleep(task.isIdle() ? LONG_PAUSE : PAUSE);
            }
        } finally {
            task.disconnect();
        }
    }

    private void noteProgress(ArchiveTask task) throws IOException {
        stalls.put(task, Deadline.in(STALL));
        if (isClosed) {
            throw new InterruptedIOException("the node stops");
        }
    }

    private void publishReport(ArchiveStatus status) throws IOException {
        var running = workers;
        if (running == null || status.url().isEmpty() || !MemberArchiver.takesPart(gateway)) {
            return;
        }
        var report = running.member.report(status.timeline());
        if (stalls.values().stream().anyMatch(Deadline::hasPassed)) {
            report =
                    report.withAccess("it has not answered for " + STALL.toSeconds() + " s", false);
        }
        state.publish(report);
    }

    /// Returns the metrics by name.
    public Map<String, Long> gauges() {
        var status = state.status();
        return Map.of(
                "enabled",
                status.url().isEmpty() ? 0L : 1L,
                "failing",
                service.problems().isEmpty() ? 0L : 1L,
                "segments",
                status.log().count(),
                "failures",
                status.failures().count(),
                "held_bytes",
                heldBytes,
                "last_backup_timestamp_seconds",
                status.backup().newestMicros() / 1_000_000,
                "last_verified_timestamp_seconds",
                state.verification(status.timeline()).successMicros() / 1_000_000);
    }

    /// Records whether this member leads, for [#flush].
    public void noteLeadership() {
        if (log.status().isLeader()) {
            flushesUntil = Deadline.in(RECENT_LEADERSHIP);
        }
    }

    /// Archives what is committed, if this member leads or has lately led. A node does so when it
    /// has acknowledged its last commit, because the whole cluster may be stopping. Waits a few
    /// seconds at most.
    public void flush() {
        noteLeadership();
        var running = workers;
        if (running == null || flushesUntil.hasPassed() || !state.status().isOpen()) {
            return;
        }
        // A leader that was just elected does not know yet what is committed.
        var _ =
                Deadline.in(READY_WAIT)
                        .awaitUninterruptibly(
                                Duration.ofMillis(10),
                                () -> !log.status().isLeader() || log.leadingTerm() != 0);
        if (!running.leader.flush(Objects.requireNonNull(settings), FLUSH_WAIT)) {
            LOG.warn("stops before the newest commits are archived");
        }
    }

    /// Ends the tasks without an interrupt, which would close files of the Raft log under them.
    @Override
    public void close() {
        isClosed = true;
    }
}
