package dev.mainstay.server.archive;

import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Every member's task: checks that the member can use the cluster's timeline, archives entries
/// that the leader no longer has, and takes a base backup when the leader asks for one.
final class MemberArchiver implements ArchiveTask {
    private static final Logger LOG = LoggerFactory.getLogger(MemberArchiver.class);
    private static final Duration CHECK_PERIOD_MAX = Duration.ofSeconds(30);
    private static final Duration RETRY_PERIOD_MAX = Duration.ofSeconds(2);

    private final Gateway gateway;
    private final ReplicatedLog log;
    private final ArchiveState state;
    private final ArchiveAccess access;
    private final Path data;
    private final BackupUpload upload;

    /// Volatile: written by this task's thread.
    private volatile ArchiverReport report = ArchiverReport.blank("");

    /// Volatile: written by this task's thread.
    private volatile long triedGapAfter = ArchiveStatus.NO_GAP;

    private long checkedNanos;
    private long seenGapAfter = ArchiveStatus.NO_GAP;

    MemberArchiver(Gateway gateway, ReplicatedLog log, ArchiveState state, NodeConfig config) {
        this.gateway = gateway;
        this.log = log;
        this.state = state;
        access = config.archive();
        data = config.directory();
        upload = new BackupUpload(gateway, state, config);
    }

    /// Returns whether this node is a member whose work the leader can ask for.
    static boolean takesPart(Gateway gateway) {
        return !gateway.isReadOnly()
                && gateway.membership().find(gateway.status().self()).isPresent();
    }

    /// Returns why this member is [locked out][ArchiverReport#isLockedOut] of a timeline; null if
    /// it can use the timeline.
    ///
    /// @param mustExist whether to throw if the timeline may only be out of sight
    static @Nullable String obstacle(ArchiveFolder timeline, boolean mustExist) throws IOException {
        try {
            timeline.checkAccess();
            return null;
        } catch (ArchiveFiles.WrongKeyException | DamagedFileException e) {
            return e.getMessage();
        } catch (NoSuchFileException _) {
            var missing =
                    "%s is missing: all members must share the archive"
                            .formatted(timeline.files().url(timeline.name()));
            if (mustExist) {
                requireInSight(timeline, missing);
            }
            return missing;
        }
    }

    /// Throws unless this member sees the place where the timeline was. A directory that is not
    /// mounted looks empty, and a new timeline in it would pass for a working archive.
    private static void requireInSight(ArchiveFolder timeline, String missing) throws IOException {
        List<String> folders;
        try {
            folders = timeline.files().folders();
        } catch (IOException e) {
            throw new IOException(missing + ", and " + e.getMessage(), e);
        }
        if (timeline.files().isDirectory() && !folders.contains(timeline.name())) {
            throw new IOException(
                    missing
                            + ", and it must be mounted. If it was emptied on purpose, create the"
                            + " missing directory");
        }
    }

    /// Throws if a directory has the timeline, but no trace of the last segment that the cluster
    /// has recorded. Such a directory is a copy: each host has its own, or a missing mount has
    /// uncovered an old one. Writing to it would spread the log over several places.
    static void requireCurrent(ArchiveFolder timeline, ArchiveStatus.Log recorded)
            throws IOException {
        if (timeline.files().isDirectory()
                && recorded.endsWithLastSegment()
                && timeline.segmentsAfter(recorded.index() - 1).isEmpty()
                && ArchivedTimeline.read(timeline).lastIndex() < recorded.index()) {
            throw new IOException(
                    "%s is an older copy of the timeline: all members must share the archive, and it must be mounted. If it was put back on purpose, delete its file \"%s\""
                            .formatted(timeline.files().url(timeline.name()), ArchiveFiles.MARKER));
        }
    }

    /// Returns what this member has to report about a timeline. Any thread.
    ArchiverReport report(String timeline) {
        var own = report;
        return own.timeline().equals(timeline)
                ? own
                : state.report(gateway.status().self(), timeline);
    }

    /// Returns whether this member has given what it has of a gap. Any thread.
    boolean hasTriedGap(long after) {
        return triedGapAfter == after;
    }

