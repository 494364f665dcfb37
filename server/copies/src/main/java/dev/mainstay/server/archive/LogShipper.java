package dev.mainstay.server.archive;

import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.FolderListing.Gap;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.RestorePoint;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.gateway.Gateway;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the leader's committed entries, in segments. Belongs to one thread.
///
/// A segment always ends at the position that the store has when the segment begins. Only there are
/// the LSN and the digest known, which a restore checks its replay against.
final class LogShipper {
    private static final Logger LOG = LoggerFactory.getLogger(LogShipper.class);

    /// A segment is due after this much LSN, as in PostgreSQL.
    private static final long SEGMENT_BYTES = 16 << 20;

    /// A segment begins up to this much before `archive_timeout`, so that it arrives in time.
    private static final long LEAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long FILE_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Gateway gateway;
    private final ReplicatedLog log;
    private final EntrySource entries;
    private final ArchiveState state;
    private final ArchiveFolder timeline;
    private final long term;

    private long archivedIndex;
    private long archivedLsn;
    private List<IdleMark> idleMarks;
    private boolean isWanted = true;
    private long shippedNanos = System.nanoTime();
    private long filesCheckedNanos = System.nanoTime();

    /// Whether the segment being written has more than the archiver's own entries.
    private boolean hasChanges;

    LogShipper(
            Gateway gateway,
            ReplicatedLog log,
            EntrySource entries,
            ArchiveState state,
            ArchiveFolder timeline,
            long term)
            throws IOException {
        this.gateway = gateway;
        this.log = log;
        this.entries = entries;
        this.state = state;
        this.timeline = timeline;
        this.term = term;
        var listing = timeline.list();
        long end =
                listing.gaps().stream().mapToLong(Gap::last).reduce(listing.lastIndex(), Math::max);
        archivedIndex = end < 0 ? state.status().log().index() : end;
        idleMarks = listing.idleMarks();
    }

    /// Returns the index after which the next segment begins.
    long archivedIndex() {
        return archivedIndex;
    }

    void shipSoon() {
        isWanted = true;
    }

    /// Archives the log if that is due. Returns false if entries turned out to be gone.
    boolean shipIfDue(ArchiveSettings settings, TransferMonitor monitor) throws IOException {
        if (!isDue(settings)) {
            return true;
        }
        isWanted = false;
        shippedNanos = System.nanoTime();
        long untilMicros = state.nowMicros();
        state.proveLeadership(term);
        checkAccess();
        var end = StateDigest.of(gateway.store());
        var points = shipPoints(monitor);
        archivedLsn = end.position().lsn();
        try {
            if (end.position().index() > archivedIndex) {
                ship(end, untilMicros, monitor);
            } else {
                replaceMarks(new IdleMark(archivedIndex, untilMicros));
            }
        } catch (EntriesGoneException _) {
            skipTo(end.position().index());
            return false;
        }
        for (var point : points) {
            state.remove(point);
        }
        return true;
    }

    /// Archives what is committed without asking the other members, which may have stopped.
    ///
    /// @param isLeaving whether `ha.archive` no longer names this archive
    void shipRest(boolean isLeaving, TransferMonitor monitor) throws IOException {
        // The mark must not be before the fence, so the fence is read first.
        boolean isFenced = gateway.isFenced();
        var end = StateDigest.of(gateway.store());
        checkAccess();
        if (isFenced) {
            TimelineHistory.markFenced(timeline, end.position().lsn());
        }
        if (isLeaving) {
            TimelineHistory.markLeft(timeline, end.position().lsn());
        }
        if (end.position().index() > archivedIndex) {
            var _ = shipPoints(monitor);
            var segment =
                    timeline.writeSegment(
                            entries,
                            archivedIndex,
                            end,
                            end.position().micros(),
                            _ -> monitor.transferred(0));
            archivedIndex = segment.last();
            replaceMarks(IdleMark.after(segment));
        }
    }

    private void checkAccess() throws IOException {
        timeline.checkAccess();
        MemberArchiver.requireCurrent(timeline, state.status().log());
    }

    /// Archives the pending restore points, which must be there before the segment that has their
    /// LSN.
    private List<ArchiveState.PendingPoint> shipPoints(TransferMonitor monitor) throws IOException {
        var points = state.pendingPoints();
        for (var point : points) {
            timeline.touch(new RestorePoint(point.lsn(), timeline.hashOf(point.name())).name());
            monitor.transferred(0);
        }
        return points;
    }

    private boolean isDue(ArchiveSettings settings) throws IOException {
        long now = System.nanoTime();
        long timeout = settings.timeout().toNanos();
        if (isWanted
                || (timeout > 0
                        && now - shippedNanos >= timeout - Math.min(timeout / 3, LEAD_NANOS_MAX))) {
            return true;
        }
        var position = gateway.store().position();
        if (position.index() <= archivedIndex) {
            return false;
        }
        if (position.lsn() - archivedLsn >= SEGMENT_BYTES
                || state.switchLsn() >= archivedLsn
                || !state.pendingPoints().isEmpty()) {
            return true;
        }
        if (now - filesCheckedNanos < FILE_CHECK_NANOS) {
            return false;
        }
        // Bulk loads fill the log without advancing the LSN much.
        filesCheckedNanos = now;
        return log.closedBytesAfter(new LogIndex(archivedIndex)) > 0;
    }

    private void ship(StateDigest end, long untilMicros, TransferMonitor monitor)
            throws IOException {
        hasChanges = false;
        var segment =
                timeline.writeSegment(
                        entries,
                        archivedIndex,
                        end,
                        untilMicros,
                        entry -> {
                            monitor.transferred(0);
                            hasChanges = hasChanges || !ArchiveState.isBookkeeping(entry);
                        });
        archivedIndex = segment.last();
        replaceMarks(IdleMark.after(segment));
        if (hasChanges) {
            state.update(
                    term,
                    status ->
                            status.with(
                                    new ArchiveStatus.Log(
                                            segment.last(),
                                            status.log().gapAfter(),
                                            status.log().count() + 1,
                                            segment.name(),
                                            state.nowMicros())));
        }
    }

    private void replaceMarks(IdleMark mark) throws IOException {
        timeline.touch(mark.name());
        for (var old : idleMarks) {
            if (!old.equals(mark)) {
                timeline.delete(old.name());
            }
        }
        idleMarks = List.of(mark);
    }

    /// Records a gap, and goes on after it. Other members may still have the entries.
    private void skipTo(long index) throws IOException {
        long after = archivedIndex;
        LOG.warn(
                "the log entries after {} are gone before they were archived: takes a new base"
                        + " backup, unless another member has them",
                after);
        timeline.touch(new Gap(after + 1, index).name());
        archivedIndex = index;
        isWanted = true;
        state.update(term, status -> status.with(status.log().at(index, after)));
    }
}
