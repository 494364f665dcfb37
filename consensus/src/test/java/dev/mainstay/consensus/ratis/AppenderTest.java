package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppenderTest {

    private static LogEntryProto entry(long index, int bytes) {
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    private static List<Long> indexes(List<LogEntryProto> entries) {
        return entries.stream().map(LogEntryProto::getIndex).toList();
    }

    @Test
    void whatAPurgeLeaves_isReadOnceMore_fromTheBeginning() throws Exception {
        var purgedTo = new AtomicLong(7);
        Appender.Source log = index -> index < purgedTo.get() ? null : entry(index, 10);
        Appender.Source purging = index -> index == 5 ? entry(5, 10) : log.get(index);

        assertThat(indexes(Appender.read(purging, 5, 9))).containsExactly(5L);
        assertThat(Appender.read(log, 5, 9)).isEmpty();
        assertThat(indexes(Appender.read(log, 7, 9))).containsExactly(7L, 8L);
    }

    @Test
    void aRequestHoldsNoMoreThanAFollowerTakes_butOneEntryInAnyCase() throws Exception {
        int most = RatisProperties.APPEND_BYTES_MAX;

        assertThat(indexes(Appender.read(index -> entry(index, most / 2 - 100), 1, 9)))
                .containsExactly(1L, 2L);
        assertThat(indexes(Appender.read(index -> entry(index, most), 1, 9))).containsExactly(1L);
    }

    /// Otherwise Ratis replaces the appender's thread, and the follower no longer counts towards
    /// the majority.
    @Test
    void aReadOfTheLogThatThrows_isTriedAgain_andTheFollowerCounts(@TempDir Path root)
            throws Exception {
        try (var group = LocalGroup.started(root, 3, LocalGroup.Options::smallSegments)) {
            var first = group.awaitLeader();
            var away = group.followersOf(first).getFirst();
            away.stop();
            LogFixtures.commitKilobytes(first, 300);
            restartWithOldEntriesOnDiskOnly(group);
            var leader = group.elect();
            var hidden = LogFixtures.closedSegments(leader);
            for (var file : hidden) {
                Files.move(file, root.resolve(file.getFileName()));
            }
            double before = readsFromDisk(leader);

            away.start();
            Await.until("it is tried again", () -> readsFromDisk(leader) > before + 3);
            assertThat(away.machine().count()).isLessThan(300);
            for (var file : hidden) {
                Files.move(root.resolve(file.getFileName()), file);
            }

            group.followersOf(leader).stream()
                    .filter(node -> !node.equals(away))
                    .forEach(LocalGroup.Node::stop);
            leader.commit("needs the one that was away");
        }
    }

    /// Each attempt would read megabytes in vain, and could deliver entries that were purged before
    /// the follower started.
    @Test
    void noEntriesAreRead_forAFollowerThatIsDown(@TempDir Path root) throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var away = group.followersOf(leader).getFirst();
            var other = group.followersOf(leader).getLast();
            away.stop();
            LogFixtures.commitKilobytes(leader, 100);
            Await.until("applied", () -> other.machine().count() == 100);

            Await.until(
                    "the leader reads nothing for the time of ten attempts",
                    () -> {
                        double before = readsFromMemory(leader);
                        Thread.sleep(500);
                        return readsFromMemory(leader) == before;
                    });

            double idle = readsFromMemory(leader);
            away.start();
            Await.until("it catches up", () -> away.machine().count() == 100);
            assertThat(readsFromMemory(leader)).isGreaterThan(idle);
        }
    }

    private static void restartWithOldEntriesOnDiskOnly(LocalGroup group) throws Exception {
        var running = group.nodes().stream().filter(LocalGroup.Node::isUp).toList();
        for (var node : running) {
            Await.until("applied", () -> node.machine().count() == 300);
        }
        for (var node : running) {
            node.stop();
            node.machine().flush();
        }
        for (var node : running) {
            node.start();
        }
    }

    private static double readsFromMemory(LocalGroup.Node node) {
        return node.log().gauges().getOrDefault("ratis.log_worker.cacheHitCount", 0.0);
    }

    private static double readsFromDisk(LocalGroup.Node node) {
        return node.log().gauges().getOrDefault("ratis.log_worker.cacheMissCount", 0.0);
    }
}
