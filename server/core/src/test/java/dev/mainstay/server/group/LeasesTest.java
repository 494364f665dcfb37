package dev.mainstay.server.group;

import static dev.mainstay.server.group.Client.await;
import static dev.mainstay.server.group.ThreeMembers.clientOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.gateway.Leases.Answer;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Leases in a group of three never expire early, whichever member leads.
class LeasesTest {

    private static final AtomicLong LEASES = new AtomicLong(0x1ea5e);

    private static ThreeMembers members;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        members = ThreeMembers.started(root);
    }

    @AfterEach
    void sameBytes() throws Exception {
        members.settle();
    }

    @AfterAll
    static void stop() throws Exception {
        members.close();
    }

    private final String key = Client.newKey();
    private final long lease = LEASES.incrementAndGet();

    private void putWithLease(LiveMember member) throws Exception {
        var gateway = member.gateway();
        var put = Client.put(gateway.newId(), gateway.since(), key, "value", lease);
        Client.revision(clientOf(member).apply(put));
    }

    private boolean isThere(LiveMember member) {
        try (var view = member.store().openReadView()) {
            return view.lease(lease).isPresent();
        }
    }

    @Test
    void aLeaseThatNobodyKeeps_endsWithItsKeys_onEveryMember_andNotEarly() throws Exception {
        var leader = members.awaitLeader();
        var follower = members.followersOf(leader).getFirst();
        long asked = System.nanoTime();
        clientOf(follower).grant(lease, 2);
        putWithLease(follower);

        Await.until("it ends", () -> !isThere(leader));

        assertThat(secondsSince(asked)).isGreaterThan(2);
        for (var member : members.running()) {
            assertThat(clientOf(member).get(key)).isNull();
            assertThat(clientOf(member).keepAlive(lease)).isEqualTo(new Answer.NotFound());
        }
    }

    @Test
    void aKeepAlive_onEveryMember_isTheLeadersToAnswer() throws Exception {
        var leader = members.awaitLeader();
        clientOf(leader).grant(lease, 60);

        for (var member : members.running()) {
            assertThat(clientOf(member).keepAlive(lease)).isEqualTo(new Answer.Alive(60, 60));
        }
    }

    @Test
    void aNewLeader_givesEveryLeaseItsFullTime() throws Exception {
        var old = members.awaitLeader();
        clientOf(old).grant(lease, 4);
        long granted = System.nanoTime();
        Await.until("a quarter is over", () -> secondsSince(granted) > 1);

        // The new leader may be elected before `stop` returns, so the time is taken first.
        long stopping = System.nanoTime();
        members.stop(old);
        var next = members.awaitLeaderOtherThan(old);
        Await.until("it ends", () -> !isThere(next));

        assertThat(secondsSince(stopping)).isGreaterThan(3.9);
    }

    @Test
    void aLeaderThatIsCutOff_keepsNoLeaseAlive_andEndsNone() throws Exception {
        var old = members.awaitLeader();
        clientOf(old).grant(lease, 3);
        members.isolate(old);

        var answer = await(clientOf(old).sendKeepAlive(lease, Duration.ofMillis(500)));
        assertThat(answer).isInstanceOf(Answer.NoLeader.class);

        var next = members.electOtherThan(old);
        assertThat(clientOf(next).keepAlive(lease)).isEqualTo(new Answer.Alive(3, 3));
        Await.until("the next leader ends it", () -> !isThere(next));
        assertThat(isThere(old)).isTrue();
    }

    @Test
    void theEndThatALeaderOfAnotherTermProposed_isVoid() throws Exception {
        var leader = members.awaitLeader();
        var client = clientOf(leader);
        client.grant(lease, 60);
        putWithLease(leader);
        long term = leader.log().status().term();

        var result =
                client.apply(
                        new Command.ExpireLease(
                                leader.gateway().newId(),
                                leader.gateway().since(),
                                term - 1,
                                lease));

        assertThat(result.verdict())
                .isInstanceOfSatisfying(
                        Verdict.Failed.class,
                        f -> assertThat(f.failure()).isEqualTo(Verdict.Failure.WRONG_TERM));
        assertThat(client.get(key)).isEqualTo("value");
        assertThat(client.keepAlive(lease)).isInstanceOf(Answer.Alive.class);
    }

    @Test
    void aLeaseThatIsKeptAlive_outlivesItsTime_alsoThroughATransfer() throws Exception {
        var first = members.awaitLeader();
        var heir = members.followersOf(first).getFirst();
        var asked = members.followersOf(first).getLast();
        clientOf(asked).grant(lease, 5);
        long granted = System.nanoTime();
        var transfer =
                new FutureTask<>(() -> {
                    members.handOver(heir);
                    return true;
                });
        Thread.ofVirtual().start(transfer);

        while (secondsSince(granted) < 6 || !transfer.isDone()) {
            assertThat(clientOf(asked).keepAlive(lease)).isInstanceOf(Answer.Alive.class);
            Thread.sleep(10);
        }
        transfer.get();
        assertThat(isThere(asked)).isTrue();
    }

    @Test
    void aKeepAlive_thatTheLeaderTakesWithIt_isAskedOfTheNextOne() throws Exception {
        var old = members.awaitLeader();
        var asked = members.followersOf(old).getFirst();
        clientOf(asked).grant(lease, 60);
        members.isolate(old);

        var answer = clientOf(asked).sendKeepAlive(lease, Client.PATIENCE);
        members.electOtherThan(old);

        assertThat(await(answer)).isEqualTo(new Answer.Alive(60, 60));
    }

    @Test
    void aLeaderThatIsSlowToApply_countsTheKeepAlivesThatCameInTime() throws Exception {
        var leader = members.awaitLeader();
        var client = clientOf(leader);
        client.grant(lease, 6);
        long granted = System.nanoTime();
        Await.until("a third is over", () -> secondsSince(granted) > 2);
        var gate = new CountDownLatch(1);
        leader.faults().holdWrites(gate);
        var put = client.send(client.newPut(key, "value"), Client.PATIENCE);
        Await.until(
                "it is committed",
                () -> clientOf(members.followersOf(leader).getFirst()).getLocal(key) != null);

        var answer = client.sendKeepAlive(lease, Client.PATIENCE);
        Await.until("its time would be over", () -> secondsSince(granted) > 6.3);
        gate.countDown();

        assertThat(await(answer)).isInstanceOf(Answer.Alive.class);
        Client.revision(Client.applied(await(put)));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
