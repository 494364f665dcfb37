package dev.mainstay.server.archive.recovery;

import static dev.mainstay.statemachine.mvcc.ClockJumps.TOLERANCE_MICROS;
import static dev.mainstay.statemachine.mvcc.ClockJumps.UNRECORDED_MICROS;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.server.archive.folder.Lineage;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.SegmentContent;
import dev.mainstay.server.archive.folder.StoredSegment;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.support.LsnText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Refuses a target time that [ClockJumps] make unreliable. Belongs to one thread.
///
/// That the clock was ahead at the target shows only later, when it is set back. So the check looks
/// at the log after the replay's end. The names of most segments prove that no jump in them reaches
/// back to the target, and the other segments are read.
final class TimeTargetCheck implements ClockJumps.CommitTimes {

    private record Stamp(long index, long micros) {}

    private final RecoveryPlan plan;
    private final RecoveryProgress progress;

    /// The timestamps in the segments that were read, by path.
    private final Map<String, List<Stamp>> stamps = new HashMap<>();

    /// The commit times that are known in the lineage being checked.
    private final TreeMap<Long, LogPoint> points = new TreeMap<>();

    // How far the look ahead has come in that lineage.
    private ClockJumps jumps = ClockJumps.NONE;
    private long index;
    private long micros;

    TimeTargetCheck(RecoveryPlan plan, RecoveryProgress progress) {
        this.plan = plan;
        this.progress = progress;
    }

    /// Takes the rest of the segment in which the replay ends, so that it is downloaded once.
    void readRest(StoredSegment segment, CommittedEntry next, SegmentContent content)
            throws IOException {
        if (plan.target().kind() == RecoveryTarget.Kind.TIME) {
            var found = new ArrayList<Stamp>();
            add(next, found);
            stamps.put(segment.path(), readAll(content, found));
        }
    }

    /// Checks from the start of the segment that has the target, without the state there.
    void runWithoutReplay() throws IOException {
        var segments = plan.segments();
        run(
                segments.size() < 2 ? plan.backup().at() : segments.get(segments.size() - 2).end(),
                ClockJumps.NONE);
    }

    /// @param stop where the replay has ended
    /// @param recorded the jumps in the state at `stop`
    void run(LogPoint stop, ClockJumps recorded) throws IOException {
        if (plan.target().kind() != RecoveryTarget.Kind.TIME) {
            return;
        }
        for (var lineage : plan.lineages()) {
            lookAhead(lineage, stop, recorded);
            requireReliable(jumps);
            for (var part : lineage.parts()) {
                // A new timeline may have begun without archiving an entry.
                var parent = part.timeline().parent();
                if (parent != null && parent.fork().index() >= stop.index()) {
                    long began = part.timeline().folder().createdMicros();
                    points.putIfAbsent(parent.fork().micros(), parent.fork());
                    requireReliable(ClockJumps.NONE.after(parent.fork().micros(), began));
                }
            }
        }
    }

    private void lookAhead(Lineage lineage, LogPoint stop, ClockJumps recorded) throws IOException {
        var listing = lineage.listing();
        points.clear();
        listing.backups().forEach(backup -> points.put(backup.at().micros(), backup.at()));
        listing.segments().forEach(segment -> points.put(segment.end().micros(), segment.end()));
        points.put(stop.micros(), stop);
        jumps = recorded;
        index = stop.index();
        micros = stop.micros();
        for (var segment : lineage.segments()) {
            if (segment.end().index() > index) {
                pass(segment, stop);
            }
        }
        for (var mark : listing.idleMarks()) {
            if (mark.index() == index && mark.untilMicros() < micros) {
                jumps = jumps.after(micros, mark.untilMicros());
            }
        }
    }

    private void pass(StoredSegment segment, LogPoint stop) throws IOException {
        long before = micros;
        var end = segment.end();
        if (stamps.containsKey(segment.path()) || mayHideJump(segment)) {
            for (var stamp : stampsOf(segment)) {
                if (stamp.index > index && stamp.index <= end.index()) {
                    advance(stamp, stop);
                }
            }
        }
        index = end.index();
        micros = Math.max(micros, end.micros());
        // The clock was read after the last segment's commits, and shortly before this one's end.
        long until = segment.file().untilMicros();
        if (!segment.isCut()
                && until < Math.max(before - TOLERANCE_MICROS, micros - UNRECORDED_MICROS)) {
            jumps = jumps.after(micros, until);
        }
    }

    private void advance(Stamp stamp, LogPoint stop) {
        boolean wasOpen = jumps.isOpen();
        jumps = jumps.after(micros, stamp.micros);
        // The exact commit times matter on both sides of the target, and before a jump.
        if (jumps.isOpen() && !wasOpen) {
            points.putIfAbsent(micros, stop);
        }
        boolean isNext = micros <= plan.target().value();
        micros = Math.max(stamp.micros, micros + 1);
        if (isNext) {
            points.putIfAbsent(micros, stop);
        }
    }

    private boolean mayHideJump(StoredSegment segment) {
        long end = segment.end().micros();
        long until = segment.file().untilMicros();
        if (jumps.isOpen()) {
            // While the commit times stand still, each entry adds a microsecond.
            return end - micros > segment.end().index() - index;
        }
        // A clock that has caught up within the segment was set back by less than its duration.
        boolean reachesBack = micros - (end - micros) < higher(plan.target().value());
        // A node that stops names its last segment after the commit time, and not after its clock.
        return reachesBack
                || until == end
                || until < end - TOLERANCE_MICROS
                || (jumps.mayBeUndoneAt(micros) && isAfterJump());
    }

    private boolean isAfterJump() {
        return jumps.jumps().getLast().high() < plan.target().value();
    }

    private List<Stamp> stampsOf(StoredSegment segment) throws IOException {
        var found = stamps.get(segment.path());
        if (found == null) {
            found = new ArrayList<>();
            try (var content = segment.read(TransferMonitor.NONE)) {
                var _ = readAll(content, found);
            } catch (DamagedFileException | NoSuchFileException _) {
                // Damage after the target must not prevent the restore.
                progress.say(
                        "cannot read %s: only its name tells whether the clock was set back"
                                .formatted(segment.url()));
            }
            stamps.put(segment.path(), found);
        }
        return found;
    }

    private static List<Stamp> readAll(SegmentContent content, List<Stamp> into)
            throws IOException {
        for (var entry = content.nextAfter(-1); entry != null; entry = content.nextAfter(-1)) {
            add(entry, into);
        }
        return into;
    }

    private static void add(CommittedEntry entry, List<Stamp> into) {
        if (entry.hasCommands()) {
            into.add(new Stamp(entry.at().index().value(), entry.decode().leaderMicros()));
        }
    }

    @Override
    public long floor(long time) {
        return Objects.requireNonNullElse(points.floorKey(time), Long.MIN_VALUE);
    }

    @Override
    public long higher(long time) {
        return Objects.requireNonNullElse(points.higherKey(time), Long.MAX_VALUE);
    }

    private void requireReliable(ClockJumps known) throws IOException {
        var interval = known.unreliableAt(plan.target().value(), this);
        if (interval == null) {
            return;
        }
        var before = points.floorEntry(interval.from());
        throw new IOException(
                "%s cannot be resolved: the cluster's clock has jumped, so the commit times %s are not reliable. Name the state with --target-lsn or --target-name%s"
                        .formatted(
                                plan.target(),
                                interval.describe(),
                                before == null
                                        ? ""
                                        : "; a state before that is --target-lsn "
                                                + LsnText.of(before.getValue().lsn())));
    }
}
