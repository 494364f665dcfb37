package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that was away catches up, whatever happens meanwhile.
class InstallTest {

    @TempDir Path root;

    /// Runs once, right after a checkpoint was adopted and before Ratis hears of it.
    private final AtomicReference<Runnable> afterAdopt = new AtomicReference<>(() -> {});

    private final class HookedMachine extends CountingMachine {

        HookedMachine(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public synchronized void adopt(Path fetched) throws IOException {
            super.adopt(fetched);
            afterAdopt.getAndSet(() -> {}).run();
        }
    }

    private LocalGroup start() throws Exception {
        return LocalGroup.started(
                root, 3, options -> options.smallSegments().machines(HookedMachine::new));
    }

    /// A follower stops, and its leader alone purges what that follower has not seen.
    private static LocalGroup.Node leaveBehind(LocalGroup group, LocalGroup.Node leader)
            throws Exception {
        leader.commit("early");
        var away = group.followersOf(leader).getLast();
        Await.until("early everywhere", () -> away.machine().has("early"));
        away.stop();
        LogFixtures.commitKilobytes(leader, 200);
        leader.log().checkpoint();
        Await.until("purged", () -> LogFixtures.startIndex(leader) > 3);
        return away;
    }

    private static void awaitSame(LocalGroup.Node node, LocalGroup.Node as) throws Exception {
        Await.until(
                node.id() + " has what " + as.id() + " has",
                () -> node.machine().commands().equals(as.machine().commands()));
    }

    private static void assertStreamsOnlyWhatFollows(
            LogIndex checkpoint, LocalGroup.Node installed, LocalGroup.Node leader)
            throws IOException {
        var entries = installed.log().entries().readAfter(checkpoint, 1 << 20);
        assertThat(entries).isEqualTo(leader.log().entries().readAfter(checkpoint, 1 << 20));
        assertThat(entries.getFirst().at().index()).isEqualTo(checkpoint.next());
        assertThat(entries.getLast().decode().commands()).hasSize(1);
        assertThat(leader.log().entries().readAfter(entries.getLast().at().index(), 1)).isEmpty();
        for (var node : List.of(installed, leader)) {
            assertThatThrownBy(() -> node.log().entries().readAfter(new LogIndex(0), 1))
                    .isInstanceOf(EntriesGoneException.class);
        }
    }

    @Test
    void aMemberBehindThePurgedLog_installsACheckpoint_andGoesOn() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            var noted = new AtomicReference<>("");
            afterAdopt.set(() -> noted.set(adoptedIndex(away)));

            away.start();
            awaitSame(away, leader);
            leader.commit("later");
            awaitSame(away, leader);

