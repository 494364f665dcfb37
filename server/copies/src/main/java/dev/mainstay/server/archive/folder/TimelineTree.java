package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.store.ArchiveFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All timelines of an archive at one moment. The higher claim decides which has taken over from
/// which. Without claims, the tree never guesses between two clusters that ran side by side.
public final class TimelineTree {
    private final ArchiveFiles files;
    private final Map<String, ArchivedTimeline> timelines = new LinkedHashMap<>();

    private TimelineTree(ArchiveFiles files, List<ArchivedTimeline> all) {
        this.files = files;
        all.stream()
                .sorted(Comparator.comparingLong(timeline -> timeline.folder().createdMicros()))
                .forEach(timeline -> timelines.put(timeline.name(), timeline));
    }

    public static TimelineTree read(ArchiveFiles files) throws IOException {
        return read(files, ArchiveFolder.all(files));
    }

    /// Reads only some of an archive's timelines.
    public static TimelineTree read(ArchiveFiles files, List<ArchiveFolder> folders)
            throws IOException {
        var all = new ArrayList<ArchivedTimeline>();
        for (var folder : folders) {
            all.add(ArchivedTimeline.read(folder));
        }
        return new TimelineTree(files, all);
    }

    /// Returns the timelines, oldest first.
    public List<ArchivedTimeline> all() {
        return List.copyOf(timelines.values());
    }

    /// Returns the timelines in which something is archived, oldest first.
    public List<ArchivedTimeline> written() {
        return timelines.values().stream().filter(timeline -> !timeline.isEmpty()).toList();
    }

    public @Nullable ArchivedTimeline find(String name) {
        return timelines.get(name);
    }

    public Lineage lineage(ArchivedTimeline timeline) {
        return Lineage.<RuntimeException>of(timeline, timelines::get);
    }

    public boolean hasBaseBackup() {
        return timelines.values().stream()
                .anyMatch(timeline -> !timeline.listing().backups().isEmpty());
    }

    /// Returns the written timelines whose names begin with `prefix`. Without a prefix, the
    /// timelines of trials count only if there are no others. Never returns none.
    public List<ArchivedTimeline> candidates(@Nullable String prefix) throws IOException {
        if (!hasBaseBackup()) {
            throw new IOException("the archive %s has no base backup yet".formatted(files.url()));
        }
        var all = written();
        if (prefix == null) {
            var regular = all.stream().filter(timeline -> !timeline.folder().isTrial()).toList();
            return regular.isEmpty() ? all : regular;
        }
        var named = all.stream().filter(timeline -> timeline.name().startsWith(prefix)).toList();
        if (named.isEmpty()) {
            throw new IOException(
                    "the archive has no timeline %s; it has:%s".formatted(prefix, describe(all)));
        }
        return named;
    }

    /// Returns whether two timelines are known to hold the same database.
    public boolean areRelated(ArchivedTimeline later, ArchivedTimeline earlier) {
        if (later.hasClaimOver(earlier) || later.root().equals(earlier.root())) {
            return true;
        }
        var first = lineage(later).parts().getLast().timeline();
        return ReleasedTimelines.goesOnFrom(first, earlier);
    }

    /// Returns whether the cluster of `later` has taken over from that of `earlier`.
    public boolean supersedes(ArchivedTimeline later, ArchivedTimeline earlier) {
        return later.hasClaimOver(earlier)
                || (!earlier.hasClaimOver(later) && hasEndedBefore(earlier, later));
    }

    /// Returns whether the cluster of `earlier` had stopped when `later` went on with its data. A
    /// claim does not show that.
    public boolean hasEndedBefore(ArchivedTimeline earlier, ArchivedTimeline later) {
        return later.beganAfterEndOf(earlier) && areRelated(later, earlier);
    }

    /// Returns those of `some` that none of the others supersedes.
    public List<ArchivedTimeline> current(List<ArchivedTimeline> some) {
        var current =
                some.stream()
                        .filter(timeline ->
                                some.stream().noneMatch(other -> supersedes(other, timeline)))
                        .toList();
        // Claims and a timeline without one can form a circle.
        return current.isEmpty() ? some : current;
    }

    /// Returns the one of `some` that supersedes all the others, and throws if there is none.
    public ArchivedTimeline newest(List<ArchivedTimeline> some) throws IOException {
        var current = current(some);
        if (current.size() == 1) {
            return current.getFirst();
        }
        var cause =
                areRelated(current.getLast(), current.getFirst())
                        ? "their clusters ran side by side"
                        : "none is known to continue the others";
        throw new IOException(
                "the archive has several timelines, and %s; name one with --timeline:%s"
                        .formatted(cause, describe(current)));
    }

    /// Returns an indented line for each recovery window, each after a line break.
    public String describe(List<ArchivedTimeline> some) throws IOException {
        var text = new StringBuilder();
        for (var timeline : some) {
            var lineage = lineage(timeline);
            var windows = lineage.ownWindows(lineage.listWhole());
            var parent = timeline.parent();
            var origin =
                    parent == null
                            ? ""
                            : "; it left %s after %s".formatted(parent.name(), parent.fork());
            if (windows.isEmpty()) {
                text.append(
                        "\n  %s: no whole base backup yet%s".formatted(timeline.name(), origin));
            }
            windows.forEach(window ->
                    text.append("\n  %s: %s%s".formatted(timeline.name(), window, origin)));
        }
        return text.toString();
    }
}
