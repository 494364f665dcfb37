package dev.mainstay.server.archive.folder;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A timeline with its ancestors, each up to its fork: one line of log entries.
///
/// A promoted cluster begins its log at or before the fork, so a window runs through a promotion. A
/// restore changes the state without log entries, so its timeline needs a base backup of its own.
public final class Lineage {
    private final List<Part> parts;
    private final Map<LogSegment, StoredSegment> segments = new HashMap<>();
    private final Map<BaseBackup, ArchiveFolder> backups = new HashMap<>();

    /// @param fork where the next timeline leaves this one; null for the newest
    public record Part(ArchivedTimeline timeline, @Nullable LogPoint fork) {

        /// A restore may stop within an entry, so the index alone does not decide.
        boolean has(LogPoint point) {
            return fork == null || (point.index() <= fork.index() && point.lsn() <= fork.lsn());
        }
    }

    /// Finds a timeline by its name; returns null if the archive lacks it.
    interface Lookup<E extends Exception> {
        @Nullable ArchivedTimeline find(String name) throws E;
    }

    private Lineage(List<Part> parts) {
        this.parts = List.copyOf(parts);
        for (var part : parts.reversed()) {
            var folder = part.timeline.folder();
            for (var backup : part.timeline.listing().backups()) {
                if (part.has(backup.at())) {
                    backups.put(backup, folder);
                }
            }
            for (var file : part.timeline.listing().segments()) {
                var fork = part.fork;
                if (fork == null) {
                    segments.put(file, new StoredSegment(folder, file, file.end()));
                } else if (file.first() <= fork.index()) {
                    var end = part.has(file.end()) ? file.end() : fork;
                    long until = Math.min(file.untilMicros(), fork.micros());
                    segments.put(
                            new LogSegment(file.first(), end, until, file.bytes()),
                            new StoredSegment(folder, file, end));
                }
            }
        }
    }

    /// Lists a timeline and its ancestors.
    public static Lineage read(ArchiveFolder timeline) throws IOException {
        return of(
                ArchivedTimeline.read(timeline),
                name -> ArchivedTimeline.read(new ArchiveFolder(timeline.files(), name)));
    }

    static <E extends Exception> Lineage of(ArchivedTimeline newest, Lookup<E> lookup) throws E {
        var parts = new ArrayList<>(List.of(new Part(newest, null)));
        var link = newest.parent();
        while (link != null) {
            var name = link.name();
            var parent = lookup.find(name);
            if (parent == null
                    || parent.isEmpty()
                    || parts.stream().anyMatch(part -> part.timeline.name().equals(name))) {
                break;
            }
            parts.add(new Part(parent, link.fork()));
            link = parent.parent();
        }
        return new Lineage(parts);
    }

    /// Returns the newest timeline.
    public ArchivedTimeline timeline() {
        return parts.getFirst().timeline;
    }

    /// Returns the timelines that the archive still has, newest first.
    public List<Part> parts() {
        return parts;
    }

    /// Returns the files of all parts, as if one cluster had written them.
    public FolderListing listing() {
        return listing(List.copyOf(backups.keySet()));
    }

    /// Like [#listing], without the base backups that lack a file or whose manifest is damaged.
    public FolderListing listWhole() throws IOException {
        var whole = new ArrayList<BaseBackup>();
        for (var part : parts) {
            var folder = part.timeline.folder();
            whole.addAll(
                    folder.whole(
                            part.timeline.listing().backups().stream()
                                    .filter(backup -> folder.equals(backups.get(backup)))
                                    .toList()));
        }
        return listing(whole);
    }

    private FolderListing listing(List<BaseBackup> some) {
        var own = timeline().listing();
        return new FolderListing(
                segments.keySet().stream()
                        .sorted(Comparator.comparingLong(LogSegment::last))
                        .toList(),
                some.stream()
                        .sorted(Comparator.comparingLong(backup -> backup.at().index()))
                        .toList(),
                own.idleMarks(),
                own.gaps());
    }

    /// Returns the windows of one of this lineage's listings that end in the newest timeline.
    public List<RecoveryWindow> ownWindows(FolderListing listing) {
        var parent = timeline().parent();
        return listing.windows().stream()
                .filter(window ->
                        parent == null
                                || window.newest().index() > parent.fork().index()
                                || timeline()
                                        .listing()
                                        .backups()
                                        .contains(window.backups().getLast()))
                .toList();
    }

    /// Returns the timeline that holds a base backup of [#listing].
    public ArchiveFolder folderOf(BaseBackup backup) {
        return Objects.requireNonNull(backups.get(backup));
    }

    /// Returns all segments in the order of their ends, whatever gaps lie between them.
    public List<StoredSegment> segments() {
        return segments.values().stream()
                .sorted(Comparator.comparingLong(segment -> segment.end().index()))
                .toList();
    }

    /// Returns the segments that continue the log after `index` without a gap, in order.
    public List<StoredSegment> chainAfter(long index) {
        return listing().chainAfter(index).stream()
                .map(segment -> Objects.requireNonNull(segments.get(segment)))
                .toList();
    }
}
