package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.support.Backoff;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [TimelineCheck] every `ha.archive_verify_interval`, and records the [VerificationStatus].
/// The member that takes the base backups does so, which spares the leader.
///
/// A failed check is repeated until it succeeds. A repetition reads only the files that were not
/// found whole, so it is cheap, and an outage does not make a long check begin again.
final class ScheduledVerifier implements ArchiveTask {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledVerifier.class);
    private static final Duration OUTAGE_PAUSE_MAX = Duration.ofSeconds(10);

    private final Gateway gateway;
    private final ArchiveState state;
    private final NodeConfig config;

    /// The files that this round of checks has found whole.
    private final Set<String> whole = new HashSet<>();

    /// When this round first got through all files and found faults; 0 if it has not.
    private long failedMicros;

    private final Backoff backoff = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(10));
    private Deadline nextAttempt = Deadline.now();

    ScheduledVerifier(Gateway gateway, ArchiveState state, NodeConfig config) {
        this.gateway = gateway;
        this.state = state;
        this.config = config;
    }

    @Override
    public void step(ArchiveSettings settings, TransferMonitor monitor) throws IOException {
        var status = state.cachedStatus();
        if (!isVerifier(status)) {
            beginRound();
            return;
        }
        var last = state.verification(status.timeline());
        var interval = settings.verifyInterval();
        if (interval.isZero()) {
            beginRound();
            state.publish(last.with(last.member(), "", last.spoiledIndex()));
            return;
        }
        if (failedMicros != 0 && hasPassed(interval, failedMicros)) {
            beginRound();
        }
        if (nextAttempt.hasPassed()
                && (!last.problem().isEmpty() || hasPassed(interval, last.successMicros()))) {
            verify(status, settings, monitor);
        }
    }

    private boolean isVerifier(ArchiveStatus status) {
        if (!status.isOpen()
                || status.backup().newestMicros() == 0
                || !MemberArchiver.takesPart(gateway)
                || gateway.isStarting()) {
            return false;
        }
        // The leader stands in for a member that has left.
        return gateway.membership().members().stream()
                .filter(member -> member.id().toString().equals(status.backup().member()))
                .findFirst()
                .map(member -> member.id().equals(gateway.status().self()))
                .orElse(gateway.leadingTerm() != 0);
    }

    /// A time in the future is from a wrong clock, and must not put the next check off.
    private boolean hasPassed(Duration interval, long sinceMicros) {
        return Math.abs(state.nowMicros() - sinceMicros) >= TimeUnit.MICROSECONDS.convert(interval);
    }

    private void beginRound() {
        whole.clear();
        failedMicros = 0;
        backoff.reset();
        nextAttempt = Deadline.now();
    }

    private void verify(ArchiveStatus status, ArchiveSettings settings, TransferMonitor monitor)
            throws IOException {
        var paced =
                new PacedTransfer(
                        config.raft().checkpointRateBytes(), monitor, () -> requireWanted(status));
        var self = gateway.status().self().name();
        var last = state.verification(status.timeline());
        TimelineCheck.Result result;
        try (var files = ArchiveFiles.open(status.url(), config.archive())) {
            var timeline = new ArchiveFolder(files, status.timeline());
            result = new TimelineCheck(timeline, whole, paced).run(status.log().index());
        } catch (IOException | RuntimeException | LinkageError e) {
            nextAttempt = Deadline.in(settings.timeoutAtMost(OUTAGE_PAUSE_MAX));
            // An outage must not hide the damage that was found before it.
            if (!paced.isEnded() && last.problem().isEmpty()) {
                record(last, last.with(self, ArchiveTask.describe(e), last.spoiledIndex()));
            }
            return;
        }
        var faults = result.faults();
        if (faults.isEmpty()) {
            record(
                    last,
                    new VerificationStatus(
                            status.timeline(), self, state.nowMicros(), "", result.spoiledIndex()));
            beginRound();
            return;
        }
        failedMicros = failedMicros == 0 ? state.nowMicros() : failedMicros;
        nextAttempt = Deadline.in(backoff.next());
        var more = faults.size() == 1 ? "" : " (the first of %d faults)".formatted(faults.size());
        if (record(last, last.with(self, faults.getFirst() + more, result.spoiledIndex()))) {
            faults.stream().skip(1).forEach(fault -> LOG.warn("a further fault: {}", fault));
        }
    }

    private void requireWanted(ArchiveStatus begun) throws IOException {
        var now = state.status();
        if (!isVerifier(now)
                || !now.url().equals(begun.url())
                || !now.timeline().equals(begun.timeline())) {
            throw new IOException("this member no longer verifies the timeline");
        }
    }

    /// Returns whether there is a new problem.
    private boolean record(VerificationStatus last, VerificationStatus next) throws IOException {
        state.publish(next);
        boolean isNew = !next.problem().isEmpty() && !next.problem().equals(last.problem());
        if (isNew) {
            LOG.warn("the archive's verification fails: {}", next.problem());
        }
        return isNew;
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    @Override
    public void disconnect() {}
}
