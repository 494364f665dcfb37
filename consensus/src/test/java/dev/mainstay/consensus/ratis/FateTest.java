package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.support.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.util.ResourceSemaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The outcome that a proposer is told is always true.
class FateTest {

    @TempDir Path root;

    @Test
    void aProposalElsewhere_isRefused_withTheLeadersName() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var follower = group.followersOf(leader).getFirst();
            Await.until("the leader known", () -> follower.log().status().leader() != null);

            var lost = follower.propose("y").get(60, TimeUnit.SECONDS);

            assertThat(lost).isEqualTo(new Refused(ProposalFailure.Reason.NOT_LEADER, leader.id()));
        }
    }

    /// Ratis reports "not leader" for an entry that is committed later. Trusting that would report
    /// a committed transaction as refused.
    @Test
    void aProposalThatALosingLeaderHadInItsLog_isUnknown_andMayBeCommitted() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var old = group.awaitLeader();
            old.commit("before");
            var before = old.log().lastIndex();
            for (var follower : group.followersOf(old)) {
                group.firewall().cut(follower.id(), old.id());
            }

            var lost = old.propose("ambiguous");
            for (var follower : group.followersOf(old)) {
                Await.until(
                        "in the log of " + follower.id(),
                        () -> follower.log().status().flushed().compareTo(before) > 0);
            }
            old.stepDown();

            assertThat(lost.get(60, TimeUnit.SECONDS)).isInstanceOf(Unknown.class);
            group.firewall().heal();
            group.elect();
            for (var node : group.nodes()) {
                Await.until("committed on " + node.id(), () -> node.machine().has("ambiguous"));
            }
        }
    }

    /// Ratis then throws instead of answering. An entry that stayed in flight would use up a slot
    /// of the window for ever.
    @Test
    void anEntryAppliedWhileItsLeaderStepsDown_isInFlightNoMore() throws Exception {
        var begun = new CompletableFuture<Void>();
        var letGo = new CompletableFuture<Void>();
        UnaryOperator<LocalGroup.Options> held =
                options ->
                        options.machines(directory ->
                                new CountingMachine(directory) {
                                    @Override
                                    public synchronized void apply(Entry entry) {
                                        begun.complete(null);
                                        letGo.join();
                                        super.apply(entry);
                                    }
                                });
        try (var group = LocalGroup.started(root, 1, held)) {
            var leader = group.awaitLeader();
            var lost = leader.propose("x");
            Await.until("it is being applied", begun::isDone);
            assertThat(inFlight(leader)).isEqualTo(1);

            closeRequests(leader);
            letGo.complete(null);

            Await.until("applied", () -> leader.machine().has("x"));
            Await.until("in flight no more", () -> inFlight(leader) == 0);
            assertThat(lost).isNotDone();
        }
    }

    private static double inFlight(LocalGroup.Node node) {
        return node.log().gauges().getOrDefault("proposals.entries.inflight", -1.0);
    }

    /// Closes the pending requests, as a leader does first when it steps down. Ratis has no API for
    /// that.
    private static void closeRequests(LocalGroup.Node leader) throws ReflectiveOperationException {
        var role = invoke(Objects.requireNonNull(leader.log().current()).division(), "getRole");
        var requests =
                field(
                        field(invoke(role, "getLeaderStateNonNull"), "pendingRequests"),
                        "pendingRequests");
        ((ResourceSemaphore.Group) field(requests, "resource")).close();
    }

    private static Object invoke(Object target, String name) throws ReflectiveOperationException {
        var method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }

    private static Object field(Object target, String name) throws ReflectiveOperationException {
        var field = target.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(target);
    }

    @Test
    void aCommandAboveTheByteLimit_doesNotCostTheLeadership() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();
            long term = leader.log().status().term();

            var tooLarge = new CompletableFuture<ProposalFailure>();
            leader.log()
                    .propose(
                            new byte[GroupCommit.COMMAND_BYTES_MAX + 1],
                            Footprint.GROWS,
                            tooLarge::complete);
            assertThat(tooLarge).isCompletedWithValue(new Refused(Reason.TOO_LARGE, null));
            var largest = new CompletableFuture<ProposalFailure>();
            leader.log()
                    .propose(
                            new byte[GroupCommit.COMMAND_BYTES_MAX],
                            Footprint.GROWS,
                            largest::complete);

            Await.until("applied", () -> leader.machine().count() == 1 || largest.isDone());
            assertThat(largest).isNotDone();
            assertThat(leader.log().status().term()).isEqualTo(term);
        }
    }

    @Test
    void aCommandForAnotherTerm_isRefused() throws Exception {
        try (var group = LocalGroup.started(root, 1)) {
            var leader = group.awaitLeader();
            long term = leader.log().status().term();
            var lost = new CompletableFuture<ProposalFailure>();

            leader.log().proposeIn(term + 1, new byte[1], Footprint.DELETES, lost::complete);

            assertThat(lost.get(60, TimeUnit.SECONDS)).isInstanceOf(Refused.class);
            leader.log()
                    .proposeIn(
                            term,
                            "t".getBytes(StandardCharsets.UTF_8),
                            Footprint.DELETES,
                            l -> lost.obtrudeValue(l));
            Await.until("applied", () -> leader.machine().has("t"));
        }
    }

    @Test
    void concurrentProposers_shareEntries_andLoseNothing() throws Exception {
        try (var group = LocalGroup.started(root, 3);
                var threads = Executors.newFixedThreadPool(64)) {
            var leader = group.awaitLeader();
            Set<ProposalFailure> lost = ConcurrentHashMap.newKeySet();
            for (int proposer = 0; proposer < 64; proposer++) {
                int number = proposer;
                threads.execute(() -> {
                    for (int i = 0; i < 20; i++) {
                        leader.log()
                                .propose(
                                        (number + ":" + i).getBytes(StandardCharsets.UTF_8),
                                        Footprint.GROWS,
                                        lost::add);
                    }
                });
            }

            Await.until("all on the leader", () -> leader.machine().count() == 1_280);
            for (var node : group.nodes()) {
                Await.until("all on " + node.id(), () -> node.machine().count() == 1_280);
                assertThat(node.machine().commands()).isEqualTo(leader.machine().commands());
            }
            assertThat(lost).isEmpty();
            assertThat(leader.machine().commands()).doesNotHaveDuplicates();
            assertThat(leader.log().gauges().get("proposals.entries")).isLessThan(640);
            assertThat(leader.log().gauges())
                    .containsKey("ratis.log_worker.appendEntryLatency.count");
        }
    }

    /// An entry that is in the log must not be reported as refused, because it may still be
    /// committed.
    @Test
    void closing_doesNotKnowAboutWhatIsInTheLog() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("before");
            group.isolate(leader);
            var last = leader.log().lastIndex();
            var flying = leader.propose("x");
            Await.until("in the log", () -> leader.log().lastIndex().compareTo(last) > 0);

            leader.stop();

            assertThat(flying.get(60, TimeUnit.SECONDS)).isInstanceOf(Unknown.class);
        }
    }
}
