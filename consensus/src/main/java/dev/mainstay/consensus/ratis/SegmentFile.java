package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// A segment file of Ratis' log. Its name gives its first index and, once the segment is closed,
/// its last.
record SegmentFile(long start, long end, Path file) {

    private static final long OPEN = -1;
    private static final Pattern NAME =
            Pattern.compile("log_(?:inprogress_)?([0-9]+)(?:-([0-9]+))?");

    boolean isOpen() {
        return end == OPEN;
    }

    /// Lists the segments in a directory, oldest first.
    static List<SegmentFile> in(Path current) throws IOException {
        var found = new ArrayList<SegmentFile>();
        try (var files = Files.newDirectoryStream(current)) {
            for (var file : files) {
                var name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    long end = name.group(2) == null ? OPEN : Long.parseLong(name.group(2));
                    found.add(new SegmentFile(Long.parseLong(name.group(1)), end, file));
                }
            }
        }
        found.sort(Comparator.comparingLong(SegmentFile::start));
        return found;
    }

    /// The term of the last whole entry of a log; 0 if there is none.
    static long lastTerm(Path current) throws IOException {
        for (var segment : in(current).reversed()) {
            var last = Segment.read(segment.file).last();
            if (last.isPresent()) {
                return last.get().getTerm();
            }
        }
        return 0;
    }
}