    @Override
    public void step(ArchiveSettings settings, TransferMonitor monitor) {
        var status = state.cachedStatus();
        // A member that replays its log sees requests that are long past.
        if (!status.isOpen() || !takesPart(gateway) || gateway.isStarting()) {
            return;
        }
        boolean isNew = !report.timeline().equals(status.timeline());
        report = report(status.timeline());
        // A new request proves that the leader reaches the archive, so it is worth a try at once.
        boolean hasWork =
                isAsked(status) || (hasGap(status) && status.log().gapAfter() != seenGapAfter);
        seenGapAfter = status.log().gapAfter();
        boolean isWell = report.problem().isEmpty();
        var period = settings.timeoutAtMost(isWell ? CHECK_PERIOD_MAX : RETRY_PERIOD_MAX);
        if (isNew || hasWork || System.nanoTime() - checkedNanos >= period.toNanos()) {
            work(status, monitor);
            checkedNanos = System.nanoTime();
        }
    }

    private boolean isAsked(ArchiveStatus status) {
        var asked = status.backup();
        return asked.isPending()
                && asked.request() != report.finishedRequest()
                && asked.member().equals(gateway.status().self().toString());
    }

    private boolean hasGap(ArchiveStatus status) {
        return status.log().gapAfter() != ArchiveStatus.NO_GAP
                && !hasTriedGap(status.log().gapAfter());
    }

    private void work(ArchiveStatus status, TransferMonitor monitor) {
        try (var files = ArchiveFiles.open(status.url(), access)) {
            var timeline = new ArchiveFolder(files, status.timeline());
            var obstacle = obstacle(timeline, true);
            if (obstacle != null) {
                reportAccess(status, obstacle, true);
                return;
            }
            requireCurrent(timeline, status.log());
            if (hasGap(status) && !gateway.isDiverged()) {
                fillGap(timeline, status.log().gapAfter(), monitor);
            }
            triedGapAfter = status.log().gapAfter();
            report = report.withAccess("", false).withRisk(files.risk(data));
            if (isAsked(status)) {
                takeBackup(timeline, status.backup().request(), monitor);
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            reportAccess(status, ArchiveTask.describe(e), false);
        }
    }

    private void reportAccess(ArchiveStatus status, String problem, boolean isLockedOut) {
        if (report.problem().isEmpty()) {
            LOG.warn("cannot use the archive {}: {}", status.url(), problem);
        }
        // A problem is published only when it begins, because its wording may vary from try to try.
        var changed =
                report.problem().isEmpty() || isLockedOut != report.isLockedOut()
                        ? report.withAccess(problem, isLockedOut)
                        : report;
        report = isAsked(status) ? changed.withBackup(status.backup().request(), problem) : changed;
    }

    /// Archives the entries after a gap's start, if this member has them. The leader may lack them
    /// because it has fetched a checkpoint shortly before it was elected.
    private void fillGap(ArchiveFolder timeline, long after, TransferMonitor monitor)
            throws IOException {
        if (timeline.segmentsAfter(after).stream()
                .anyMatch(segment -> segment.first() <= after + 1)) {
            return;
        }
        try {
            var end = StateDigest.of(gateway.store());
            var segment =
                    timeline.writeSegment(
                            log.entries(),
                            after,
                            end,
                            end.position().micros(),
                            _ -> monitor.transferred(0));
            timeline.touch(IdleMark.after(segment).name());
            LOG.info("has archived the log entries after {}, which the leader lacked", after);
        } catch (EntriesGoneException e) {
            LOG.debug("this member cannot fill the archive's gap either", e);
        }
    }

    private void takeBackup(ArchiveFolder timeline, long request, TransferMonitor monitor)
            throws IOException {
        var problem = "";
        try {
            upload.run(timeline, request, monitor);
        } catch (IOException | RuntimeException e) {
            // A node that stops keeps the request, and resumes it after its start.
            monitor.transferred(0);
            problem = ArchiveTask.describe(e);
            LOG.warn("the base backup failed: {}", problem, e instanceof IOException ? null : e);
        }
        var finished = report.withBackup(request, problem);
        report = finished;
    }

    @Override
    public boolean isIdle() {
        return gateway.isReadOnly();
    }

    @Override
    public void disconnect() {}
}