            assertThat(away.machine().installs()).isEqualTo(1);
            // The adopted index is on disk, so after a crash at that moment the log would not have
            // looked damaged.
            assertThat(noted).hasValue(away.machine().durable().index().value() + "\n");
            assertThat(away.heard().failure()).isEmpty();
            assertStreamsOnlyWhatFollows(away.machine().durable().index(), away, leader);
            away.stop();
            away.start();
            awaitSame(away, leader);
        }
    }

    /// As a leader, the member would send those entries to its followers as committed ones.
    @Test
    void uncommittedEntriesThatReachBeyondTheCheckpoint_leaveTheLog() throws Exception {
        try (var group = start()) {
            var old = group.awaitLeader();
            old.commit("early");
            var away = group.followersOf(old).getLast();
            var next = group.followersOf(old).getFirst();
            awaitSame(away, old);
            var log = Objects.requireNonNull(away.log().current()).division().getRaftLog();
            var stale = log.get(away.machine().applied().index().value()).toBuilder();
            for (int i = 0; i < 220; i++) {
                log.appendEntry(stale.setIndex(log.getNextIndex()).build()).join();
            }
            away.stop();
            old.log().transferLeadership(next.id(), LogFixtures.PATIENCE);
            group.awaitLeaderOtherThan(old);
            LogFixtures.commitKilobytes(next, 200);
            next.log().checkpoint();
            Await.until("purged", () -> LogFixtures.startIndex(next) > 3);

            away.start();
            awaitSame(away, next);
            next.commit("later");
            awaitSame(away, next);

            assertThat(LogFixtures.startIndex(away))
                    .isGreaterThan(away.machine().durable().index().value());
        }
    }

    private static String adoptedIndex(LocalGroup.Node node) {
        try {
            return Files.readString(AdoptedIndex.in(node.directory()).file());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Otherwise the log could be purged faster than a checkpoint is fetched, and the member would
    /// fetch again and again.
    @Test
    void whatComesAfterACheckpointThatIsFetched_isKeptInTheLog() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            leader.machine().keepForFetches();
            leader.beforeFetchEnds(path -> purgeMore(leader));

            away.start();

            Await.until("installed", () -> away.machine().installs() > 0);
            awaitSame(away, leader);
            assertThat(away.machine().installs()).isEqualTo(1);
            assertThat(away.heard().failure()).isEmpty();
        }
    }

    private static void purgeMore(LocalGroup.Node leader) {
        try {
            LogFixtures.commitKilobytes(leader, 200);
            leader.log().checkpoint();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theLeaderDiesDuringTheFetch_andTheMemberFollowsTheNextOne() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            var killed = new AtomicBoolean();
            leader.beforeFetchEnds(path -> {
                killed.set(true);
                leader.stop();
            });

            away.start();
            Await.until("the fetch began", killed::get);
            var next = group.electOtherThan(leader);
            next.commit("later");

            awaitSame(away, next);
        }
    }

    /// If each new leader restarted the fetch, frequent leader changes would let no fetch finish.
    @Test
    void theLeaderChangesDuringTheFetch_andTheNextOneIsServedByIt() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            var next = group.followersOf(leader).stream().filter(n -> n != away).findFirst().get();
            next.log().checkpoint();
            Await.until("purged there too", () -> LogFixtures.startIndex(next) > 3);
            var fetches = new AtomicInteger();
            leader.beforeFetchEnds(path -> {
                fetches.incrementAndGet();
                handOver(leader, next, away);
            });
            next.beforeFetchEnds(path -> fetches.incrementAndGet());

            away.start();
            awaitSame(away, next);
            Await.until("it serves", () -> next.log().status().isReady());
            next.commit("later");
            awaitSame(away, next);

            assertThat(fetches).hasValue(1);
            assertThat(away.machine().installs()).isEqualTo(1);
            assertThat(away.heard().failure()).isEmpty();
        }
    }

    @Test
    void theLeaderFallsSilentDuringTheFetch_andTheMemberFetchesFromTheNext() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            var next = group.followersOf(leader).stream().filter(n -> n != away).findFirst().get();
            next.log().checkpoint();
            Await.until("purged there too", () -> LogFixtures.startIndex(next) > 3);
            var isCancelled = new CompletableFuture<Boolean>();
            leader.beforeFetchEnds(_ -> {
                handOver(leader, next, away);
                group.firewall().isolate(leader.id(), List.of(next.id(), away.id()));
                try {
                    // A source that answers gets a minute.
                    Thread.sleep(Duration.ofSeconds(40));
                    isCancelled.complete(false);
                } catch (InterruptedException _) {
                    isCancelled.complete(true);
                }
            });

            away.start();

            assertThat(isCancelled.get(2, TimeUnit.MINUTES)).isTrue();
            awaitSame(away, next);
        }
    }

    private static void handOver(
            LocalGroup.Node leader, LocalGroup.Node next, LocalGroup.Node witness) {
        try {
            leader.log().transferLeadership(next.id(), LogFixtures.PATIENCE);
            Await.until(
                    "the new leader is known",
                    () -> next.id().equals(witness.log().status().leader()));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theLeaderDiesJustAfterTheFetch_andTheMemberStartsAnewFromTheCheckpoint() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            // The member waits this long for Ratis to pick the checkpoint up.
            away.setElectionTimeout(Duration.ofMillis(600));
            var killed = new AtomicBoolean();
            afterAdopt.set(() -> {
                leader.stop();
                killed.set(true);
            });

            away.start();
            Await.until("the checkpoint was adopted", killed::get);
            var next = group.electOtherThan(leader);
            next.commit("later");

            awaitSame(away, next);
            assertThat(away.machine().installs()).isEqualTo(1);
            assertThat(away.heard().failure()).isEmpty();
        }
    }

    /// The files are those of an earlier release, which did not note what it adopted.
    @Test
    void aMemberThatDiedBetweenAdoptingAndInstalling_startsFromTheCheckpoint() throws Exception {
        try (var group = start()) {
            var leader = group.awaitLeader();
            var away = leaveBehind(group, leader);
            var fetched = root.resolve("fetched");
            leader.checkpoint(fetched);
            new CountingMachine(away.directory().resolve("state")).adopt(fetched);
            Files.delete(AdoptedIndex.in(away.directory()).file());

            away.start();
            awaitSame(away, leader);
            leader.commit("later");

            awaitSame(away, leader);
        }
    }

    /// RATIS-2500: the checkpoint ends right before the leader's first entry.
    @Test
    void aMemberThatNeedsExactlyTheLeadersFirstEntry_isNotAskedToInstallForEver() throws Exception {
        try (var group = start()) {
            var away = endRightBeforeTheLeadersLog(group);

            away.start();

            awaitSame(away, group.awaitLeader());
            assertThat(away.machine().installs()).isZero();
        }
    }

    private static LocalGroup.Node endRightBeforeTheLeadersLog(LocalGroup group) throws Exception {
        var leader = group.awaitLeader();
        leader.commit("early");
        var away = group.followersOf(leader).getLast();
        awaitSame(away, leader);
        away.log().checkpoint();
        var durable = away.machine().durable().index();
        away.stop();
        var next = group.followersOf(leader).getFirst();
        // Segments end at term changes.
        leader.log().transferLeadership(next.id(), LogFixtures.PATIENCE);
        group.awaitLeaderOtherThan(leader);
        LogFixtures.commitKilobytes(next, 20);
        next.log().checkpoint();
        Await.until(
                "the first entry is the one that is needed",
                () -> LogFixtures.startIndex(next) == durable.value() + 1);
        return away;
    }

    @Test
    void theLog_isPurgedByBytes_alsoWhileAMemberIsDead() throws Exception {
        try (var group =
                LocalGroup.started(
                        root,
                        3,
                        options -> {
                            options.checkpointBytes = 100 << 10;
                            return options.smallSegments();
                        })) {
            var leader = group.awaitLeader();
            group.followersOf(leader).getFirst().stop();

            LogFixtures.commitKilobytes(leader, 300);

            Await.until("purged", () -> LogFixtures.startIndex(leader) > 3);
            assertThat(leader.machine().flushes()).isBetween(1, 4);
        }
    }

    @Test
    void entriesAreApplied_whileTheStateIsWritten() throws Exception {
        try (var group =
                LocalGroup.started(root, 1, options -> options.machines(SlowMachine::new))) {
            var leader = group.awaitLeader();
            var machine = (SlowMachine) leader.machine();
            leader.commit("a");
            var checkpoint =
                    CompletableFuture.runAsync(() ->
                            assertThatCode(leader.log()::checkpoint).doesNotThrowAnyException());
            machine.begun.await();

            leader.commit("b");

            assertThat(checkpoint).isNotDone();
            machine.goOn.countDown();
            checkpoint.get(60, TimeUnit.SECONDS);
            assertThat(machine.durable().index()).isGreaterThan(LogIndex.NONE);
        }
    }

    @Test
    void aFlushThatReachesLessFarThanTheLastOne_doesNotStopTheMember() throws Exception {
        try (var group =
                LocalGroup.started(root, 1, options -> options.machines(ForgetfulMachine::new))) {
            var leader = group.awaitLeader();
            leader.commit("a");
            leader.log().checkpoint();
            leader.commit("b");

            leader.log().checkpoint();

            leader.commit("c");
            assertThat(leader.heard().failure()).isEmpty();
        }
    }

    private static final class SlowMachine extends CountingMachine {

        private final CountDownLatch begun = new CountDownLatch(1);
        private final CountDownLatch goOn = new CountDownLatch(1);

        SlowMachine(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public void flush() {
            begun.countDown();
            try {
                goOn.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            super.flush();
        }
    }

    /// After its second flush, this machine reports only index 0 as durable.
    private static final class ForgetfulMachine extends CountingMachine {

        ForgetfulMachine(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public synchronized LogPosition durable() {
            var durable = super.durable();
            return flushes() == 2 ? new LogPosition(durable.term(), new LogIndex(0)) : durable;
        }
    }
}
