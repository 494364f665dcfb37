package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records how far this member has applied its log, for [StartupReplay]. Thread-safe.
///
/// The apply thread writes each position before it applies the entry, and never syncs. That write
/// survives the process. Another thread copies the position to a second file and syncs the copy,
/// which survives a loss of power. With only one file, a write could have to wait for the sync.
final class AppliedPosition implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AppliedPosition.class);

    private static final long SYNC_MILLIS = 500;
    private static final Comparator<LogPosition> ORDER =
            Comparator.comparingLong(LogPosition::term).thenComparing(LogPosition::index);

    private final PositionFile written;
    private final PositionFile copy;
    private final ScheduledExecutorService syncer = Threads.platform("applied-sync").timer();

    /// Volatile: written under the monitor of this object.
    private volatile @Nullable LogPosition newest;

    /// Guarded by `copy`.
    private @Nullable LogPosition synced;

    /// Opens or creates the files. The caller syncs the directory.
    AppliedPosition(Path directory) throws IOException {
        written = new PositionFile(directory.resolve(Identity.APPLIED_FILE));
        copy = new PositionFile(directory.resolve(Identity.SYNCED_APPLIED_FILE));
        newest =
                Stream.concat(written.read().stream(), copy.read().stream())
                        .max(ORDER)
                        .orElse(null);
    }

    /// Returns null if no position is recorded.
    @Nullable LogPosition newest() {
        return newest;
    }

    /// Records a committed position, unless a later one is recorded, as it is during a replay.
    synchronized void raiseTo(LogPosition at) throws IOException {
        var known = newest;
        if (known == null || ORDER.compare(at, known) > 0) {
            written.write(at);
            newest = at;
        }
    }

    void startSyncing(Consumer<IOException> failed) {
        Runnable task =
                () -> {
                    try {
                        sync();
                    } catch (IOException e) {
                        failed.accept(e);
                    }
                };
        var _ = syncer.scheduleAtFixedRate(task, 0, SYNC_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sync() throws IOException {
        synchronized (copy) {
            var at = newest;
            if (at == null || at.equals(synced)) {
                return;
            }
            try {
                copy.write(at);
            } catch (IOException e) {
                // A copy-on-write file system may be full, which must not end the reads.
                LOG.debug("the applied position is copied later", e);
                return;
            }
            copy.sync();
            synced = at;
        }
    }

    @Override
    public void close() {
        syncer.shutdown();
        try (written;
                copy) {
            sync();
        } catch (IOException e) {
            LOG.warn("the applied position was not synced: {}", e.toString());
        }
    }
}
