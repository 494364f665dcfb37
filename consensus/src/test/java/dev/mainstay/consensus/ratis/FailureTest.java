package dev.mainstay.consensus.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/// A member that can no longer be trusted reports its failure, and a vote is durable.
class FailureTest {

    @TempDir Path root;

    @Test
    void aMemberThatCannotApplyAnEntry_stops_andSkipsNothing() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var bad = group.followersOf(leader).getFirst();
            bad.machine().poison("poison");

            leader.commit("poison");
            leader.commit("after");

            Await.until("the failure is told", () -> bad.heard().failure().isPresent());
            assertThat(bad.heard().failure().orElseThrow()).startsWith("cannot apply the entry");
            assertThat(bad.machine().commands()).doesNotContain("poison", "after");
        }
    }

    @Test
    void aMemberThatCannotApplyALeadersFirstEntry_namesTheCause() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var bad = group.followersOf(leader).getFirst();
            leader.commit("before");
            Await.until("the member has caught up", () -> bad.machine().has("before"));
            bad.machine().poison(CountingMachine.NO_COMMAND);

            var next = group.followersOf(leader).getLast();
            leader.log().transferLeadership(next.id(), Duration.ofMinutes(1));

            Await.until("the failure is told", () -> bad.heard().failure().isPresent());
            assertThat(bad.heard().failure().orElseThrow()).startsWith("cannot apply the entry");
        }
    }

    /// A state machine that applies nothing while the test holds it.
    private static final class HeldMachine extends CountingMachine {

        private final AtomicReference<@Nullable Object> held;

        HeldMachine(Path directory, AtomicReference<@Nullable Object> held) throws IOException {
            super(directory);
            this.held = held;
        }

        /// Threads that ask for the applied position must not block meanwhile.
        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public void apply(Entry entry) {
            while (isHeld()) {
                LockSupport.parkNanos(1_000_000);
            }
            super.apply(entry);
        }

        @SuppressWarnings("ReferenceEquality")
        private boolean isHeld() {
            return held.get() == this;
        }
    }

    @Test
    void aLeaderWhoseStateTakesNothing_givesWay() throws Exception {
        var held = new AtomicReference<@Nullable Object>();
        try (var group =
                LocalGroup.started(
                        root,
                        3,
                        options -> {
                            options.diskStallTimeout = Duration.ofMillis(500);
                            return options.shortTimeout().machines(at -> new HeldMachine(at, held));
                        })) {
            var leader = group.commit("x");
            held.set(leader.machine());
            var _ = leader.propose("y");

            group.awaitLeaderOtherThan(leader);
            group.commit("z");

            assertThat(leader.machine().has("y")).isFalse();
            held.set(null);
            Await.until("it has caught up", () -> leader.machine().has("z"));
        } finally {
            held.set(null);
        }
    }

    @Test
    void aLogThatCannotBeWritten_isAFailure() throws Exception {
        try (var group = LocalGroup.started(root, 1, LogFixtures::smallSegments)) {
            var leader = group.awaitLeader();
            leader.commit("before");
            var current = LogFixtures.current(leader);
            Files.move(current, current.resolveSibling("gone"));

            Await.until(
                    "the failure is told",
                    () -> {
                        var _ = leader.propose("-".repeat(1_000));
                        return leader.heard().failure().isPresent();
                    });
            Files.move(current.resolveSibling("gone"), current);
        }
    }

    @Test
    void aFailedWriteOfTheLog_isAFailureAtOnce() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();
            var server = Objects.requireNonNull(leader.log().current());

            server.division()
                    .getStateMachine()
                    .event()
                    .notifyLogFailed(new IOException("EIO"), null);

            assertThat(leader.heard().failure()).contains("cannot write the log");
        }
    }

    @Test
    void exceptionInAThreadOfRatis_isAFailureAtOnce() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();

            throwInThreadOf(Objects.requireNonNull(leader.log().current()));

            assertThat(leader.heard().failure()).contains("Raft's thread events has failed");
        }
    }

    @Test
    void exceptionInAThreadOfAClosedServer_isNoFailure() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();
            var server = Objects.requireNonNull(leader.log().current());
            server.close();

            throwInThreadOf(server);

            assertThat(leader.heard().failure()).isEmpty();
            assertThat(ExitUtils.isTerminated()).isFalse();
        }
    }

    private static void throwInThreadOf(RatisServer server) throws InterruptedException {
        var thread =
                Daemon.newBuilder()
                        .setName("events")
                        .setThreadGroup(server.division().getThreadGroup())
                        .setRunnable(() -> {
                            throw new IllegalStateException("the log is closed");
                        })
                        .build();
        thread.start();
        thread.join();
    }

    @Test
    void firstUseOfRatis_leavesUncaughtExceptionsToTheProgram() throws Throwable {
        var path = new ArrayList<URL>();
        for (var type : List.of(RatisThreads.class, ExitUtils.class, Logger.class)) {
            path.add(type.getProtectionDomain().getCodeSource().getLocation());
        }
        var before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.UncaughtExceptionHandler own = (_, failure) -> failure.printStackTrace();
        Thread.setDefaultUncaughtExceptionHandler(own);
        try (var loader = new URLClassLoader(path.toArray(URL[]::new), null)) {
            var threads = loader.loadClass(RatisThreads.class.getName());
            MethodHandles.privateLookupIn(threads, MethodHandles.lookup())
                    .findStatic(threads, "preventExit", MethodType.methodType(void.class))
                    .invoke();

            assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(own);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }

    private static class CountedDisk implements TestHooks.Disk {

        private final AtomicLong syncsOfVotes = new AtomicLong();
        // The paths that were synced before the permission to format was used up.
        private final Queue<Path> syncedFirst = new ConcurrentLinkedQueue<>();
        private final AtomicReference<Long> free = new AtomicReference<>(Long.MAX_VALUE);

        @Override
        public void syncDirectory(Path directory) throws IOException {
            DurableFiles.syncDirectory(directory);
            if (!isPermissionUsedUp(directory)) {
                syncedFirst.add(directory);
            }
        }

        static boolean isPermissionUsedUp(Path directory) {
            return !Files.exists(memberDirectory(directory).resolve("bootstrap"));
        }

        private static Path memberDirectory(Path directory) {
            var above = directory;
            while (!Files.exists(above.resolve("identity"))) {
                above = Objects.requireNonNull(above.getParent());
            }
            return above;
        }

        @Override
        public void sync(FileChannel file) throws IOException {
            if (SlowVotes.isVote(file)) {
                syncsOfVotes.incrementAndGet();
            }
        }

        @Override
        public long freeBytes(Path directory) {
            return free.get();
        }
    }

    /// Ratis makes the directories of the log and syncs none: a loss of power right after the first
    /// start would leave a member that may not format its log again, and has none.
    @Test
    void aNewLog_isInItsDirectories_beforeThePermissionToFormatIsUsedUp() throws Exception {
        var disk = new CountedDisk();
        try (var group =
                LocalGroup.started(
                        root,
                        1,
                        options -> {
                            options.disks = () -> disk;
                            return options;
                        })) {
            var directory = group.awaitLeader().directory();

            var current = disk.syncedFirst.element();
            var raft = directory.resolve("raft");
            assertThat(current).endsWithRaw(Path.of("current")).exists();
            assertThat(disk.syncedFirst)
                    .containsExactly(current, current.getParent(), raft, directory);
        }
    }

    /// Ratis renames the file with the vote and never syncs its directory.
    @Test
    void aVote_isInItsCopyBeforeItIsAnswered() throws Exception {
        var disk = new CountedDisk();
        try (var group =
                LocalGroup.started(
                        root,
                        3,
                        options -> {
                            options.disks = () -> disk;
                            return options;
                        })) {
            group.awaitLeader();

            assertThat(disk.syncsOfVotes.get())
                    .as("one voter and the leader itself, of three members")
                    .isGreaterThanOrEqualTo(2);
        }
    }

    /// Ratis ends such an election silently, and the member would stay a candidate for ever.
    @Test
    void aCandidateWhoseVoteCannotBeWritten_isAFailure() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("a");
            var others = group.followersOf(leader);
            for (var node : others) {
                var blocked = LogFixtures.current(node).resolve("raft-meta.tmp/in-the-way");
                Await.until("no vote is being written", () -> isMade(blocked));
            }

            leader.stop();

            Await.until(
                    "a failure is told",
                    () -> others.stream().anyMatch(node -> node.heard().failure().isPresent()));
        }
    }

    private static boolean isMade(Path blocked) {
        try {
            Files.createDirectories(blocked);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// A member that granted the vote anyway could help to elect a leader, and then forget that it
    /// has voted.
    @Test
    void aVoteThatCannotBeMadeDurable_isNotGiven() throws Exception {
        try (var group =
                new LocalGroup(
                        root,
                        3,
                        options -> {
                            options.disks = BrokenDisk::new;
                            return options.shortTimeout();
                        })) {
            group.startAll();

            Await.until(
                    "a failure is told",
                    () ->
                            group.nodes().stream()
                                    .anyMatch(node -> node.heard().failure().isPresent()));

            assertThat(group.nodes())
                    .noneMatch(node -> node.log().status().isLeader())
                    .allMatch(node -> node.log().status().leader() == null);
        }
    }

    /// A disk that fails once the log has been created.
    private static final class BrokenDisk extends CountedDisk {

        @Override
        public void sync(FileChannel file) throws IOException {
            throw new IOException("EIO");
        }
    }

    @Test
    void aNewLogThatIsNotInItsDirectories_isARefusedStart_andTheNextOneBeginsAgain()
            throws Exception {
        var broken = new AtomicBoolean(true);
        try (var group =
                new LocalGroup(
                        root,
                        1,
                        options -> {
                            options.disks = () -> new StubbornDisk(broken);
                            return options;
                        })) {
            var node = group.node(0);
            assertThatThrownBy(node::start)
                    .isInstanceOf(CannotStartException.class)
                    .hasMessageContaining("EIO");

            broken.set(false);
            node.start();

            group.awaitLeader().commit("x");
        }
    }

    /// A disk that refuses all writes while `isBroken` is set.
    private static final class StubbornDisk extends CountedDisk {

        private final AtomicBoolean isBroken;

        StubbornDisk(AtomicBoolean isBroken) {
            this.isBroken = isBroken;
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            if (isBroken.get()) {
                throw new IOException("EIO");
            }
        }
    }

    @Test
    void aNearlyFullDisk_refusesWrites_untilThereIsSpaceAgain() throws Exception {
        var disk = new CountedDisk();
        try (var group =
                LocalGroup.started(
                        root,
                        1,
                        options -> {
                            options.disks = () -> disk;
                            options.diskReserveBytes = 1_000;
                            return options;
                        })) {
            var leader = group.awaitLeader();
            leader.commit("before");

            disk.free.set(999L);
            Await.until("noticed", () -> isFull(leader));
            var lost = leader.propose("refused").get(60, TimeUnit.SECONDS);
            assertThat(lost)
                    .isEqualTo(new ProposalFailure.Refused(ProposalFailure.Reason.DISK_FULL, null));
            Await.until("the log has its part", () -> leader.machine().spareSpace() == 749);
            disk.free.set(1_000L);
            Await.until("noticed", () -> !isFull(leader));
            leader.commit("after");

            assertThat(leader.machine().commands()).containsExactly("before", "after");
        }
    }

    @Test
    void theLessSpaceIsLeft_theFewerCommandsAreTaken() throws Exception {
        var free = new AtomicLong(500);
        try (var group =
                LocalGroup.started(root, 1, options -> options.freeBytes(free::get, 1_000))) {
            var leader = group.awaitLeader();
            assertThat(lost(leader, "put", Footprint.GROWS)).isDone();
            assertThat(lost(leader, "delete", Footprint.DELETES)).isNotDone();
            // The space is checked again when a command leaves the queue.
            Await.until("applied", () -> leader.machine().has("delete"));

            free.set(125);
            Await.until("noticed", () -> lost(leader, "late", Footprint.DELETES).isDone());
            assertThat(lost(leader, "compact", Footprint.FREES)).isNotDone();
            Await.until("applied", () -> leader.machine().has("compact"));

            free.set(124);
            Await.until("noticed", () -> lost(leader, "last", Footprint.FREES).isDone());
            assertThat(leader.machine().commands()).contains("delete").doesNotContain("put");
        }
    }

    /// The future completes at once if the proposal is refused.
    private static CompletableFuture<ProposalFailure> lost(
            LocalGroup.Node leader, String command, Footprint footprint) {
        var lost = new CompletableFuture<ProposalFailure>();
        leader.log().propose(command.getBytes(UTF_8), footprint, lost::complete);
        return lost;
    }

    @Test
    void whatIsKeptOfTheLog_goes_whenTheDiskIsFull() throws Exception {
        var free = new AtomicLong(1_000);
        try (var group =
                LocalGroup.started(
                        root,
                        1,
                        options -> {
                            options.keptBytes = 1 << 30;
                            return options.smallSegments().freeBytes(free::get, 1_000);
                        })) {
            var leader = group.awaitLeader();
            LogFixtures.commitKilobytes(leader, 200);
            leader.log().checkpoint();
            assertThat(LogFixtures.startIndex(leader)).isZero();

            free.set(1);

            Await.until("purged", () -> LogFixtures.startIndex(leader) > 0);
        }
    }

    @Test
    void onAFullDisk_theLittleThatElectionsWrite_staysInTheLog() throws Exception {
        try (var group =
                LocalGroup.started(
                        root,
                        1,
                        options -> {
                            options.keptBytes = 1 << 30;
                            return options.freeBytes(() -> 1, 1 << 30);
                        })) {
            var node = group.awaitLeader();
            node.stop();
            node.start();
            group.awaitLeader();
            assertThat(LogFixtures.closedSegments(node)).isNotEmpty();

            node.log().checkpoint();

            assertThat(LogFixtures.startIndex(node)).isZero();
        }
    }

    /// Simulates another process that at once takes all the space that the ballast frees.
    @Test
    void onADiskThatStaysFull_theLastOfTheBallastWaitsForAVote() throws Exception {
        long piece = 8 << 20;
        var looks = new AtomicLong();
        LongSupplier nothingFree =
                () -> {
                    looks.incrementAndGet();
                    return 0;
                };
        try (var group =
                new LocalGroup(
                        root,
                        3,
                        options -> options.shortTimeout().freeBytes(nothingFree, 16 * piece))) {
            var node = group.node(0);
            var ballast = node.directory().resolve("ballast");
            try (var file = new RandomAccessFile(ballast.toFile(), "rw")) {
                file.setLength(2 * piece);
            }
            node.start();
            Await.until("it has looked again and again", () -> looks.get() > 3);
            assertThat(Files.size(ballast)).isEqualTo(piece);

            group.node(1).start();
            group.awaitLeader();
            assertThat(ballast).doesNotExist();
        }
    }

    private static boolean isFull(LocalGroup.Node node) {
        return node.log().gauges().getOrDefault("disk.full", -1.0) == 1.0;
    }
}
