package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.FakeNode.Fate;
import dev.mainstay.support.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeasesTest {

    private final FakeCluster cluster = new FakeCluster();
    private final Database database = cluster.connect();

    @AfterEach
    void close() {
        database.close();
        cluster.close();
    }

    private long renewals() {
        return count(n -> n.renewals);
    }

    private long count(Function<FakeNode, List<?>> heard) {
        var count = new AtomicLong();
        cluster.eachNode(n -> count.addAndGet(heard.apply(n).size()));
        return count.get();
    }

    @Test
    void grantWhoseAnswerWasLost_makesOneLease() throws InterruptedException {
        cluster.eachNode(n -> n.plan(Fate.SERVE_AND_LOSE));

        try (var lease = database.leases().grant(Duration.ofSeconds(10))) {
            assertThat(cluster.leases).containsOnlyKeys(lease.id());
            assertThat(lease.remaining()).isBetween(Duration.ofSeconds(7), Duration.ofSeconds(10));
        }
        assertThat(cluster.leases).isEmpty();
    }

    @Test
    void grantThatTookLong_isRenewedFirst() throws InterruptedException {
        cluster.eachNode(n -> n.plan(Fate.HANG, Fate.HANG));
        try (var impatient = cluster.connectImpatient();
                var lease = impatient.leases().grant(Duration.ofSeconds(1))) {
            assertThat(renewals()).isPositive();
            assertThat(lease.isLost()).isFalse();
        }
    }

    @Test
    void lock_canBeWaitedForForEver() throws InterruptedException {
        var lease = database.leases().grant(Duration.ofSeconds(10));
        var lock = database.lockAsync("job", lease, Duration.ofSeconds(Long.MAX_VALUE));

        assertThat(CallFuture.await(lock)).isPresent();
    }

    @Test
    void grantThatComesTooLate_isRevoked() {
        cluster.eachNode(n -> n.plan(Fate.HANG));
        try (var impatient = cluster.connectImpatient()) {
            var grant = impatient.leases().grantAsync(Duration.ofSeconds(10)).toCompletableFuture();

            assertThat(grant.completeExceptionally(new TimeoutException())).isTrue();

            Await.until("it is revoked", () -> count(n -> n.revocations) > 0);
            Await.until("it is gone", cluster.leases::isEmpty);
        }
    }

    @Test
    void lease_isRenewed_acrossALeaderChange() throws InterruptedException {
        try (var lease = database.leases().grant(Duration.ofSeconds(3))) {
            Await.until("a renewal", () -> renewals() >= 1);
            cluster.leader(FakeCluster.B);
            cluster.node(FakeCluster.A).stop();
            long before = renewals();

            Await.until("a renewal elsewhere", () -> renewals() > before);
            assertThat(lease.isLost()).isFalse();
            assertThat(lease.remaining()).isPositive();
        }
    }

    @Test
    void lease_isLost_whenNoNodeAnswersInTime() throws InterruptedException {
        var lease = database.leases().grant(Duration.ofSeconds(1));
        var lost = new AtomicBoolean();
        lease.onLost(() -> lost.set(true));
        cluster.eachNode(FakeNode::stop);

        Await.until("it is lost", lost::get);

        assertThat(lease.isLost()).isTrue();
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void lease_isLost_whenANodeSaysThatItIsGone() throws InterruptedException {
        var lease = database.leases().grant(Duration.ofSeconds(3));
        synchronized (cluster) {
            cluster.leases.clear();
        }
        var lost = new AtomicBoolean();
        lease.onLost(() -> lost.set(true));

        Await.until("it is lost", lost::get);
    }

    @Test
    void revokeWhoseAnswerWasLost_succeeds() throws InterruptedException {
        var lease = database.leases().grant(Duration.ofSeconds(10));
        cluster.eachNode(n -> n.plan(Fate.SERVE_AND_LOSE));

        lease.revoke();

        assertThat(cluster.leases).isEmpty();
        assertThat(lease.isLost()).isTrue();
    }

    @Test
    void closedByAnInterruptedThread_isRevokedAllTheSame() throws InterruptedException {
        var lease = database.leases().grant(Duration.ofSeconds(10));
        cluster.eachNode(n -> n.plan(Fate.LOSE, Fate.LOSE));

        Thread.currentThread().interrupt();
        lease.close();

        assertThat(Thread.interrupted()).isTrue();
        Await.until("it is revoked", () -> !cluster.leases.containsKey(lease.id()));
    }

    @Test
    void unknownLease_isSaid() {
        assertThatThrownBy(() -> database.leases().timeToLive(5, false))
                .isInstanceOf(LeaseNotFoundException.class);
        assertThatThrownBy(() -> database.leases().revoke(5))
                .isInstanceOf(LeaseNotFoundException.class);
    }

    @Test
    void lock_isHeldByOne_andItsTokensGrow() throws InterruptedException {
        var one = database.leases().grant(Duration.ofSeconds(10));
        var two = database.leases().grant(Duration.ofSeconds(10));
        var first = database.lock("job", one, Duration.ofSeconds(1)).orElseThrow();

        assertThat(database.lock("job", two, Duration.ofMillis(50))).isEmpty();
        var waiting = database.lockAsync("job", two, Duration.ofSeconds(30));
        first.close();
        var second = CallFuture.await(waiting).orElseThrow();

        assertThat(second.token()).isGreaterThan(first.token());
        assertThat(second.isHeld()).isTrue();
    }

    @Test
    void lock_isHeldByOne_alsoOfThoseWhoShareALease() throws InterruptedException {
        var shared = database.leases().grant(Duration.ofSeconds(10));
        var first = database.lock("job", shared, Duration.ofSeconds(1)).orElseThrow();

        assertThat(database.lock("job", shared, Duration.ofMillis(50))).isEmpty();
        var waiting = database.lockAsync("job", shared, Duration.ofSeconds(30));
        first.close();

        assertThat(CallFuture.await(waiting).orElseThrow().token()).isGreaterThan(first.token());
    }

    @Test
    void lockThatComesTooLate_isGivenUp() throws InterruptedException {
        var leases = database.leases();
        var one = leases.grant(Duration.ofSeconds(10));
        var two = leases.grant(Duration.ofSeconds(10));
        var three = leases.grant(Duration.ofSeconds(10));
        var first = database.lock("job", one, Duration.ofSeconds(1)).orElseThrow();
        var late = database.lockAsync("job", two, Duration.ofSeconds(20)).toCompletableFuture();
        Await.until("it waits", () -> watchCount() > 2);

        assertThat(late.completeExceptionally(new TimeoutException())).isTrue();
        first.close();

        assertThat(database.lock("job", three, Duration.ofSeconds(30))).isPresent();
    }

    @Test
    void lockWhoseAnswerWasLost_isTakenBack() throws InterruptedException {
        var one = database.leases().grant(Duration.ofSeconds(10));
        var two = database.leases().grant(Duration.ofSeconds(10));
        cluster.eachNode(n -> n.always(Fate.SERVE_AND_LOSE));
        Deadlines.expire(
                database,
                OutcomeUnknownException.class,
                hurried -> hurried.lock("job", one, Duration.ofSeconds(1)));

        cluster.eachNode(n -> n.always(Fate.SERVE));

        assertThat(database.lock("job", two, Duration.ofSeconds(30))).isPresent();
    }

    /// Two lockers with the same lease share one key, so the locker that gives up must not delete
    /// it.
    @Test
    void lockWhoseAnswerWasLost_isNotTakenFromWhoSharesTheLease() throws InterruptedException {
        var shared = database.leases().grant(Duration.ofSeconds(10));
        var held = database.lock("job", shared, Duration.ofSeconds(1)).orElseThrow();
        cluster.eachNode(n -> n.always(Fate.SERVE_AND_LOSE));
        Deadlines.expire(
                database,
                OutcomeUnknownException.class,
                hurried -> hurried.lock("job", shared, Duration.ofSeconds(1)));

        cluster.eachNode(n -> n.always(Fate.SERVE));

        Await.until("the stored result is fetched", () -> count(n -> n.repetitions) > 0);
        assertThat(database.lock("job", shared, Duration.ofMillis(50))).isEmpty();
        assertThat(database.get(held.key()).entry()).isPresent();
    }

    @Test
    void unlockThatFails_isRepeated() throws InterruptedException {
        var one = database.leases().grant(Duration.ofSeconds(10));
        var two = database.leases().grant(Duration.ofSeconds(10));
        var hurried = database.withTimeout(Duration.ofMillis(300));
        var first = hurried.lock("job", one, Duration.ofSeconds(1)).orElseThrow();
        cluster.eachNode(n -> n.always(Fate.NO_LEADER));
        first.close();

        cluster.eachNode(n -> n.always(Fate.SERVE));

        assertThat(database.lock("job", two, Duration.ofSeconds(30))).isPresent();
    }

    /// The history is compacted after the waiter has read the lock's queue, and before it starts
    /// its watch.
    @Test
    void aLock_isWaitedForAlsoIfHistoryGoes() throws InterruptedException {
        var one = database.leases().grant(Duration.ofSeconds(10));
        var two = database.leases().grant(Duration.ofSeconds(10));
        var first = database.lock("job", one, Duration.ofSeconds(1)).orElseThrow();
        cluster.eachNode(n -> n.watches.compactTo(Long.MAX_VALUE));
        var waiting = database.lockAsync("job", two, Duration.ofSeconds(15));
        Await.until("a watch was refused", () -> watchCount() > 3);
        cluster.eachNode(n -> n.watches.compactTo(0));

        first.close();

        assertThat(CallFuture.await(waiting)).isPresent();
    }

    private long watchCount() {
        return count(n -> n.watches.created());
    }
}
