package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// On files that Ratis wrote: some closed segments and an open one.
class LogStateCheckTest {

    @TempDir private Path root;
    private Path current = Path.of("");
    private List<SegmentFile> segments = List.of();

    @BeforeEach
    void writeALog() throws Exception {
        try (var group = LocalGroup.started(root, 1, LogFixtures::smallSegments)) {
            var node = group.awaitLeader();
            LogFixtures.commitKilobytes(node, 200);
            node.stop();
            current = LogFixtures.current(node);
            segments = SegmentFile.in(current);
        }
        assertThat(segments).hasSizeGreaterThan(2);
    }

    private static LogPosition at(long term, long index) {
        return new LogPosition(term, new LogIndex(index));
    }

    @Test
    void aLogThatGoesBeyondTheState_stays() throws Exception {
        LogStateCheck.reconcile(current, at(1, segments.getFirst().end()), LogIndex.NONE);

        assertThat(SegmentFile.in(current)).isEqualTo(segments);
    }

    @Test
    void aLogThatEndsBeforeTheState_goes() throws Exception {
        LogStateCheck.reconcile(current, at(1, 1_000_000), LogIndex.NONE);

        assertThat(SegmentFile.in(current)).isEmpty();
    }

    @Test
    void aTailOfAnotherTerm_goes_onlyUnderAnAdoptedCheckpointThatNoEntryMayFollow()
            throws Exception {
        var state = at(2, segments.getFirst().end());
        assertThatThrownBy(() -> LogStateCheck.reconcile(current, state, LogIndex.NONE))
                .hasMessageContaining("is of term 1");
        LogStateCheck.reconcile(current, at(0, state.index().value()), state.index());
        assertThat(SegmentFile.in(current)).isEqualTo(segments);

        LogStateCheck.reconcile(current, state, state.index());
        assertThat(SegmentFile.in(current)).isEmpty();
    }

    /// The entries after the state's position may have been acknowledged, so they must not be
    /// dropped.
    @Test
    void aDamagedLog_isNotTakenForOneThatEndsBeforeTheState() throws Exception {
        var first = segments.getFirst();
        try (var file = new RandomAccessFile(first.file().toFile(), "rw")) {
            file.seek(Segment.HEADER_BYTES + 200);
            int before = file.read();
            file.seek(Segment.HEADER_BYTES + 200);
            file.write(before ^ 1);
        }

        assertThatThrownBy(
                        () -> LogStateCheck.reconcile(current, at(1, first.end()), LogIndex.NONE))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("replace this member");
        assertThat(SegmentFile.in(current)).isEqualTo(segments);
    }

    @Test
    void aMemberStops_althoughAnEvictionFromTheLogsCacheIsAboutToTakeTheLock(@TempDir Path other)
            throws Exception {
        try (var group = LocalGroup.started(other, 1)) {
            var node = group.awaitLeader();
            var log =
                    (SegmentedRaftLog)
                            Objects.requireNonNull(node.log().current()).division().getRaftLog();
            var isEvicting = new AtomicBoolean();
            var eviction =
                    new AwaitToRun(
                                    "eviction",
                                    () -> {
                                        isEvicting.set(true);
                                        while (!Thread.currentThread().isInterrupted()) {
                                            LockSupport.park();
                                        }
                                        log.writeLock().close();
                                    })
                            .start();
            ((AwaitToRun) RatisInternals.CACHE_EVICTION.get(log)).close();
            RatisInternals.CACHE_EVICTION.set(log, eviction);
            Await.until(
                    "the eviction begins",
                    () -> {
                        eviction.signal();
                        return isEvicting.get();
                    });

            node.stop();

            assertThat(log.isOpened()).isFalse();
        }
    }
}
