package dev.mainstay.server.follow;

import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// An archive as one of a standby's [sources][Following#sources]: its URL, `#`, and the name of one
/// of its timelines. The standby begins with that timeline, and follows the promotions after it.
public record ArchiveSource(String url, @Nullable String timeline) {

    public static boolean isArchive(String source) {
        return source.startsWith("file:") || source.startsWith("s3:");
    }

    public static ArchiveSource parse(String source) {
        int mark = source.lastIndexOf('#');
        return mark < 0
                ? new ArchiveSource(source, null)
                : new ArchiveSource(source.substring(0, mark), source.substring(mark + 1));
    }

    /// The source with its timeline's whole name, and the cluster that writes that timeline.
    public record Resolved(String source, long cluster) {}

    public Resolved resolve(ArchiveAccess access) throws IOException {
        try (var reader = ArchiveReader.open(url, access, timeline, "")) {
            var folder = reader.followed().timeline().folder();
            return new Resolved(url + "#" + folder.name(), folder.clusterId());
        }
    }

    /// Opens the archive for a standby node.
    ///
    /// @param isReplaceable see [Following#isReplaceable]
    public ArchiveReader open(ArchiveAccess access, Store store, boolean isReplaceable)
            throws IOException {
        String reached;
        try (var view = store.openReadView()) {
            reached = isReplaceable ? "" : ArchiveFork.currentTimeline(view);
        }
        return ArchiveReader.open(url, access, timeline, reached);
    }

    /// Returns the history of the cluster whose log a reader gives; null if its timeline has not
    /// recorded one.
    public static @Nullable Epochs history(ArchiveReader reader) throws IOException {
        var text = reader.promotions();
        return text == null ? null : EpochSettings.parsePromotions(text);
    }

    /// Returns how a state can go on from a reader's entries. A timeline without a recorded history
    /// is the one from which the state began, unless a promotion has taken the state out of it.
    static Continuation continuation(ReadView state, @Nullable Epochs history, String timeline) {
        if (history != null) {
            return Continuation.of(state, history, false);
        }
        var fork = ArchiveFork.of(state);
        return fork != null && fork.timeline().equals(timeline)
                ? Continuation.NONE
                : Continuation.ENTRIES;
    }
}
