package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.Role;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.Standing.Grade;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes of the voters and of the leader.
class MembershipTest {

    private static final Duration PATIENCE = LogFixtures.PATIENCE;

    @TempDir Path root;

    private static List<MemberId> voters(LocalGroup.Node node) {
        return node.log().membership().voters().stream().map(Member::id).toList();
    }

    @Test
    void aNamedMember_leadsAfterATransfer() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var old = group.awaitLeader();
            old.commit("x");
            var target = group.followersOf(old).getLast();

            old.log().transferLeadership(target.id(), PATIENCE);

            Await.until("the target leads", () -> target.log().status().isReady());
            target.commit("y");
            Await.until("told", () -> old.heard().hasLostLeadership());
            Await.until("told", () -> target.heard().readyTerm() > 0);
            assertThat(target.log().matchIndex(target.id()).value()).isPositive();
            target.log().transferLeadership(null, PATIENCE);
            assertThat(group.awaitLeaderOtherThan(target)).isNotEqualTo(target);
        }
    }

    @Test
    void aTransferThatHasFailed_hasNoEffect_whenItsFrozenTargetWakes() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var old = group.commit("x");
            var frozen = group.followersOf(old).getFirst();
            Await.until("the target has the log", () -> frozen.machine().has("x"));

            LocalGroup.Node leader;
            long term;
            // The member handles no request of Raft while the test holds this lock.
            synchronized (Objects.requireNonNull(frozen.log().current()).division()) {
                assertThatThrownBy(() ->
                                old.log().transferLeadership(frozen.id(), Duration.ofSeconds(2)))
                        .isInstanceOf(LogOperationException.class);
                leader = group.awaitLeaderOtherThan(frozen);
                term = leader.log().status().term();
            }
            Thread.sleep(500);

            assertThat(group.commit("y")).isEqualTo(leader);
            Await.until("the target follows", () -> frozen.machine().has("y"));
            assertThat(frozen.log().status().term()).isEqualTo(term);
        }
    }

    @Test
    void aDeadMember_isNotOfferedLeadership_andWritesGoOn() throws Exception {
        var timeout = Duration.ofSeconds(1);
        try (var group = LocalGroup.started(root, 3, options -> options.electionTimeout(timeout))) {
            var leader = group.awaitLeader();
            var dead = group.followersOf(leader).getFirst();
            dead.stop();
            Await.until(
                    "missed",
                    () -> {
                        try {
                            group.awaitLeader()
                                    .log()
                                    .transferLeadership(dead.id(), Duration.ofMinutes(1));
                            return false;
                        } catch (LogOperationException e) {
                            return String.valueOf(e.getMessage()).contains("does not answer");
                        }
                    });

            group.commit("x");
        }
    }

    @Test
    void aMemberJoinsFromAnEmptyDirectory_andVotes() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var joiner = group.joiner();
            joiner.start();
            assertThat(joiner.log().status().role()).isEqualTo(Role.JOINING);

            leader.log().changeMembers(joiner.member(), null, PATIENCE);

            Await.until("caught up", () -> joiner.machine().has("x"));
            assertThat(voters(leader)).containsExactlyInAnyOrder(leader.id(), joiner.id());
            leader.log().transferLeadership(joiner.id(), PATIENCE);
            Await.until("the joiner leads", () -> joiner.log().status().isReady());
            joiner.stop();
            joiner.start();
            Await.until("still a voter", () -> voters(joiner).size() == 2);
            assertThatThrownBy(() ->
                            group.elect().log().changeMembers(joiner.member(), null, PATIENCE))
                    .isInstanceOfSatisfying(
                            LogOperationException.class,
                            e -> assertThat(e.kind()).isEqualTo(Kind.ALREADY_A_MEMBER));
        }
    }

    @Test
    void aReplica_holdsEverything_countsForNoMajority_andLeadsOnceItVotes() throws Exception {
        // The leader is to step down by itself, after this time without a majority.
        var timeout = Duration.ofSeconds(5);
        try (var group = LocalGroup.started(root, 2, options -> options.electionTimeout(timeout))) {
            var leader = group.awaitLeader();
            var voter = group.followersOf(leader).getFirst();
            leader.commit("x");
            var replica = group.joiner();
            replica.start();

            leader.log().changeReplicas(replica.member(), null, PATIENCE);

            Await.until("follows", () -> replica.log().status().role() == Role.FOLLOWER);
            Await.until("caught up", () -> replica.machine().has("x"));
            assertThat(voters(leader)).hasSize(2);
            assertThat(leader.log().membership().replicas()).containsExactly(replica.member());
            Await.until("a read index", () -> replica.readIndex() instanceof ReadIndex.Reach);
            assertThatThrownBy(() -> leader.log().transferLeadership(replica.id(), PATIENCE))
                    .hasMessageContaining("is no voter");
            replica.stop();
            leader.commit("without it");
            replica.start();
            Await.until("caught up", () -> replica.machine().has("without it"));
            voter.stop();
            var waiting = leader.propose("without a majority");
            Await.until("no leader", () -> !leader.log().status().isLeader());
            assertThat(replica.machine().has("without a majority")).isFalse();
            assertThat(replica.log().status().role()).isEqualTo(Role.FOLLOWER);
            voter.start();

            Await.until("promoted", () -> isPromoted(group.elect(), replica));

            voter.stop();
            group.awaitLeader().log().transferLeadership(replica.id(), PATIENCE);
            Await.until("it leads", () -> replica.log().status().isReady());
            replica.commit("y");
            assertThat(waiting).isDone();
        }
    }

    private static boolean isPromoted(LocalGroup.Node leader, LocalGroup.Node replica)
            throws InterruptedException {
        try {
            leader.log().changeReplicas(null, replica.id(), PATIENCE);
            return true;
        } catch (LogOperationException e) {
            return e.kind() == Kind.ALREADY_A_MEMBER;
        }
    }

    @Test
    void aReplicaThatIsRemoved_isTold() throws Exception {
        try (var group = LocalGroup.started(root, 1, LocalGroup.Options::shortTimeout)) {
            var leader = group.awaitLeader();
            var replica = group.joiner();
            replica.start();
            leader.log().changeReplicas(replica.member(), null, PATIENCE);
            Await.until("follows", () -> replica.log().status().role() == Role.FOLLOWER);

            leader.log().changeMembers(null, replica.id(), PATIENCE);

            assertThat(leader.log().membership().members()).containsExactly(leader.member());
            Await.until("told", () -> replica.heard().isRemoved());
            assertThat(replica.heard().failure()).isEmpty();
        }
    }

    @Test
    void aSilentMember_isGivenUp_alsoWhileMuchIsWritten() throws Exception {
        try (var group =
                        LocalGroup.started(
                                root,
                                1,
                                options -> {
                                    options.properties.put("raft.server.staging.timeout", "1s");
                                    return options;
                                });
                var writer = Executors.newSingleThreadExecutor()) {
            var leader = group.awaitLeader();
            var silent = group.joiner();
            var isOver = new AtomicBoolean();
            var writing =
                    writer.submit(() -> {
                        for (int i = 0; !isOver.get(); i++) {
                            leader.commit("x" + i);
                        }
                        return null;
                    });

            try {
                for (int i = 0; i < 2; i++) {
                    assertThatThrownBy(() ->
                                    leader.log().changeMembers(silent.member(), null, PATIENCE))
                            .hasMessageContaining("NOPROGRESS");
                }
            } finally {
                isOver.set(true);
            }
            writing.get();
        }
    }

    /// A state machine that fails to install any checkpoint.
    private static final class Unlucky extends CountingMachine {

        Unlucky(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public LogPosition verify(Path fetched) throws IOException {
            throw new IOException("no room");
        }
    }

    @Test
    void aMemberThatAnswers_butNeverGetsTheState_isGivenUp() throws Exception {
        try (var group =
                LocalGroup.started(
                        root,
                        1,
                        options -> {
                            options.properties.put("raft.server.staging.timeout", "1s");
                            return options.shortTimeout().machines(Unlucky::new);
                        })) {
            var leader = group.awaitLeader();
            leader.commit("x");
            leader.log().checkpoint();
            var joiner = group.joiner();
            joiner.start();

            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(
                                () -> leader.log().changeMembers(joiner.member(), null, PATIENCE))
                        .hasMessageContaining("NOPROGRESS");
            }

            assertThat(voters(leader)).containsExactly(leader.id());
        }
    }

    @Test
    void aDeadMember_isReplaced() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var dead = group.followersOf(leader).getFirst();
            dead.stop();
            var fresh = group.joiner();
            fresh.start();
            // A joining member may restart any number of times before it is added.
            fresh.stop();
            fresh.start();
            assertThat(fresh.log().status().role()).isEqualTo(Role.JOINING);

            leader.log().changeMembers(fresh.member(), dead.id(), PATIENCE);

            Await.until("caught up", () -> fresh.machine().has("x"));
            assertThat(voters(leader)).contains(fresh.id()).doesNotContain(dead.id()).hasSize(3);
            Await.until(
                    "told",
                    () -> !leader.heard().memberships().getLast().find(dead.id()).isPresent());
            assertMajoritiesMeet(leader.heard().memberships());
            assertThatThrownBy(
                            () -> leader.log().changeMembers(fresh.member(), dead.id(), PATIENCE))
                    .isInstanceOfSatisfying(
                            LogOperationException.class,
                            e -> assertThat(e.kind()).isEqualTo(Kind.ALREADY_A_MEMBER));
        }
    }

    /// A leader that is elected in the middle of a change decides with the new voters alone: any
    /// majority of theirs must know what any majority of the old ones has decided.
    private static void assertMajoritiesMeet(List<Membership> memberships) {
        assertThat(memberships).hasSizeGreaterThan(2);
        for (int i = 1; i < memberships.size(); i++) {
            var before = ids(memberships.get(i - 1));
            var after = ids(memberships.get(i));
            var all = new HashSet<>(before);
            all.addAll(after);
            assertThat(before.size() / 2 + 1 + after.size() / 2 + 1)
                    .as("%s, then %s", before, after)
                    .isGreaterThan(all.size());
        }
    }

    private static Set<MemberId> ids(Membership membership) {
        return membership.voters().stream().map(Member::id).collect(Collectors.toSet());
    }

    @Test
    void besideASilentVoter_nobodyIsAddedToThree_butInItsPlace() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var silent = group.followersOf(leader).getFirst();
            silent.stop();
            var fresh = group.joiner();
            fresh.start();
            var server = Objects.requireNonNull(leader.log().current());
            var changes = new GroupChanges(new AllBut(silent.id()), Duration.ofMillis(100));

            assertThatThrownBy(() -> changes.change(server, fresh.member(), null, PATIENCE))
                    .hasMessageContaining("2 of 3 members answer, and a majority of 4 is needed");
            changes.change(server, fresh.member(), silent.id(), PATIENCE);

            assertThat(voters(leader)).contains(fresh.id()).doesNotContain(silent.id()).hasSize(3);
            assertThat(leader.heard().memberships()).allMatch(m -> m.voters().size() <= 3);
            assertMajoritiesMeet(leader.heard().memberships());
        }
    }

    @Test
    void theVoterThatRanksHighest_isTheSuccessor_andCampaignsFirst() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.commit("x");
            var preferred = group.followersOf(leader).getFirst();
            var good = group.followersOf(leader).getLast();
            var standings =
                    List.of(new Standing(preferred.id(), Grade.DEGRADED, "it is slow", 9, true, 0));
            group.nodes().forEach(node -> node.log().setStandings(standings));
            var steps = new ArrayList<String>();
            leader.log()
                    .beforeTransfer(() -> {
                        steps.add("held back");
                        return () -> steps.add("let go");
                    });
            assertThat(Objects.requireNonNull(good.log().current()).turn()).isZero();
            assertThat(Objects.requireNonNull(preferred.log().current()).turn()).isOne();

            leader.log().transferLeadership(null, PATIENCE);

            assertThat(group.awaitLeaderOtherThan(leader)).isEqualTo(good);
            assertThat(steps).containsExactly("held back", "let go");

            // A member that does not answer is passed over, whatever its standing.
            leader.stop();
            good.log().transferLeadership(null, PATIENCE);
            assertThat(group.awaitLeaderOtherThan(good)).isEqualTo(preferred);
        }
    }

    /// A leader's view of its followers, in which all but one answer.
    private record AllBut(MemberId silent) implements GroupChanges.Followers {

        @Override
        public LogIndex matchIndex(MemberId member) {
            return LogIndex.NONE;
        }

        @Override
        public long silentMillis(MemberId member) {
            return member.equals(silent) ? Long.MAX_VALUE : 0;
        }
    }

    @Test
    void aReplacementThatWasHalfMade_isCompleted() throws Exception {
        // Longer than the test waits, because a join in an idle group must not need an election
        // timeout.
        var timeout = Duration.ofSeconds(50);
        try (var group = LocalGroup.started(root, 3, options -> options.electionTimeout(timeout))) {
            var leader = group.awaitLeader();
            var dead = group.followersOf(leader).getFirst();
            var fresh = group.joiner();
            fresh.start();
            leader.log().changeMembers(fresh.member(), null, PATIENCE);
            dead.stop();

            leader.log().changeMembers(fresh.member(), dead.id(), PATIENCE);

            assertThat(voters(leader)).contains(fresh.id()).doesNotContain(dead.id()).hasSize(3);
        }
    }

    @Test
    void aRemovedMember_isTold_andStaysOut_andTheOthersGoOn() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var gone = group.followersOf(leader).getFirst();
            leader.commit("x");
            Await.until("x there", () -> gone.machine().has("x"));

            var number = gone.id().toString().substring(gone.id().name().length() + 1);
            assertThat(leader.log().gauges().keySet()).anyMatch(name -> name.contains(number));

            leader.log().changeMembers(null, gone.id(), PATIENCE);

            assertThat(leader.log().gauges().keySet()).noneMatch(name -> name.contains(number));
            assertThat(voters(leader)).doesNotContain(gone.id()).hasSize(2);
            // A voter that is not sent its removal learns of it in its next election.
            Await.until(
                    "told",
                    () -> {
                        gone.campaign();
                        return gone.heard().isRemoved();
                    });
            assertThat(gone.heard().failure()).isEmpty();
            leader.commit("y");
            gone.stop();
            assertThatThrownBy(gone::start).hasMessageContaining("was removed from its group");
        }
    }

    @Test
    void aFormerLeader_stillReportsTheMembersCommitIndexes() throws Exception {
        try (var group = LocalGroup.started(root, 2)) {
            var first = group.awaitLeader();
            var second = group.followersOf(first).getFirst();
            first.commit("x");

            first.log().transferLeadership(second.id(), PATIENCE);

            Await.until("follows", () -> first.log().status().role() == Role.FOLLOWER);
            assertThat(first.log().gauges())
                    .containsKey("ratis.server." + first.id() + "_peerCommitIndex");
        }
    }

    @Test
    void aMemberThatHasMoved_isFoundAtItsNewAddress() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var mover = group.followersOf(leader).getFirst();
            mover.stop();
            mover.move();

            leader.log().changeMembers(mover.member(), mover.id(), PATIENCE);
            mover.start();

            // Members that learn the new address replace their appenders, which may lose a
            // proposal.
            group.commit("y");
            Await.until("it hears of it", () -> mover.machine().has("y"));
            for (var node : group.nodes()) {
                Await.until("it knows the address", () -> knows(node, mover.member()));
            }
            for (var node : group.nodes()) {
                assertThat(node.heard().failure()).isEmpty();
            }
            group.awaitLeader().log().transferLeadership(mover.id(), PATIENCE);
            Await.until("the mover leads", () -> mover.log().status().isReady());
            mover.commit("z");
        }
    }

    /// A change of addresses makes two changes of the configuration; a leader that dies in between
    /// leaves the first.
    @Test
    void aChangeOfAddressesThatBrokeOff_keepsNobodyFromLeading() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var target = group.followersOf(leader).getFirst();
            var server = Objects.requireNonNull(leader.log().current());
            var voters = server.voters();
            MemberLists.set(
                    server, voters, MemberLists.preferring(server.peerId, voters), PATIENCE);

            leader.log().transferLeadership(target.id(), PATIENCE);

            Await.until("the target leads", () -> target.log().status().isReady());
            assertThat(voters(target)).hasSize(3);
        }
    }

    private static boolean knows(LocalGroup.Node node, Member member) {
        var voters = node.log().membership().voters();
        return voters.size() == 3 && voters.contains(member);
    }

    @Test
    void aLeaderThatIsToGo_handsOverFirst() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");

            assertThatThrownBy(() -> leader.log().changeMembers(null, leader.id(), PATIENCE))
                    .isInstanceOfSatisfying(
                            LogOperationException.class,
                            e -> assertThat(e.kind()).isEqualTo(Kind.NOT_LEADER));

            var next = group.awaitLeaderOtherThan(leader);
            next.log().changeMembers(null, leader.id(), PATIENCE);
            assertThat(voters(next)).hasSize(2);
        }
    }

    /// Heartbeats come every 3 s.
    @Test
    void anIdleFollower_learnsOfACommitAtOnce() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var follower = group.followersOf(leader).getFirst();
            var millis = new ArrayList<Long>();
            for (int i = 0; i < 5; i++) {
                var command = "c" + i;
                leader.commit(command);
                long from = System.nanoTime();
                Await.until("applied", () -> follower.machine().has(command));
                millis.add(Duration.ofNanos(System.nanoTime() - from).toMillis());
            }
            assertThat(millis.stream().sorted().toList().get(2)).isLessThan(1_000);
        }
    }

    /// This happens after a lost disk, or with a configuration that was copied from the leader's.
    @Test
    void aNewMember_atTheAddressOfAnother_isRefused_unlessItTakesItsPlace() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var there = leader.member();
            var fresh =
                    new Member(
                            group.joiner().id(),
                            there.sqlAddress(),
                            there.grpcAddress(),
                            there.raftAddress(),
                            there.httpAddress());

            assertThatThrownBy(() -> leader.log().changeMembers(fresh, null, PATIENCE))
                    .isInstanceOfSatisfying(
                            LogOperationException.class,
                            e -> assertThat(e.kind()).isEqualTo(Kind.ADDRESS_IN_USE))
                    .hasMessageContaining("that of the member " + there.id());

            leader.commit("x");
            assertThat(voters(leader)).hasSize(3);
        }
    }
}
