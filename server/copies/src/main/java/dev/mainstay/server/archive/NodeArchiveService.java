package dev.mainstay.server.archive;

import com.google.common.base.Strings;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.Lineage;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.error.BlockingCalls;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.plan.Statistics;
import dev.mainstay.sql.service.ArchiveService;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Implements SQL's view of the archive. Thread-safe.
final class NodeArchiveService implements ArchiveService {
    private static final long EPOCH_MICROS = 946_684_800_000_000L;
    private static final Duration LISTING_MAX = Duration.ofSeconds(30);

    /// Every other ALTER SYSTEM waits meanwhile.
    private static final Duration CHECK_MAX = Duration.ofSeconds(5);

    /// Bounds the threads that an archive that hangs can keep.
    private final Semaphore listings = new Semaphore(8);

    private final Gateway gateway;
    private final ArchiveState state;
    private final ArchiveAccess access;

    NodeArchiveService(Gateway gateway, ArchiveState state, ArchiveAccess access) {
        this.gateway = gateway;
        this.state = state;
        this.access = access;
    }

    @Override
    public Statistics statistics() {
        var status = state.status();
        var log = status.log();
        var failures = status.failures();
        return new Statistics(
                log.count(),
                log.count() == 0 ? null : log.last(),
                moment(log.micros()),
                failures.count(),
                failures.count() == 0 ? null : failures.last(),
                moment(failures.micros()));
    }

    private static @Nullable Long moment(long micros) {
        return micros == 0 ? null : (Long) (micros - EPOCH_MICROS);
    }

    @Override
    public List<String> problems() {
        var status = state.status();
        if (status.url().isEmpty()) {
            return List.of();
        }
        if (!status.failures().problem().isEmpty()) {
            return List.of("archiving fails: " + status.failures().problem());
        }
        var problems = new ArrayList<String>();
        for (var member : gateway.membership().members()) {
            var report = state.report(member.id(), status.timeline());
            if (!report.problem().isEmpty()) {
                problems.add(
                        "%s cannot use the archive: %s"
                                .formatted(member.id().name(), report.problem()));
            } else if (report.risk() != null) {
                problems.add(
                        "%s doubts that the archive will last: %s"
                                .formatted(member.id().name(), report.risk()));
            }
        }
        if (!status.backup().problem().isEmpty()) {
            problems.add(status.backup().problem());
        }
        if (status.log().gapAfter() != ArchiveStatus.NO_GAP) {
            problems.add("the archive has a gap until its next base backup is complete");
        }
        var unverified = state.verification(status.timeline()).problem();
        if (!unverified.isEmpty()) {
            problems.add("the archive's verification fails: " + unverified);
        }
        return problems;
    }

    @Override
    public void checkDirectory(String path) throws IOException {
        try {
            var directory = Path.of(path);
            var _ =
                    await(
                            () -> {
                                BoundedCall.runMayHang(
                                        () -> ArchiveFiles.checkDirectory(directory));
                                return directory;
                            },
                            CHECK_MAX);
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Verification verification() {
        var status = state.status();
        if (!status.isOpen()) {
            return null;
        }
        var last = state.verification(status.timeline());
        return new Verification(
                last.timeline(),
                moment(last.successMicros()),
                Strings.emptyToNull(last.member()),
                Strings.emptyToNull(last.problem()));
    }

    @Override
    public List<Window> windows() throws IOException {
        var status = state.status();
        return status.isOpen() ? await(() -> list(status), LISTING_MAX) : List.of();
    }

    /// Reads the archive on a thread of its own, so that the statement can be canceled.
    private <T> T await(Callable<T> read, Duration timeout) throws IOException {
        var wait = ClusterWait.of(WaitEvent.EXTERNAL_REPLY, timeout);
        if (wait.until(nanos -> listings.tryAcquire(nanos, TimeUnit.NANOSECONDS))) {
            var listing = BoundedCall.start("the archive", read);
            var _ = listing.whenComplete((_, _) -> listings.release());
            if (wait.untilDone(listing)) {
                if (listing.state() == Future.State.SUCCESS) {
                    return listing.resultNow();
                }
                var failure = listing.exceptionNow();
                throw new IOException(ArchiveTask.describe(failure), failure);
            }
        }
        throw new IOException("it does not answer");
    }

    private List<Window> list(ArchiveStatus status) throws IOException {
        try (var files = ArchiveFiles.open(status.url(), access)) {
            var timeline = new ArchiveFolder(files, status.timeline());
            timeline.checkAccess();
            var lineage = Lineage.read(timeline);
            return lineage.ownWindows(lineage.listWhole()).reversed().stream()
                    .map(window ->
                            new Window(
                                    window.oldest().micros() - EPOCH_MICROS,
                                    window.newest().micros() - EPOCH_MICROS,
                                    window.oldest().lsn(),
                                    window.newest().lsn(),
                                    window.backups().size(),
                                    window.backups().getLast().at().micros() - EPOCH_MICROS,
                                    timeline.name()))
                    .toList();
        }
    }

    @Override
    public long switchSegment() {
        try {
            return BlockingCalls.change(IOException.class, state::requestSwitch);
        } catch (IOException e) {
            throw unconfirmed(e);
        }
    }

    @Override
    public long createRestorePoint(String name) {
        try {
            return BlockingCalls.change(
                    IOException.class,
                    () -> {
                        long lsn = state.requestSwitch();
                        state.addPoint(lsn, name);
                        return lsn;
                    });
        } catch (IOException e) {
            throw unconfirmed(e);
        }
    }

    private static SqlException unconfirmed(IOException e) {
        return new SqlException(SqlState.CANNOT_CONNECT_NOW, "could not reach the archiver")
                .withDetail(String.valueOf(e.getMessage()));
    }
}
