package dev.mainstay.server.sql.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// A leader and a follower over one store in memory, with the link by which the follower's
/// transactions take their locks.
final class LinkedNodes implements LeaderLink.LocalStore, RemoteSessionService.LocalLog {
    static final Member LEADER = new Member(new MemberId("n1", 1), "n1:1", "n1:2", "n1:3", "n1:4");

    final MemoryReplica first = new MemoryReplica();
    final MemoryReplica second = new MemoryReplica(first).standby();
    final TransactionManager leader = first.newTransactionManager();
    final TransactionManager follower = second.newTransactionManager();
    final LeaderLink link;
    final FaultyNetwork network = new FaultyNetwork();
    final AtomicInteger catchUps = new AtomicInteger();

    /// Volatile, like the next field: written by the test.
    volatile boolean isFollowerSlow;

    volatile boolean isFollowerRefusing;

    /// Completes when the leader has applied what is committed now. Volatile: written by the test.
    volatile CompletableFuture<?> backlog = CompletableFuture.completedFuture(true);

    /// Counts the releases that have reached the leader.
    final AtomicInteger releases = new AtomicInteger();

    /// Counts how often the leader has asked whether the follower is slow, which it does once in
    /// each tick of a lease.
    final AtomicInteger slowChecks = new AtomicInteger();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private final ExecutorService leaderLoop = Executors.newSingleThreadExecutor();
    private final ExecutorService followerLoop = Executors.newSingleThreadExecutor();
    final RemoteSessionService remoteSessions = new RemoteSessionService(7, leaderLoop);
    private final Server server;
    private final ManagedChannel channel;

    LinkedNodes() {
        remoteSessions.open(
                new RemoteSessionService.Service(
                        leader.lockOwners(),
                        question -> question,
                        () -> {},
                        this,
                        (_, _) -> MemberProgress.NONE,
                        question -> question,
                        first::open,
                        leader::exported,
                        _ -> true));
        var name = InProcessServerBuilder.generateName();
        try {
            server =
                    InProcessServerBuilder.forName(name)
                            .executor(leaderLoop)
                            .addService(remoteSessions.definition())
                            .build()
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name).executor(followerLoop).build();
        link = new LeaderLink(7, _ -> ClientInterceptors.intercept(channel, network), followerLoop);
        link.attach(() ->
                new LeaderLink.NodeStatus(
                        "n2", LEADER.id(), first.term(), 0, true, isFollowerSlow));
        second.setWay(session -> link.newLockOwner(LEADER, session, this));
    }

    /// Without this, the follower is silent between its requests.
    void startRenewals() {
        var _ = timer.scheduleWithFixedDelay(link::followLeader, 0, 5, TimeUnit.MILLISECONDS);
    }

    void resetConnection() {
        CompletableFuture.runAsync(network::reset, followerLoop).join();
    }

    /// Keeps the follower from sending and receiving, until the returned action runs.
    Runnable pauseFollower() {
        var resumed = new CountDownLatch(1);
        var _ = followerLoop.submit(() -> resumed.await(1, TimeUnit.MINUTES));
        return resumed::countDown;
    }

    @Override
    public void awaitRevision(long revision) {
        // The nodes share their store.
    }

    @Override
    public void awaitIndex(long index) {
        // The nodes share their store.
    }

    @Override
    public long index() {
        return 0;
    }

    @Override
    public void catchUp() {
        catchUps.incrementAndGet();
    }

    @Override
    public boolean isSlow(String member) {
        slowChecks.incrementAndGet();
        return isFollowerSlow;
    }

    @Override
    public boolean seemsDead(String member) {
        return isFollowerRefusing;
    }

    @Override
    public void whenProven(boolean isStrict, Consumer<Boolean> done) {
        done.accept(true);
    }

    @Override
    public long tryNewId() {
        return second.newId();
    }

    @Override
    public boolean hasCommitted(TxnId id) {
        return first.status(id) == TransactionStatus.COMMITTED;
    }

    @Override
    public long revision() {
        return 0;
    }

    @Override
    public CompletableFuture<?> whenCaughtUp() {
        var applied = backlog;
        releases.incrementAndGet();
        return applied;
    }

    @Override
    public Runnable whenCommitted(TxnId id, Runnable action) {
        var isStopped = new AtomicBoolean();
        Thread.startVirtualThread(() -> {
            while (!isStopped.get() && first.status(id) == null) {
                LockSupport.parkNanos(100_000);
            }
            if (!isStopped.get() && hasCommitted(id)) {
                action.run();
            }
        });
        return () -> isStopped.set(true);
    }

    void close() throws InterruptedException {
        timer.close();
        link.close();
        channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        server.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        leaderLoop.shutdown();
        followerLoop.shutdown();
    }
}
