package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.archive.ModelHistory.Copy;
import dev.mainstay.server.archive.ModelHistory.State;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.recovery.RecoveryTarget.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Knows which state a restore may give, and when it must not refuse.
///
/// The model notes each file that a cluster has ever put into the archive, and works with the
/// clusters' true histories and the real time. It reads no timeline history, and does not look at
/// what pruning has left, so it shares no mistake with the product.
final class ArchiveModel {

    private static final Pattern SEGMENT = Pattern.compile("log/(\\d+)-.*-from(\\d+)-.*");
    private static final Pattern BACKUP = Pattern.compile("base/(\\d+)-.*");
    private static final Pattern GAP = Pattern.compile("gaps/\\d+-(\\d+)");

    /// A segment or a base backup: the steps that it holds, and its files.
    private record Part(Timeline timeline, int first, int last, List<String> files) {}

    /// What one cluster has written into one folder. Times are real, and steps are -1 for none.
    static final class Timeline {
        final String name;
        final SimulatedCluster cluster;
        final ModelHistory history;

        /// The first step that is not the parent's, and the time by which the folder existed.
        private final int firstOwn;

        private final long createdBy;
        private final List<Part> segments = new ArrayList<>();
        private final List<Part> backups = new ArrayList<>();

        /// The last step in a segment, and the last one that any file tells of.
        private int archived = -1;

        private int reached = -1;

        /// The last write was between these two times.
        private long writtenAfter;

        private long writtenBy;

        /// Whether the upload of a file may have failed since the newest segment.
        private boolean isCutShort;

        private Timeline(String name, SimulatedCluster cluster, int firstOwn, long createdBy) {
            this.name = name;
            this.cluster = cluster;
            this.firstOwn = firstOwn;
            this.createdBy = createdBy;
            history = cluster.history();
        }

        boolean isTrial() {
            return name.endsWith("-trial");
        }

        private int stepOf(String index) {
            return history.stepAt(State::index, Long.parseLong(index));
        }

        private long timeOf(int step) {
            return history.get(step).realMicros();
        }

