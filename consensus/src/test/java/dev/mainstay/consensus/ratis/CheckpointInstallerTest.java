package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointInstallerTest {

    private static final Member LEADER = new Member(new MemberId("n1", 1), "", "", "", "");

    @TempDir private Path root;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void close() {
        timer.shutdownNow();
    }

    /// Breaks off after the first file.
    private record Breaking() implements Peers {

        @Override
        public void term(Member member, LongConsumer answer) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public void readIndex(Member leader, Consumer<ReadIndex> done) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public Optional<Boolean> takesPart(Member leader, MemberId who) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public LogPosition fetchCheckpoint(Member leader, Path into) throws IOException {
            Files.createDirectories(into);
            Files.writeString(into.resolve("first"), "x");
            throw new IOException("the connection broke");
        }
    }

    private record NoHost() implements CheckpointInstaller.Host {

        @Override
        public boolean contradicts(LogPosition position) {
            return false;
        }

        @Override
        public void rebuild(String why) {
            throw new AssertionError(why);
        }

        @Override
        public void failed(String reason, Throwable cause) {
            throw new AssertionError(reason, cause);
        }
    }

    @Test
    void whatAFetchLeaves_isKeptForTheNextOne_andDeletedIfNoneComes() throws Exception {
        var incoming = root.resolve("incoming");
        var installs =
                new CheckpointInstaller(
                        root,
                        new CountingMachine(root.resolve("state")),
                        new Breaking(),
                        Duration.ofSeconds(1),
                        timer,
                        new NoHost());
        var answer = installs.begin(LEADER, TermIndex.valueOf(1, 5));
        assertThatThrownBy(answer::get).hasMessageContaining("the connection broke");

        installs.sweep(System.nanoTime());
        assertThat(incoming.resolve("first")).exists();

        installs.sweep(System.nanoTime() + Duration.ofMinutes(2).toNanos());
        Await.until("nothing is left", () -> isEmpty(root));
    }

    private static boolean isEmpty(Path root) throws IOException {
        try (var files = Files.list(root)) {
            return files.noneMatch(file -> file.getFileName().toString().startsWith("incoming"));
        }
    }
}
