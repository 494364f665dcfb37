package dev.mainstay.server.archive;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.archive.ArchiveStatus.Backup;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.support.Backoff;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides when a base backup is due, and which member takes it. Belongs to the [LeaderArchiver]'s
/// thread.
///
/// The request is part of the replicated status, so a base backup goes on through a failover.
final class BackupScheduler {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);

    /// The pause after a failure, after a gap that other members may fill, and between two checks
    /// that the asked member is alive.
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /// How often the archive is listed to find lost files.
    private static final Duration REVIEW = Duration.ofMinutes(10);

    /// A member that misses this many checks in a row loses its request.
    private static final int MISSED_CHECKS_MAX = 3;

    /// A follower that lags more would not even see its request soon.
    private static final long LAG_ENTRIES_MAX = 100_000;

    private final Gateway gateway;
    private final ArchiveState state;
    private final ArchiveFolder timeline;
    private final long term;

    /// The newest base backup, if it is whole and confirmed, and the log continues from it.
    private @Nullable BaseBackup usable;

    private Deadline nextReview = Deadline.now();
    private Deadline pausedUntil = Deadline.now();
    private int missedChecks;

    /// When this scheduler began, or last saw a base backup succeed.
    private long takenNanos = System.nanoTime();

    private final Backoff backoff = new Backoff(PAUSE, PAUSE.multipliedBy(32));

    BackupScheduler(Gateway gateway, ArchiveState state, ArchiveFolder timeline, long term) {
        this.gateway = gateway;
        this.state = state;
        this.timeline = timeline;
        this.term = term;
    }

    void reviewAfterGap() {
        pausedUntil = Deadline.in(PAUSE);
        nextReview = Deadline.now();
    }

    /// Ends the pending request if its member has reported. Returns whether a base backup is new.
    boolean collectResult(long archivedIndex) throws IOException {
        var asked = state.status().backup();
        if (!asked.isPending()) {
            return false;
        }
        var member = MemberId.parse(asked.member());
        var report = state.report(member, timeline.name());
        if (report.finishedRequest() != asked.request()) {
            return false;
        }
        boolean isTaken = report.backupProblem().isEmpty();
        var problem =
                isTaken
                        ? ""
                        : "the base backup on %s failed: %s"
                                .formatted(member.name(), report.backupProblem());
        var finished =
                new Backup(asked.request(), asked.member(), false, problem, asked.newestMicros());
        state.update(
                term,
                status ->
                        status.with(finished)
                                .with(
                                        isTaken
                                                ? status.failures()
                                                : status.failures()
                                                        .plus(
                                                                "base backup",
                                                                status.failures().problem(),
                                                                state.nowMicros())));
        if (isTaken) {
            backoff.reset();
            takenNanos = System.nanoTime();
        }
        pausedUntil = isTaken ? Deadline.now() : Deadline.in(backoff.next());
        review(archivedIndex);
        return isTaken;
    }

    void requestIfDue(ArchiveSettings settings, long archivedIndex) throws IOException {
        if (!pausedUntil.hasPassed()) {
            return;
        }
        if (nextReview.hasPassed()) {
            review(archivedIndex);
        }
        var last = state.status().backup();
        if (last.isPending()) {
            boolean isAlive =
                    ableMembers().stream()
                            .anyMatch(member -> member.toString().equals(last.member()));
            missedChecks = isAlive ? 0 : missedChecks + 1;
            pausedUntil = Deadline.in(PAUSE);
            if (missedChecks >= MISSED_CHECKS_MAX) {
                request(last, true);
            }
        } else if (usable == null
                || usable.at().index() <= state.verification(timeline.name()).spoiledIndex()
                || ageMicros(usable) >= TimeUnit.MICROSECONDS.convert(settings.backupInterval())) {
            request(last, !last.problem().isEmpty());
        }
    }

    /// Returns the age of a base backup. A commit time that is in the future tells no age.
    private long ageMicros(BaseBackup backup) {
        long age = state.nowMicros() - backup.at().micros();
        return age >= 0 ? age : TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - takenNanos);
    }

    /// Finds out from the archive whether the newest state can be restored.
    private void review(long archivedIndex) throws IOException {
        nextReview = Deadline.in(REVIEW);
        var windows = timeline.list().windows();
        var newest = windows.isEmpty() ? null : windows.getLast().backups().getLast();
        boolean isUsable =
                newest != null
                        && windows.getLast().newest().index() >= archivedIndex
                        && timeline.listWhole().backups().contains(newest);
        usable = newest != null && isUsable && state.isConfirmed(timeline, newest) ? newest : null;
        long micros = newest == null ? 0 : newest.at().micros();
        state.update(
                term,
                status -> {
                    var last = status.backup();
                    return status.with(
                                    new Backup(
                                            last.request(),
                                            last.member(),
                                            last.isPending(),
                                            last.problem(),
                                            micros))
                            .with(
                                    isUsable
                                            ? status.log()
                                                    .at(status.log().index(), ArchiveStatus.NO_GAP)
                                            : status.log());
                });
    }

    /// Asks a follower if there is one. The follower that took the last base backup is best,
    /// because the archive has most of its files.
    private void request(Backup last, boolean hasFailed) throws IOException {
        var self = gateway.status().self();
        var followers = ableMembers().stream().filter(member -> !member.equals(self)).toList();
        var same =
                followers.stream()
                        .filter(member -> member.toString().equals(last.member()))
                        .findFirst();
        // After a failure the members take turns, the leader last.
        int next = same.isEmpty() ? 0 : followers.indexOf(same.get()) + (hasFailed ? 1 : 0);
        var chosen = next < followers.size() ? followers.get(next) : self;
        // A follower that is busy for a moment is still the better choice.
        boolean isBest =
                same.isPresent()
                        || (!followers.isEmpty()
                                && (last.member().isEmpty()
                                        || last.member().equals(self.toString())));
        if (!isBest
                && !hasFailed
                && gateway.membership().members().size() > 1
                && ++missedChecks < MISSED_CHECKS_MAX) {
            pausedUntil = Deadline.in(PAUSE);
            return;
        }
        long request = gateway.store().position().index();
        missedChecks = 0;
        state.update(
                term,
                status ->
                        status.with(
                                new Backup(
                                        request,
                                        chosen.toString(),
                                        true,
                                        last.problem(),
                                        last.newestMicros())));
    }

    private List<MemberId> ableMembers() throws IOException {
        try {
            return gateway.members().collectReports(ASK_TIMEOUT).stream()
                    .filter(this::isAble)
                    .map(report -> report.member().id())
                    .toList();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private boolean isAble(MemberReport report) {
        return report.applied() >= 0
                && report.lag() < LAG_ENTRIES_MAX
                && !report.isDiskFull()
                && state.report(report.member().id(), timeline.name()).problem().isEmpty();
    }
}
