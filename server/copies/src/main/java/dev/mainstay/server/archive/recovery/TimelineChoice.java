package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.Lineage;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.recovery.RecoveryTarget.Kind;
import dev.mainstay.support.LsnText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Finds the one state that a target means among the timelines of an archive, or refuses.
///
/// Each position of a lineage has an *owner*: the timeline whose cluster made that state. Both
/// sides of a fork span the LSNs and indexes after it, so a target with two owners names two
/// states. A timeline owns its positions even where they cannot be restored; otherwise a missing
/// base backup would silently turn the target into another cluster's state.
record TimelineChoice(
        TimelineTree tree, List<ArchivedTimeline> candidates, RecoveryProgress progress) {

    /// @param target a time, an LSN or an index within one of the lineage's windows
    /// @param sharing all lineages that have the target's state
    record Chosen(Lineage lineage, RecoveryTarget target, List<Lineage> sharing) {
        Chosen(Lineage lineage, RecoveryTarget target) {
            this(lineage, target, List.of(lineage));
        }
    }

    /// A restore point, and the timeline that holds it.
    private record Point(String timeline, long lsn) {}

    Chosen choose(RecoveryTarget target) throws IOException {
        return switch (target.kind()) {
            case NEWEST -> newest();
            case NAME -> named(target);
            case TIME -> atTime(target);
            case LSN, INDEX -> at(target);
        };
    }

    private Chosen atTime(RecoveryTarget target) throws IOException {
        var running =
                candidates.stream()
                        .filter(one ->
                                one.untilMicros() >= target.value() || one.hasClockGoneBack())
                        .toList();
        if (running.size() == 1) {
            var index = new CorrectedTimeTarget(running.getFirst(), target.value()).findIndex();
            if (index.isPresent()) {
                progress.say(
                        "the commit times are ahead of the clock: takes the state at which the"
                                + " clock showed "
                                + target);
                return new TimelineChoice(tree, running, progress)
                        .at(RecoveryTarget.ofIndex(index.getAsLong()));
            }
        }
        return at(target);
    }

    private Chosen newest() throws IOException {
        var lineage = tree.lineage(tree.newest(candidates));
        var end = RecoveryTarget.ofIndex(requireEnd(lineage).index());
        for (var part : lineage.parts()) {
            var fork = part.fork();
            if (fork != null && part.timeline().lastLsn() > fork.lsn()) {
                progress.say(
                        "leaves out what the timeline %s has after its fork at %s"
                                .formatted(part.timeline().name(), fork));
            }
        }
        if (lineage.timeline().isFenced()) {
            progress.say(
                    "the cluster of this timeline was fenced: another site may have later commits");
        }
        sayIfLeft(lineage.timeline(), progress);
        return new Chosen(lineage, end);
    }

    static void sayIfLeft(ArchivedTimeline timeline, RecoveryProgress progress) {
        var leaving = timeline.describeLeaving();
        if (!leaving.isEmpty()) {
            progress.say(leaving);
        }
    }

    /// Returns the last position of a lineage. Refuses to pass off an older state as the newest.
    static LogPoint requireEnd(Lineage lineage) throws IOException {
        var timeline = lineage.timeline();
        var windows = lineage.listing().windows();
        if (windows.isEmpty()) {
            throw new IOException(
                    "the newest timeline, %s, has no base backup yet, and continues no timeline that has one. An older timeline can be named with --timeline"
                            .formatted(timeline.name()));
        }
        var end = windows.getLast().newest();
        if (end.index() >= timeline.lastIndex()) {
            return end;
        }
        var lost = timeline.listing().lostAfter(windows.getLast());
        String cause;
        if (timeline.listing().backups().isEmpty()) {
            cause =
                    "the newest timeline, %s, has no base backup yet, and the log entry %d that leads there is not in the archive"
                            .formatted(timeline.name(), end.index() + 1);
        } else if (lost != null) {
            cause = RecoveryPlan.describeLoss(timeline.folder(), lost);
        } else {
            cause =
                    "the cluster could not archive its log after index %d, and has taken no base backup since"
                            .formatted(end.index());
        }
        throw new IOException(
                "%s; the last state before that is --timeline %s --target-lsn %s"
                        .formatted(cause, timeline.name(), LsnText.of(end.lsn())));
    }

    private Chosen at(RecoveryTarget target) throws IOException {
        var owners = new LinkedHashMap<String, ArchivedTimeline>();
        var reaching = new ArrayList<Lineage>();
        var current = tree.current(candidates);
        for (var timeline : candidates) {
            var lineage = tree.lineage(timeline);
            var owner = owner(lineage, target);
            boolean isNewest =
                    current.size() == 1 && current.getFirst().name().equals(timeline.name());
            if (reaches(lineage, target)) {
                reaching.add(lineage);
                owners.put(owner.name(), owner);
            } else if (owner.name().equals(timeline.name()) && spans(timeline, target, isNewest)) {
                owners.put(owner.name(), owner);
            }
        }
        // Between a fork and the takeover, the time belongs to the cluster that still ran.
        if (owners.values().stream().anyMatch(owner -> hasBegun(owner, target))) {
            owners.values().removeIf(owner -> !hasBegun(owner, target));
        }
        if (reaching.isEmpty()) {
            throw outside(target);
        }
        requireOne(target, owners);
        reaching.removeIf(lineage -> !owners.containsKey(owner(lineage, target).name()));
        if (reaching.isEmpty()) {
            throw outside(target);
        }
        return new Chosen(reaching.getFirst(), target, reaching);
    }

    private static ArchivedTimeline owner(Lineage lineage, RecoveryTarget target) {
        return lineage.parts().reversed().stream()
                .filter(part ->
                        part.fork() == null
                                || target.value()
                                        <= target.measure(Objects.requireNonNull(part.fork())))
                .findFirst()
                .orElseThrow()
                .timeline();
    }

    private static boolean reaches(Lineage lineage, RecoveryTarget target) {
        return lineage.listing().windows().stream().anyMatch(target::isIn);
    }

    /// Returns whether a timeline's cluster may have had a state at the target.
    ///
    /// @param isNewest whether the cluster may have gone on beyond what it has archived
    private boolean spans(ArchivedTimeline timeline, RecoveryTarget target, boolean isNewest) {
        long value = target.value();
        if (target.kind() == Kind.TIME) {
            return timeline.beganMicros() <= value
                    && (value <= timeline.untilMicros()
                            || (timeline.hasClockGoneBack() && !isSupersededAt(timeline, value)));
        }
        var parent = timeline.parent();
        // A timeline that began beside others may have lost the file that names its parent.
        boolean hasBegun =
                parent == null
                        ? !timeline.history().earlier().isEmpty()
                                || timeline.positions(target::measure)
                                        .anyMatch(position -> position <= value)
                        : value > target.measure(parent.fork());
        return hasBegun
                && (isNewest
                        || timeline.hasLostItsEnd()
                        || timeline.positions(target::measure)
                                .anyMatch(position -> position >= value));
    }

    private boolean isSupersededAt(ArchivedTimeline timeline, long micros) {
        return candidates.stream()
                .anyMatch(other ->
                        tree.hasEndedBefore(timeline, other) && other.beganMicros() <= micros);
    }

    private static boolean hasBegun(ArchivedTimeline timeline, RecoveryTarget target) {
        return target.kind() != Kind.TIME || timeline.beganMicros() <= target.value();
    }

    /// Takes the newest restore point of a name, if one lineage has all that have this name.
    private Chosen named(RecoveryTarget asked) throws IOException {
        var pointsByTimeline = new LinkedHashMap<String, List<Point>>();
        for (var timeline : candidates) {
            pointsByTimeline.put(timeline.name(), points(tree.lineage(timeline), asked.name()));
        }
        var older = new ArrayList<Point>();
        pointsByTimeline.values().removeIf(List::isEmpty);
        pointsByTimeline
                .values()
                .forEach(points -> older.addAll(points.subList(0, points.size() - 1)));
        pointsByTimeline.values().removeIf(points -> older.contains(points.getLast()));

        var owners = new LinkedHashMap<String, ArchivedTimeline>();
        for (var points : pointsByTimeline.values()) {
            var name = points.getLast().timeline;
            owners.put(name, Objects.requireNonNull(tree.find(name)));
        }
        requireOne(asked, owners);
        for (var found : pointsByTimeline.entrySet()) {
            var lineage = tree.lineage(Objects.requireNonNull(tree.find(found.getKey())));
            var lsns = found.getValue().stream().map(Point::lsn).distinct().toList();
            var target = new RecoveryTarget(Kind.LSN, found.getValue().getLast().lsn, "");
            if (reaches(lineage, target)) {
                if (lsns.size() > 1) {
                    progress.say(
                            "%d restore points are named \"%s\": takes the newest, at LSN %s; the one before is at %s"
                                    .formatted(
                                            lsns.size(),
                                            asked.name(),
                                            LsnText.of(target.value()),
                                            LsnText.of(lsns.get(lsns.size() - 2))));
                }
                return new Chosen(lineage, target);
            }
        }
        throw outside(asked);
    }

    /// Returns the restore points of a name in a lineage, oldest first.
    private static List<Point> points(Lineage lineage, String name) throws IOException {
        var found = new ArrayList<Point>();
        for (var part : lineage.parts().reversed()) {
            var folder = part.timeline().folder();
            var fork = part.fork();
            var hash = folder.hashOf(name);
            for (var point : folder.restorePoints()) {
                if (point.nameHash().equals(hash) && (fork == null || point.lsn() <= fork.lsn())) {
                    found.add(new Point(folder.name(), point.lsn()));
                }
            }
        }
        return found;
    }

    private void requireOne(RecoveryTarget target, Map<String, ArchivedTimeline> owners)
            throws IOException {
        if (owners.size() > 1) {
            throw new IOException(
                    "%s may mean different states in several timelines; name one with --timeline:%s"
                            .formatted(target, tree.describe(List.copyOf(owners.values()))));
        }
    }

    private IOException outside(RecoveryTarget target) throws IOException {
        var text =
                new StringBuilder()
                        .append(target)
                        .append(target.kind() == Kind.NAME ? " is not in" : " is outside")
                        .append(" the recovery window; the archive has:")
                        .append(tree.describe(tree.written()));
        for (var timeline : candidates) {
            for (var window : timeline.listing().windows()) {
                var lost = timeline.listing().lostAfter(window);
                text.append(
                        lost == null
                                ? ""
                                : "\n" + RecoveryPlan.describeLoss(timeline.folder(), lost));
            }
        }
        for (var timeline : tree.current(candidates)) {
            var leaving = timeline.describeLeaving();
            if (!leaving.isEmpty()) {
                return new IOException(text + "\n" + leaving);
            }
        }
        return new IOException(
                text
                        + "\n"
                        + "A running cluster archives its newest commits at: SELECT"
                        + " pg_switch_wal()");
    }
}
