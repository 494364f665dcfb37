package dev.mainstay.server.follow;

import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.config.ArchiveAccess;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// An archive as one of a standby's [sources][Following#sources]: its URL, `#`, and the name of one
/// of its timelines. An archive's timeline holds the entries of one history only.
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
        try (var reader = open(access)) {
            return new Resolved(url + "#" + reader.timeline(), reader.clusterId());
        }
    }

    ArchiveReader open(ArchiveAccess access) throws IOException {
        return ArchiveReader.open(url, access, timeline);
    }
}
