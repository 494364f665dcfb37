package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.store.ArchiveFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Picks the timeline that a reader of an archive means, and never guesses between two clusters.
public final class FolderChoice {
    private FolderChoice() {}

    /// Returns the timelines that have a base backup and whose names begin with `prefix`. Without a
    /// prefix, the timelines of trials count only if there are no others. Never returns none.
    public static List<ArchiveFolder> candidates(ArchiveFiles files, @Nullable String prefix)
            throws IOException {
        var all = restorable(files);
        if (all.isEmpty()) {
            throw new IOException("the archive %s has no base backup yet".formatted(files.url()));
        }
        if (prefix == null) {
            var regular = all.stream().filter(timeline -> !timeline.isTrial()).toList();
            return regular.isEmpty() ? all : regular;
        }
        var named = all.stream().filter(timeline -> timeline.name().startsWith(prefix)).toList();
        if (named.isEmpty()) {
            throw new IOException(
                    "the archive has no timeline %s; it has:%s".formatted(prefix, describe(all)));
        }
        return named;
    }

    /// Returns the timelines that have a base backup.
    public static List<ArchiveFolder> restorable(ArchiveFiles files) throws IOException {
        var found = new ArrayList<ArchiveFolder>();
        for (var timeline : ArchiveFolder.all(files)) {
            if (!timeline.backups().isEmpty()) {
                found.add(timeline);
            }
        }
        return found;
    }

    /// Returns the only one of `timelines`, and throws if there are several.
    public static ArchiveFolder only(List<ArchiveFolder> timelines) throws IOException {
        if (timelines.size() > 1) {
            throw new IOException(
                    "the archive has several timelines; name one with --timeline:"
                            + describe(timelines));
        }
        return timelines.getFirst();
    }

    /// Returns an indented line for each recovery window, each after a line break.
    public static String describe(List<ArchiveFolder> timelines) throws IOException {
        var text = new StringBuilder();
        for (var timeline : timelines) {
            for (var window : timeline.listWhole().windows()) {
                text.append("\n  ").append(timeline.name()).append(": ").append(window);
            }
        }
        return text.toString();
    }
}
