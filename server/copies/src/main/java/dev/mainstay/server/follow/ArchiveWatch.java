package dev.mainstay.server.follow;

import dev.mainstay.consensus.EntryClock;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.ArchivePrimary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that a standby's archive gets nothing any more, although it can still be read. Every
/// node of the standby looks for itself, also one that pulls its entries from a fellow. One thread
/// calls [#check].
final class ArchiveWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWatch.class);

    private final PullParts parts;
    final ArchiveSilence silence = new ArchiveSilence(System::nanoTime, EntryClock::systemMicros);

    private @Nullable ArchiveReader reader;

    /// The source and the state's timeline for which `reader` was opened.
    private List<String> openedFor = List.of();

    /// Volatile: written by the thread that calls [#check].
    private volatile String problem = "";

    ArchiveWatch(PullParts parts) {
        this.parts = parts;
    }

    /// Returns why the primary's commits do not reach the archive; empty if they do. Any thread.
    String problem() {
        return problem;
    }

    void check() {
        var following = parts.file().get();
        var sources = following.sources();
        if (sources.isEmpty()
                || !ArchiveSource.isArchive(sources.getFirst())
                || following.isReplaceable()
                || parts.index() < 0) {
            problem = "";
            close();
            return;
        }
        try {
            var found = findProblem(sources.getFirst());
            if (!found.isEmpty() && !found.equals(problem)) {
                LOG.warn("this node {}", found);
            }
            problem = found;
        } catch (IOException e) {
            // The puller reports an archive that cannot be read.
            LOG.debug("the archive is looked at later", e);
            close();
        }
    }

    private String findProblem(String source) throws IOException {
        var store = parts.machine().store();
        var position = store.position();
        Duration timeout;
        List<String> wanted;
        try (var view = store.openReadView()) {
            timeout = ArchivePrimary.of(view).timeout();
            wanted = List.of(source, ArchiveFork.currentTimeline(view));
        }
        if (reader == null || !wanted.equals(openedFor)) {
            close();
            reader = ArchiveSource.parse(source).open(parts.archive(), store, false);
            openedFor = wanted;
        }
        var folder = reader.followed().timeline().folder();
        if (folder.isLeftAt(position.lsn())) {
            return "reads an archive that the primary has left, because ha.archive was changed";
        }
        long marked = folder.markedMicros();
        long newest = marked == 0 ? position.micros() : marked;
        return silence.isOverdue(newest, timeout)
                ? "reads an archive that has received nothing since " + LogPoint.timeText(newest)
                : "";
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
