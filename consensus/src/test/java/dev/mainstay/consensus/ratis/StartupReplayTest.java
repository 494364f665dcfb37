package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.ReplayGap;
import dev.mainstay.support.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member starts without a majority. Its test machine flushes nothing when it stops, as in a
/// crash.
class StartupReplayTest {

    @TempDir Path root;

    @Test
    void aMemberAlone_replaysWhatItHadApplied_orSaysWhatItMayLack() throws Exception {
        try (var group = LocalGroup.started(root, 2)) {
            var node = group.awaitLeader();
            var other = group.followersOf(node).getFirst();
            var written = node.directory().resolve(Identity.APPLIED_FILE);
            var synced = node.directory().resolve(Identity.SYNCED_APPLIED_FILE);
            node.commit("a");
            try (var file = new PositionFile(synced)) {
                Await.until(
                        "synced", () -> file.read().equals(Optional.of(node.machine().applied())));
            }
            var afterA = Files.readAllBytes(synced);
            node.commit("b");
            var atB = node.machine().applied();
            other.stop();
            node.stop();

            // The process has crashed before the next sync.
            Files.write(synced, afterA);
            checkStart(node, ReplayGap.NONE, "a", "b");

            // The machine has lost power. A further restart must not end the warning.
            Files.write(synced, afterA);
            Files.writeString(written, "what was never synced");
            checkStart(node, ReplayGap.LAST_SECOND, "a");
            checkStart(node, ReplayGap.LAST_SECOND, "a");

            // The position is newer than the log.
            try (var file = new PositionFile(written)) {
                file.write(new LogPosition(atB.term(), new LogIndex(atB.index().value() + 1)));
                checkStart(node, ReplayGap.UNKNOWN, "a", "b");
                file.write(new LogPosition(atB.term() + 1, atB.index()));
                checkStart(node, ReplayGap.UNKNOWN);
            }

            // Release 0.4 has used the directory.
            Files.delete(written);
            Files.delete(synced);
            checkStart(node, ReplayGap.UNKNOWN);
            checkStart(node, ReplayGap.UNKNOWN);

            group.startAll();
            group.elect();
            Await.until("no gap", () -> node.log().replayGap() == ReplayGap.NONE);
            assertThat(node.machine().commands()).containsExactly("a", "b");
        }
    }

    @Test
    void anEntryThatWasNeverCommitted_isNotReplayed() throws Exception {
        try (var group = LocalGroup.started(root, 2)) {
            var node = group.awaitLeader();
            node.commit("a");
            var before = node.log().lastIndex();
            group.followersOf(node).getFirst().stop();
            var _ = node.propose("uncommitted");
            Await.until("appended", () -> node.log().matchIndex(node.id()).compareTo(before) > 0);
            node.stop();

            checkStart(node, ReplayGap.LAST_SECOND, "a");
        }
    }

    private static void checkStart(LocalGroup.Node node, ReplayGap gap, String... commands)
            throws Exception {
        node.start();
        node.log().awaitReplay();
        assertThat(node.machine().commands()).containsExactly(commands);
        assertThat(node.log().replayGap()).isEqualTo(gap);
        node.stop();
    }
}