        /// Returns a time before which the timeline cannot claim to have run.
        private long beganAfter() {
            int step = firstOwn;
            while (step > 0 && history.get(step - 1).timeline().isEmpty()) {
                step--;
            }
            return timeOf(Math.min(step, history.lastStep())) - 1;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /// Reads a manifest that has just been written.
    interface Manifests {
        BackupManifest read(String timeline, long index) throws IOException;
    }

    private final Path root;
    private final ArchiveDamage damage;
    private final Manifests manifests;
    private final Map<String, Timeline> timelines = new LinkedHashMap<>();
    private final Set<String> seen = new HashSet<>();

    /// The states up to this time may have been pruned.
    private long horizon;

    private boolean hasClockJumped;

    ArchiveModel(Path root, ArchiveDamage damage, Manifests manifests) {
        this.root = root;
        this.damage = damage;
        this.manifests = manifests;
    }

    /// One step of a cluster's archiver.
    ///
    /// @param firstOwn the first step of the history that a new timeline would not inherit
    record Run(SimulatedCluster cluster, int firstOwn, long ended, boolean hadFaults) {}

    /// Notes the files that a run has added.
    void observe(Run run, long retentionMicros) throws IOException {
        horizon = run.ended - retentionMicros;
        for (var path : ArchiveDamage.files(root)) {
            if (!path.startsWith("epochs/") && seen.add(path)) {
                var timeline =
                        timelines.computeIfAbsent(
                                path.substring(0, path.indexOf('/')),
                                name -> new Timeline(name, run.cluster, run.firstOwn, run.ended));
                assertThat(timeline.cluster).as("the writer of " + path).isSameAs(run.cluster);
                note(timeline, path, run);
            }
        }
    }

    private void note(Timeline timeline, String path, Run run) throws IOException {
        var file = path.substring(timeline.name.length() + 1);
        var segment = SEGMENT.matcher(file);
        var backup = BACKUP.matcher(file);
        var gap = GAP.matcher(file);
        timeline.writtenBy = run.ended;
        int step = -1;
        if (segment.matches()) {
            step = timeline.stepOf(segment.group(1));
            int first = timeline.history.stepAt(State::index, Long.parseLong(segment.group(2)) - 1);
            timeline.segments.add(new Part(timeline, first + 1, step, List.of(path)));
            timeline.isCutShort = step >= timeline.archived ? run.hadFaults : timeline.isCutShort;
            timeline.archived = Math.max(timeline.archived, step);
            timeline.writtenAfter = Math.max(timeline.writtenAfter, timeline.timeOf(step));
        } else if (backup.matches()) {
            step = timeline.stepOf(backup.group(1));
            var files = new ArrayList<>(List.of(path));
            for (var part :
                    manifests.read(timeline.name, Long.parseLong(backup.group(1))).files()) {
                files.add(timeline.name + "/" + part.storedName());
            }
            timeline.backups.add(new Part(timeline, step, step, files));
        } else if (gap.matches()) {
            step = timeline.stepOf(gap.group(1));
        }
        timeline.reached = Math.max(timeline.reached, step);
    }

    /// Lets a restore refuse any time from now on. A time that it accepts must still be right.
    void distrustTimes() {
        hasClockJumped = true;
    }

    /// Returns whether a file may be deleted. An archive that has lost every trace of its newest
    /// commits equals an older archive, which no program could notice.
    boolean mayVanish(String path) {
        var timeline = named(path.substring(0, path.indexOf('/')));
        return path.contains("/log/")
                ? !timeline.isCutShort && !damage.hasDeleted(timeline.name + "/idle/")
                : !path.contains("/idle/") || !damage.hasDeleted(timeline.name + "/log/");
    }

    Timeline named(String name) {
        return Objects.requireNonNull(timelines.get(name), name);
    }

    /// Returns the timelines that have some log, in the order of their creation.
    List<Timeline> written() {
        return timelines.values().stream().filter(timeline -> timeline.archived >= 0).toList();
    }

    private List<Timeline> regular() {
        return written().stream().filter(timeline -> !timeline.isTrial()).toList();
    }

    Timeline newest() {
        return regular().getLast();
    }

    /// Returns a step of a timeline, mostly one that is archived and within the retention.
    int pickStep(Timeline timeline, double place) {
        int first = Math.max(0, timeline.history.stepAt(State::realMicros, horizon) - 3);
        int last = Math.min(timeline.history.lastStep(), timeline.archived + 3);
        return Math.min(first, last) + (int) (place * (last + 1 - Math.min(first, last)));
    }

    private static ToLongFunction<State> measure(RecoveryTarget target) {
        return switch (target.kind()) {
            case TIME -> State::realMicros;
            case LSN -> State::lsn;
            case INDEX, NEWEST, NAME -> State::index;
        };
    }

    /// Returns the history up to a restored state, and fails if the state is not the right one.
    ModelHistory check(@Nullable Timeline named, RecoveryTarget target, Copy copy) {
        if (target.kind() == Kind.NEWEST) {
            if (named == null) {
                assertThat(regular()).as("a rival of the newest").noneMatch(this::hasRunBeside);
            }
            return checkEnd(named == null ? newest() : named, copy);
        }
        var asked = named == null ? regular() : List.of(named);
        for (var timeline : asked) {
            assertThat(!claims(timeline, target) || isRight(timeline, target, copy))
                    .as("%s has another state at the target than %s", timeline, copy)
                    .isTrue();
        }
        var right = asked.stream().filter(timeline -> isRight(timeline, target, copy)).toList();
        assertThat(right).as("timelines that had %s at the target", copy).isNotEmpty();
        return right.getFirst().history.upTo(right.getFirst().history.stepOf(copy));
    }

    private static ModelHistory checkEnd(Timeline timeline, Copy copy) {
        int step = timeline.history.stepOf(copy);
        assertThat(step)
                .as("the step of %s in %s", copy, timeline)
                .isGreaterThanOrEqualTo(timeline.archived);
        return timeline.history.upTo(step);
    }

    /// Returns the history up to the state of a standby that may be promoted without `--force`, and
    /// fails if the standby lacks something that was archived.
    ModelHistory checkPromotion(Timeline followed, Copy copy) {
        assertThat(followed.equals(newest()) || followed.writtenBy > newest().beganAfter())
                .as("%s has taken over from %s", newest(), followed)
                .isTrue();
        return checkEnd(followed, copy);
    }

    /// Fails unless some cluster has had a state.
    void checkExisted(Copy copy) {
        assertThat(written())
                .as("timelines that had %s", copy)
                .anyMatch(timeline -> timeline.history.stepOf(copy) >= 0);
    }

    /// Returns whether a later cluster has claimed the database of a timeline.
    private boolean hasLostItsDatabase(Timeline old) {
        return timelines.values().stream()
                .anyMatch(later ->
                        later.createdBy > old.createdBy
                                && !later.cluster.equals(old.cluster)
                                && later.cluster.database() == old.cluster.database());
    }

    /// Returns whether a timeline has certainly gone on beside the newest, with the right to.
    private boolean hasRunBeside(Timeline other) {
        return !other.equals(newest())
                && !other.cluster.isFenced()
                && !hasLostItsDatabase(other)
                && other.writtenAfter > Math.max(newest().createdBy, horizon);
    }

    /// Returns whether the archive was certainly told that a timeline's own cluster had a state at
    /// the target.
    private boolean claims(Timeline timeline, RecoveryTarget target) {
        int step = timeline.history.stepAt(measure(target), target.value());
        int first = timeline.firstOwn > 0 ? timeline.firstOwn : timeline.segments.getFirst().last;
        return step >= first
                && step < timeline.archived
                && timeline.timeOf(step) > horizon
                && target.value()
                        <= measure(target).applyAsLong(timeline.history.get(timeline.archived))
                && (target.kind() != Kind.TIME || target.value() >= timeline.createdBy);
    }

    private static boolean isRight(Timeline timeline, RecoveryTarget target, Copy copy) {
        var history = timeline.history;
        int wanted = history.stepAt(measure(target), target.value());
        int step = history.stepOf(copy);
        long known =
                target.kind() == Kind.TIME
                        ? timeline.writtenBy
                        : measure(target).applyAsLong(history.last());
        // Elections add states that differ only in their index.
        return wanted >= 0
                && step >= 0
                && target.value() <= known
                && (target.kind() == Kind.INDEX
                        ? step == wanted
                        : history.get(step).lsn() == history.get(wanted).lsn());
    }

    /// Returns whether a restore must succeed, because its target has one meaning, is within the
    /// retention, and has whole files on its path.
    boolean mustRestore(@Nullable Timeline named, RecoveryTarget target) {
        return mustRestore(named, target, damage::isDamaged);
    }

    /// Returns whether damage to the content of files is the only excuse for a refusal.
    boolean hasOnlyBadContent(@Nullable Timeline named, RecoveryTarget target) {
        return mustRestore(named, target, damage::hasDeleted);
    }

    private boolean mustRestore(
            @Nullable Timeline named, RecoveryTarget target, Predicate<String> isBad) {
        if ((hasClockJumped && target.kind() == Kind.TIME)
                || (named == null && !hasOneMeaning(target))) {
            return false;
        }
        var timeline = named == null ? newest() : named;
        if (target.kind() == Kind.NEWEST) {
            boolean isKept =
                    timeline.timeOf(timeline.reached) > horizon
                            || (timeline.equals(newest()) && isUndisputed());
            return isKept && hasPath(timeline, timeline.reached, timeline.reached, isBad);
        }
        int step = timeline.history.stepAt(measure(target), target.value());
        int end = timeline.history.stepAt(measure(target), target.value() - 1) + 1;
        // The replay reads the entry after the target to learn that it is too late.
        return step >= 0
                && end <= timeline.archived
                && timeline.timeOf(step) > horizon
                && hasPath(timeline, step, Math.max(step, end), isBad);
    }

    private boolean isUndisputed() {
        var newest = newest();
        return regular().stream()
                .allMatch(other -> other.equals(newest) || other.writtenBy <= newest.createdBy);
    }

    private boolean hasOneMeaning(RecoveryTarget target) {
        if (damage.hasDeleted("/history/") || !isUndisputed()) {
            return false;
        }
        if (target.kind() != Kind.NEWEST
                && target.kind() != Kind.TIME
                && damage.hasDeleted("/log/")) {
            // Nothing says which LSNs a lost segment had.
            return false;
        }
        var newest = newest();
        long value = target.value();
        int step = newest.history.stepAt(measure(target), value - 1) + 1;
        Predicate<Timeline> agrees =
                switch (target.kind()) {
                    case NEWEST, NAME -> _ -> true;
                    case TIME ->
                            other ->
                                    value < other.beganAfter()
                                            || value > other.writtenBy
                                            || (value < newest.beganAfter()
                                                    && isAncestorAt(other, newest, step));
                    case LSN, INDEX ->
                            other ->
                                    value > measure(target).applyAsLong(other.history.last())
                                            || (step < other.firstOwn
                                                    && other.history.shares(newest.history, step))
                                            || isAncestorAt(other, newest, step);
                };
        return regular().stream().allMatch(other -> other.equals(newest) || agrees.test(other));
    }

    /// Returns whether `timeline` has inherited a step that was made while `other` was written.
    private static boolean isAncestorAt(Timeline other, Timeline timeline, int step) {
        return step < timeline.firstOwn
                && step > 0
                && timeline.history.get(step - 1).timeline().equals(other.name)
                && timeline.history.get(step).timeline().equals(other.name);
    }

    /// Returns whether the newest base backup up to `step`, and the log from there to `end`, were
    /// archived and are whole.
    private boolean hasPath(Timeline timeline, int step, int end, Predicate<String> isBad) {
        var lineage = new HashSet<>(List.of(timeline));
        for (int i = 0; i < timeline.firstOwn; i++) {
            var name = timeline.history.get(i).timeline();
            if (!name.isEmpty()) {
                lineage.add(named(name));
            }
        }
        var backup =
                lineage.stream()
                        .flatMap(some -> some.backups.stream())
                        .filter(part -> part.last <= step && holds(part, timeline, part.last))
                        .max(Comparator.comparingInt(Part::last));
        if (backup.isEmpty()
                || lineage.stream().anyMatch(some -> damage.hasDeleted(some.name + "/history/"))) {
            return false;
        }
        var needed = new HashSet<>(backup.get().files);
        for (int i = backup.get().last + 1; i <= end; i++) {
            int next = i;
            var holders =
                    lineage.stream()
                            .flatMap(some -> some.segments.stream())
                            .filter(part -> holds(part, timeline, next))
                            .toList();
            if (holders.isEmpty()) {
                return false;
            }
            holders.forEach(part -> needed.addAll(part.files));
        }
        return needed.stream().noneMatch(isBad);
    }

    private static boolean holds(Part part, Timeline timeline, int step) {
        return part.first <= step
                && step <= part.last
                && part.timeline.history.shares(timeline.history, step);
    }
}
