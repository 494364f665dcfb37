package dev.mainstay.server.archive.folder;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The timeline that a standby follows, among all of the archive. A standby goes from a timeline to
/// its child if the child's cluster has the same id, and has taken over.
public record FollowedTimeline(TimelineTree tree, ArchivedTimeline timeline) {

    /// See [ArchiveReader#open] for the parameters.
    static FollowedTimeline choose(TimelineTree tree, @Nullable String prefix, String reached)
            throws IOException {
        // The named timeline may have been pruned, or its cluster may have come back.
        var own = tree.find(reached);
        var named = prefix == null ? null : tree.find(prefix);
        var timeline =
                own != null && (named == null || own.beganAfter(named))
                        ? own
                        : tree.newest(tree.candidates(prefix));
        for (var next = timeline; next != null; next = successor(tree, timeline)) {
            timeline = next;
        }
        return new FollowedTimeline(tree, timeline);
    }

    private static @Nullable ArchivedTimeline successor(TimelineTree tree, ArchivedTimeline of) {
        for (var other : tree.written().reversed()) {
            var parent = other.parent();
            if (parent != null
                    && parent.name().equals(of.name())
                    && other.history().isRecorded()
                    && other.hasClusterOf(of)
                    && counts(other, of)
                    && tree.supersedes(other, of)) {
                return other;
            }
        }
        return null;
    }

    private static boolean counts(ArchivedTimeline other, ArchivedTimeline followed) {
        return !other.name().equals(followed.name())
                && (followed.folder().isTrial() || !other.folder().isTrial());
    }

    Lineage lineage() {
        return tree.lineage(timeline);
    }

    /// Returns the other timelines of the same database from which this one has not taken over.
    private List<ArchivedTimeline> rivals() {
        return tree.written().stream()
                .filter(other ->
                        other.hasClusterOf(timeline)
                                ? counts(other, timeline)
                                : !other.folder().isTrial())
                .filter(other ->
                        other.hasClaimOver(timeline) || other.mayShareDatabaseWith(timeline))
                .filter(other -> !tree.supersedes(timeline, other))
                .toList();
    }

    boolean knowsAll(List<String> names) {
        return names.stream().allMatch(name -> tree.find(name) != null);
    }

    /// Returns whether only a new timeline could take over.
    boolean isSettled() {
        return rivals().isEmpty() && tree.all().stream().noneMatch(ArchivedTimeline::isEmpty);
    }

    /// Throws if the database has gone on in another timeline.
    ///
    /// @param silence how much later than this timeline another must have been written, if their
    ///   clusters ran side by side
    public void requireCurrent(Duration silence) throws IOException {
        for (var rival : rivals().reversed()) {
            boolean hasEndedBefore =
                    timeline.untilMicros() < rival.beganMicros() && rival.beganAfter(timeline);
            boolean isAhead =
                    rival.untilMicros()
                            > timeline.untilMicros() + TimeUnit.MICROSECONDS.convert(silence);
            // The times only add refusals for rivals without a claim.
            if (rival.hasClaimOver(timeline)
                    || rival.beganAfterEndOf(timeline)
                    || hasEndedBefore
                    || isAhead) {
                throw new IOException(
                        rival.hasClusterOf(timeline)
                                ? "the cluster now archives into another timeline. To go on: mainstay site follow %s#%s"
                                        .formatted(rival.folder().files().url(), rival.name())
                                : "the database goes on as a new cluster, in the timeline %s. Create the standby again"
                                        .formatted(rival.name()));
            }
        }
    }
}
