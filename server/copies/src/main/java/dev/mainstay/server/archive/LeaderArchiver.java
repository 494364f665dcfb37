package dev.mainstay.server.archive;

import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.group.ArchivePrimary;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's task: opens the timeline, runs the shipper, the scheduler and the pruner on it, and
/// records their failures.
///
/// After a failure and in each new term, the task starts again from a listing of the archive. So a
/// new leader continues exactly where the old one stopped, whatever that one has recorded.
final class LeaderArchiver implements ArchiveTask {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderArchiver.class);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);

    private final Gateway gateway;
    private final ReplicatedLog log;
    private final EntrySource entries;
    private final ArchiveState state;
    private final ArchiveAccess access;
    private final ArchivePruner pruner;
    private final EpochRecorder epochs;

    private long term;
    private @Nullable ArchiveSettings lastSettings;
    private @Nullable Connection connection;
    private int failuresInARow;
    private boolean wasFenced;
    private boolean isEpochRecorded;
    private Deadline nextAttempt = Deadline.now();

    private record Connection(
            ArchiveFolder timeline, LogShipper shipper, BackupScheduler scheduler) {}

    LeaderArchiver(
            Gateway gateway,
            ReplicatedLog log,
            EntrySource entries,
            ArchiveState state,
            ArchiveAccess access) {
        this.gateway = gateway;
        this.log = log;
        this.entries = entries;
        this.state = state;
        this.access = access;
        pruner = new ArchivePruner(state);
        epochs = new EpochRecorder(gateway, state);
    }

    /// Archives what is committed, and returns whether that succeeded in time. Any thread.
    ///
    /// The work has a thread of its own, because the task's thread may be waiting for members that
    /// have stopped. If both threads write a segment, the segments overlap, which does no harm.
    boolean flush(ArchiveSettings settings, Duration timeout) {
        var deadline = Deadline.in(timeout);
        TransferMonitor monitor =
                _ -> {
                    if (deadline.hasPassed()) {
                        throw new InterruptedIOException("the node stops");
                    }
                };
        var work =
                BoundedCall.start(
                        "the archive",
                        () -> {
                            shipRest(!settings.url().equals(state.status().url()), monitor);
                            return true;
                        });

        try {
            return work.await(timeout);
        } catch (IOException e) {
            LOG.debug("the last segment was not archived", e);
            return false;
        }
    }

    /// Archives what is committed, because this member may never write to the timeline again. Any
    /// thread. It needs no leadership, since all applied entries are committed.
    private void shipRest(boolean isLeaving, TransferMonitor monitor) throws IOException {
        var status = state.status();
        if (status.isOpen() && !gateway.isDiverged()) {
            try (var files = ArchiveFiles.open(status.url(), access)) {
                new LogShipper(
                                gateway,
                                log,
                                entries,
                                state,
                                new ArchiveFolder(files, status.timeline()),
                                log.leadingTerm())
                        .shipRest(isLeaving, monitor);
            }
        }
    }

    /// Makes one attempt to complete the timeline when another site takes over, or when the cluster
    /// leaves an archive that works.
    private void finishTimeline(ArchiveSettings settings, TransferMonitor monitor) {
        boolean isFenced = gateway.isFenced();
        boolean isLeft = connection != null && !settings.url().equals(state.status().url());
        try {
            if ((isLeft || (isFenced && !wasFenced)) && log.leadingTerm() != 0) {
                disconnect();
                shipRest(isLeft, monitor);
            }
        } catch (IOException e) {
            LOG.warn("leaves the archive without the newest commits: {}", ArchiveTask.describe(e));
        } finally {
            wasFenced = isFenced;
        }
    }

    @Override
    public void step(ArchiveSettings settings, TransferMonitor monitor) throws IOException {
        finishTimeline(settings, monitor);
        long leading = gateway.isDiverged() ? 0 : gateway.leadingTerm();
        if (leading != term || !settings.equals(lastSettings)) {
            disconnect();
            term = leading;
            lastSettings = settings;
            failuresInARow = 0;
            nextAttempt = Deadline.now();
            pruner.runSoon();
        }
        if (term == 0 || !nextAttempt.hasPassed()) {
            return;
        }
        state.update(
                term,
                status ->
                        status.url().equals(settings.url())
                                ? status
                                : status.withUrl(settings.url()));
        if (settings.url().isEmpty()) {
            return;
        }
        try {
            archive(settings, monitor);
        } catch (IOException | RuntimeException | LinkageError e) {
            disconnect();
            monitor.transferred(0);
            recordFailure(settings, e);
            return;
        }
        failuresInARow = 0;
        if (!state.status().failures().problem().isEmpty()) {
            state.update(term, status -> status.with(status.failures().resolved()));
            LOG.info("archiving works again");
        }
    }

    /// Prunes before it ships, because a full archive may need the space.
    private void archive(ArchiveSettings settings, TransferMonitor monitor) throws IOException {
        if (connection == null) {
            connection = connect(settings);
            isEpochRecorded = false;
        }
        var voters = gateway.membership().voters().stream().map(Member::grpcAddress).sorted();
        state.publish(new ArchivePrimary(settings.timeout(), voters.toList()));
        var shipper = connection.shipper;
        var scheduler = connection.scheduler;
        if (scheduler.collectResult(shipper.archivedIndex())) {
            shipper.shipSoon();
            pruner.runSoon();
        }
        // A base backup in progress reuses files that no manifest may list.
        boolean isPruning =
                !state.status().backup().isPending()
                        && pruner.step(connection.timeline, term, settings, monitor);
        if (!shipper.shipIfDue(settings, monitor)) {
            scheduler.reviewAfterGap();
        }
        if (!isPruning) {
            scheduler.requestIfDue(settings, shipper.archivedIndex());
        }
        if (!isEpochRecorded) {
            epochs.record(connection.timeline);
            isEpochRecorded = true;
        }
    }

    private Connection connect(ArchiveSettings settings) throws IOException {
        var files = ArchiveFiles.open(settings.url(), access);
        try {
            var timeline = openTimeline(files);
            return new Connection(
                    timeline,
                    new LogShipper(gateway, log, entries, state, timeline, term),
                    new BackupScheduler(gateway, state, timeline, term));
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    /// Returns the cluster's timeline. Begins another only if the URL is new, or if no member can
    /// use the old one because the archive was emptied or the key was changed.
    private ArchiveFolder openTimeline(ArchiveFiles files) throws IOException {
        var status = state.status();
        var timeline = new ArchiveFolder(files, status.timeline());
        var obstacle =
                status.timeline().isEmpty()
                        ? "there is none yet"
                        : MemberArchiver.obstacle(timeline, status.isOpen());
        if (obstacle == null && status.isOpen()) {
            return timeline;
        }
        var opened = new NewTimeline(timeline, gateway.store().position().index());
        if (obstacle != null) {
            if (status.isOpen() && !areOthersLockedOut(status)) {
                throw new IOException(obstacle);
            }
            state.proveLeadership(term);
            epochs.prepareTimeline(files);
            opened =
                    NewTimeline.begin(
                            files,
                            gateway,
                            entries,
                            status.timeline(),
                            access.isTrial(),
                            state.nowMicros());
            LOG.info("begins the timeline {}: {}", files.url(opened.folder().name()), obstacle);
        }
        var name = opened.folder().name();
        long afterIndex = opened.afterIndex();
        state.update(term, now -> now.opened(name, afterIndex));
        return opened.folder();
    }

    private boolean areOthersLockedOut(ArchiveStatus status) {
        var self = gateway.status().self();
        return gateway.membership().members().stream()
                .allMatch(member ->
                        member.id().equals(self)
                                || state.report(member.id(), status.timeline()).isLockedOut());
    }

    private void recordFailure(ArchiveSettings settings, Throwable failure) throws IOException {
        var backoff = Duration.ofMillis(250L << Math.min(failuresInARow++, 6));
        nextAttempt =
                Deadline.in(backoff).earlier(Deadline.in(settings.timeoutAtMost(BACKOFF_MAX)));
        // A leader that has lost its majority fails too, which is not the archive's fault.
        state.proveLeadership(term);
        var problem = ArchiveTask.describe(failure);
        if (failuresInARow == 1) {
            LOG.warn(
                    "archiving to {} fails: {}",
                    settings.url(),
                    problem,
                    failure instanceof IOException ? null : failure);
        }
        state.update(
                term,
                status ->
                        status.with(
                                status.failures()
                                        .plus(
                                                "log after index " + status.log().index(),
                                                problem,
                                                state.nowMicros())));
    }

    @Override
    public boolean isIdle() {
        return term == 0;
    }

    @Override
    public void disconnect() {
        if (connection != null) {
            connection.timeline.files().close();
            connection = null;
        }
        pruner.abandon();
    }
}
