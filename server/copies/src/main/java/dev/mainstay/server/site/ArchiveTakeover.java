package dev.mainstay.server.site;

import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.group.ArchivePrimary;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The [Promotion] of a standby that follows an archive.
///
/// A node whose reads of the archive fail looks like one that has read everything. So this class
/// lists the archive itself, and compares its end with the state that is to be promoted.
///
/// @param isForced whether to promote although the primary is alive, or the archive has more
record ArchiveTakeover(SiteNode node, Promotion promotion, Following following, boolean isForced) {

    /// How long the nodes may try again to read the archive.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofSeconds(1);

    /// How much later than `archive_timeout` a primary's next file may arrive.
    private static final Duration LATENESS = Duration.ofSeconds(5);

    /// The longest wait for the next file of a primary that cannot be asked.
    private static final Duration WATCH_MAX = Duration.ofSeconds(70);

    Map<String, String> run() throws LogOperationException, IOException, InterruptedException {
        // The entries that the standby has not read may name other addresses of the primary.
        var unread = findUnread(promotion.catchUp());
        boolean isSilenceCertain = isForced || askPrimary();
        for (var deadline = Deadline.in(PATIENCE); !unread.isEmpty() && !deadline.hasPassed(); ) {
            Thread.sleep(POLL);
            unread = findUnread(promotion.catchUp());
        }
        requireNone(unread);
        if (!isSilenceCertain) {
            watchArchive();
        }
        var best = promotion.prepare();
        unread = findUnread(best);
        try {
            requireNone(unread);
        } catch (LogOperationException e) {
            promotion.cancel();
            throw e;
        }
        var report = new HashMap<>(promotion.commit(best, false, isForced));
        report.put("unread", unread);
        return report;
    }

    private void requireNone(String unread) throws LogOperationException {
        if (!unread.isEmpty() && !isForced) {
            throw SiteNode.refusal(
                    "the standby may lack commits of the primary: %s. Nothing was changed. To promote without the rest, add --force"
                            .formatted(unread));
        }
    }

    private ArchiveReader open() throws IOException {
        return ArchiveSource.parse(following.sources().getFirst())
                .open(node.config.archive(), node.gateway.store(), following.isReplaceable());
    }

    private String findUnread(Probe best) {
        try (var archive = open()) {
            return findUnread(
                    archive,
                    best.position().index(),
                    best.state().epochs(),
                    Objects.requireNonNull(best.following()).isReplaceable());
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Returns why a state may lack something that the archive has or knows of; empty if it has
    /// everything.
    static String findUnread(
            ArchiveReader archive, long index, Epochs epochs, boolean isReplaceable)
            throws IOException {
        var followed = archive.followed();
        followed.requireCurrent(Duration.ZERO);
        var history = ArchiveSource.history(archive);
        if (isReplaceable || (history != null && !history.continues(epochs, index))) {
            return "its data are not yet those of the timeline " + followed.timeline().name();
        }
        long end = followed.timeline().lastIndex();
        if (index >= end) {
            return followed.timeline().describeLeaving();
        }
        var lag = "it is at log index %d, and the primary had reached %d".formatted(index, end);
        try {
            // A failure of this read is the cause that the operator needs.
            return archive.readAfter(new LogIndex(index), 1).isEmpty()
                    ? lag + ", but the next entry is not in the archive"
                    : lag;
        } catch (EntriesGoneException _) {
            return lag
                    + ". It must copy the newest base backup, and its journal says why it has not";
        }
    }

    private ArchivePrimary primary() {
        try (var view = node.gateway.store().openReadView()) {
            return ArchivePrimary.of(view);
        }
    }

    /// Fails if the primary answers that it takes writes. Returns whether each of its nodes has
    /// answered that it takes none. A refused connection proves nothing, because a firewall refuses
    /// too.
    private boolean askPrimary() throws LogOperationException {
        var addresses = primary().addresses();
        var answers = node.probeTwice(addresses);
        for (var answer : answers.entrySet()) {
            if (Promotion.takesWrites(answer.getValue())) {
                throw alive("it answers at " + answer.getKey());
            }
        }
        // With a loopback address, the standby that answers may be this very node.
        return !addresses.isEmpty()
                && answers.values().stream().noneMatch(Probe::isStandby)
                && answers.keySet().containsAll(addresses);
    }

    /// Waits until the primary's next file is overdue, and fails if it arrives.
    private void watchArchive() throws LogOperationException, IOException, InterruptedException {
        var timeout = primary().timeout();
        try (var archive = open()) {
            var before = archive.followed().timeline();
            if (timeout.isZero() || before.isFenced()) {
                return;
            }
            var period = timeout.plus(LATENESS);
            var silence = node.standbyLog().archiveSilence(before.folder().markedMicros());
            var deadline = Deadline.in(period.minus(silence)).earlier(Deadline.in(WATCH_MAX));
            while (!deadline.hasPassed()) {
                Thread.sleep(POLL);
                var now = ArchivedTimeline.read(before.folder());
                if (now.lastIndex() > before.lastIndex()
                        || !now.listing().idleMarks().equals(before.listing().idleMarks())) {
                    throw alive("it has just written to the archive");
                }
            }
        }
    }

    private static LogOperationException alive(String evidence) {
        return SiteNode.refusal(
                "the primary is alive: %s. Stop it first. To promote anyway, add --force"
                        .formatted(evidence));
    }
}
