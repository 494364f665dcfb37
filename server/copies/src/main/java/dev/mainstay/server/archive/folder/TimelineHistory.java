package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.store.TransferMonitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How a timeline began, like PostgreSQL's history file. The facts are in the names of the files in
/// its folder `history`, so a reader without the timeline's key knows them too. The timelines of
/// release 0.3 have no such files.
///
/// @param parent null for the first timeline of a database
/// @param earlier how far each other timeline was when this one began. A timeline that is further
///   now has gone on beside this one, whatever the clocks of the two clusters say
/// @param fencedLsn the LSN at which the cluster was last fenced; -1 if it never was
/// @param leftLsn the LSN at which `ha.archive` last ceased to name this archive; -1 if it never
///   did
/// @param isRecorded whether the timeline has recorded its beginning
/// @param epoch null if only releases up to 0.4 have written the timeline
public record TimelineHistory(
        @Nullable Parent parent,
        Map<String, Progress> earlier,
        long fencedLsn,
        long leftLsn,
        boolean isRecorded,
        @Nullable TimelineEpoch epoch) {

    static final String FOLDER = "history";

    /// Holds the promotions that the cluster's state names, for a standby.
    private static final String PROMOTIONS = "promotions";

    private static final String TIMELINE = "(" + ArchiveFolder.NAME_PATTERN + ")";
    private static final String NUMBER = "([0-9]{1,18})";
    private static final Pattern PARENT =
            Pattern.compile(
                    "parent-"
                            + LogPoint.PATTERN
                            + "-promoted"
                            + NUMBER
                            + "-of"
                            + TIMELINE
                            + "-root"
                            + TIMELINE);
    private static final Pattern EARLIER =
            Pattern.compile("after-" + TIMELINE + "-to" + NUMBER + "-until" + NUMBER);
    private static final Pattern FENCED = Pattern.compile("fenced-" + NUMBER);
    private static final Pattern LEFT = Pattern.compile("left-" + NUMBER);

    /// @param fork the last position that the timeline shares with its parent
    /// @param promotedMicros the time of the promotion that began the timeline; 0 if none did
    /// @param root the first timeline of the database, which may have been pruned
    public record Parent(String name, LogPoint fork, long promotedMicros, String root) {

        public boolean isPromotion() {
            return promotedMicros != 0;
        }
    }

    /// The last log index of a timeline, and the last time at which its cluster is known to have
    /// led.
    public record Progress(long index, long untilMicros) {}

    public TimelineHistory {
        earlier = Map.copyOf(earlier);
    }

    static TimelineHistory read(ArchiveFolder timeline) throws IOException {
        Parent parent = null;
        var earlier = new HashMap<String, Progress>();
        long fencedLsn = -1;
        long leftLsn = -1;
        var names = timeline.files().list(timeline.path(FOLDER), "").keySet();
        for (var name : names) {
            var link = PARENT.matcher(name);
            var other = EARLIER.matcher(name);
            var fenced = FENCED.matcher(name);
            var left = LEFT.matcher(name);
            if (link.matches()) {
                parent =
                        new Parent(
                                link.group(5),
                                LogPoint.of(link),
                                Long.parseLong(link.group(4)),
                                link.group(6));
            } else if (other.matches()) {
                earlier.put(
                        other.group(1),
                        new Progress(
                                Long.parseLong(other.group(2)), Long.parseLong(other.group(3))));
            } else if (fenced.matches()) {
                fencedLsn = Math.max(fencedLsn, Long.parseLong(fenced.group(1)));
            } else if (left.matches()) {
                leftLsn = Math.max(leftLsn, Long.parseLong(left.group(1)));
            }
        }
        return new TimelineHistory(
                parent,
                earlier,
                fencedLsn,
                leftLsn,
                names.contains(PROMOTIONS),
                TimelineEpoch.find(names));
    }

    /// Records the beginning of a new timeline, before anything is archived in it.
    ///
    /// @param promotions see [#promotions]
    public static void write(
            ArchiveFolder timeline, TimelineTree tree, @Nullable Parent parent, String promotions)
            throws IOException {
        if (parent != null) {
            timeline.touch(
                    "%s/parent-%s-promoted%s-of%s-root%s"
                            .formatted(
                                    FOLDER,
                                    parent.fork.fileName(),
                                    parent.promotedMicros,
                                    parent.name,
                                    parent.root));
        }
        for (var other : tree.all()) {
            if (!other.name().equals(timeline.name())) {
                timeline.touch(
                        "%s/after-%s-to%s-until%s"
                                .formatted(
                                        FOLDER,
                                        other.name(),
                                        other.lastIndex(),
                                        other.untilMicros()));
            }
        }
        timeline.files()
                .write(
                        timeline.path(FOLDER + "/" + PROMOTIONS),
                        out -> out.write(promotions.getBytes(StandardCharsets.UTF_8)));
    }

    /// Records that the cluster has stopped at `lsn`, because another site takes over.
    public static void markFenced(ArchiveFolder timeline, long lsn) throws IOException {
        timeline.touch(FOLDER + "/fenced-" + lsn);
    }

    /// Records that the cluster goes on after `lsn` without this archive.
    public static void markLeft(ArchiveFolder timeline, long lsn) throws IOException {
        timeline.touch(FOLDER + "/left-" + lsn);
    }

    /// Returns the promotions in the history of the cluster that writes a recorded timeline, as its
    /// state stores them.
    static String promotions(ArchiveFolder timeline) throws IOException {
        try (var in =
                timeline.files()
                        .read(timeline.path(FOLDER + "/" + PROMOTIONS), TransferMonitor.NONE)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Returns the names of the history's files within their timeline. The link to the parent is
    /// last, because a pruner needs it to find what an interrupted run has left.
    public static List<String> files(ArchiveFolder timeline) throws IOException {
        var names = new ArrayList<>(timeline.files().list(timeline.path(FOLDER), "").keySet());
        names.sort(Comparator.comparing(name -> PARENT.matcher(name).matches()));
        return names.stream().map(name -> FOLDER + "/" + name).toList();
    }
}
