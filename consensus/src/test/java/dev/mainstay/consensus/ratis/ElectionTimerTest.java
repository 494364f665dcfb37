package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Role;
import dev.mainstay.consensus.ratis.ElectionTimer.Follower;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When a follower campaigns: after its leader's silence, each in its turn.
class ElectionTimerTest {

    private static final long ON_TIME = 0;

    private final ScheduledExecutorService unused = Executors.newSingleThreadScheduledExecutor();

    @TempDir Path root;

    @AfterEach
    void stop() {
        unused.shutdownNow();
    }

    /// A follower for which the test sets how long the leader has been silent.
    private static final class Scripted implements Follower {

        private final double turn;
        private volatile long silentMillis;
        private volatile boolean isFailing;
        private volatile int campaigns;

        Scripted(double turn) {
            this.turn = turn;
        }

        @Override
        public long silentMillis() {
            if (isFailing) {
                isFailing = false;
                throw new IllegalStateException("once");
            }
            return silentMillis;
        }

        @Override
        public double turn() {
            return turn;
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // Only the timer's thread does.
        public void campaign(long atLeast) {
            campaigns++;
        }
    }

    private ElectionTimer timerOf(Scripted follower) {
        return new ElectionTimer(() -> follower, unused, Runnable::run, Duration.ofSeconds(1));
    }

    @Test
    void aLeaderThatIsHeard_isLookedForWhenItsTimeIsOver() {
        var follower = new Scripted(0);
        follower.silentMillis = 100;

        assertThat(timerOf(follower).check(ON_TIME)).isEqualTo(800);
        assertThat(follower.campaigns).isZero();
    }

    @Test
    void aGroupWhoseVotesTakeLongerThanTheFirstTimeout_electsAllTheSame() throws Exception {
        UnaryOperator<LocalGroup.Options> hasty =
                options -> {
                    options.properties.put(LocalGroup.FIRST_ELECTION + "min", "50ms");
                    options.properties.put(LocalGroup.FIRST_ELECTION + "max", "100ms");
                    return options.electionTimeout(Duration.ofSeconds(2));
                };
        try (var group = new LocalGroup(root, 3, hasty)) {
            group.firewall().delayVotes(Duration.ofMillis(200));

            group.startAll();

            assertThat(group.awaitLeader().log().status().isReady()).isTrue();
        }
    }

    @Test
    void ofTwoFollowers_oneGoesFirst() {
        var first = new Scripted(0);
        var second = new Scripted(1);
        first.silentMillis = 950;
        second.silentMillis = 950;

        var _ = timerOf(first).check(ON_TIME);

        assertThat(first.campaigns).isOne();
        assertThat(timerOf(second).check(ON_TIME)).isEqualTo(50);
        assertThat(second.campaigns).isZero();
    }

    @Test
    void aProcessThatStoodStill_readsFirstWhatTheLeaderSent() {
        var follower = new Scripted(0);
        follower.silentMillis = 5_000;
        var timer = timerOf(follower);

        assertThat(timer.check(4_000)).isEqualTo(50);
        assertThat(follower.campaigns).isZero();

        var _ = timer.check(ON_TIME);
        assertThat(follower.campaigns).isOne();
    }

    @Test
    void whoFollowsNobody_isLeftAlone() {
        var follower = new Scripted(0);
        follower.silentMillis = Follower.NO_SILENCE;

        var _ = timerOf(follower).check(ON_TIME);

        assertThat(follower.campaigns).isZero();
    }

    @Test
    void theTimer_goesOnLooking_whateverHappens() throws Exception {
        var follower = new Scripted(0);
        follower.isFailing = true;
        follower.silentMillis = 5_000;
        // The timeout is long enough that the timer never takes its own delay for a pause.
        new ElectionTimer(() -> follower, unused, Runnable::run, Duration.ofSeconds(2)).start();

        Await.until("a campaign", () -> follower.campaigns > 0);

        assertThat(follower.isFailing).isFalse();
    }

    @Test
    void aCampaignAgainstALeaderThatIsWell_changesNothing() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("before");
            long term = leader.log().status().term();
            var follower = group.followersOf(leader).getFirst();

            Objects.requireNonNull(follower.log().current()).campaign(0);

            Await.until(
                    "following again",
                    () ->
                            follower.log().status().role() == Role.FOLLOWER
                                    && leader.id().equals(follower.log().status().leader()));
            leader.commit("after");
            assertThat(leader.log().status().term()).isEqualTo(term);
        }
    }

    @Test
    void eachFollower_hasATurnOfItsOwn() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();

            assertThat(group.followersOf(leader))
                    .extracting(node -> Objects.requireNonNull(node.log().current()).turn())
                    .containsExactly(0.0, 1.0);
        }
    }

    @Test
    void whoHasSomethingLeftToApply_letsOthersLead() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var behind = group.followersOf(leader).getFirst();
            var other = group.followersOf(leader).getLast();

            // The member cannot apply entries while the test holds this lock.
            synchronized (behind.machine()) {
                leader.commit("what is left to apply");
                Await.until("it is committed there", () -> !isUpToDate(behind));
                Await.until("and with the other", () -> committed(other) == committed(behind));
                group.isolate(leader);
                // After this much silence each follower would vote for the other.
                Await.until("silence", () -> server(other).silentMillis() > 6_100);
                Await.until("there too", () -> server(behind).silentMillis() > 6_100);

                server(behind).campaign(0);
                Await.until("a candidate", () -> behind.log().status().role() == Role.CANDIDATE);
                server(other).campaign(0);

                Await.until("a leader", () -> other.log().status().role() == Role.LEADER);
            }
        }
    }

    @Test
    void theSilenceOfALeaderThatIsCutOff_grows() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var follower = group.followersOf(leader).getFirst();

            var server = Objects.requireNonNull(follower.log().current());

            group.isolate(leader);

            Await.until("silence", () -> server.silentMillis() > 4_000);
        }
    }

    private static boolean isUpToDate(LocalGroup.Node node) {
        return ApplyLag.isNone(division(node));
    }

    private static long committed(LocalGroup.Node node) {
        return division(node).getRaftLog().getLastCommittedIndex();
    }

    private static RaftServer.Division division(LocalGroup.Node node) {
        return server(node).division();
    }

    private static RatisServer server(LocalGroup.Node node) {
        return Objects.requireNonNull(node.log().current());
    }
}
