package dev.mainstay.server.kv.watch;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Leases;
import dev.mainstay.server.gateway.Members;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.support.Deadline;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A gateway that has a feed and a leader, or none; it carries out nothing.
public final class TestGateway implements Gateway, AutoCloseable {

    private static final MemberId SELF = new MemberId("n1", 7);

    private final Feed feed;
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private final ExecutorService storage = Executors.newFixedThreadPool(2);
    private volatile boolean hasLeader = true;
    private volatile boolean isDiskFull;
    private volatile Supplier<Forks> forks = () -> new Forks(List.of());
    private volatile long term = 3;
    private volatile Readiness readiness = Readiness.READY;

    public TestGateway(Feed feed) {
        this.feed = feed;
    }

    public void hasLeader(boolean answer) {
        hasLeader = answer;
    }

    public void isDiskFull(boolean answer) {
        isDiskFull = answer;
    }

    void term(long answer) {
        term = answer;
    }

    public void readiness(Readiness answer) {
        readiness = answer;
    }

    void forks(Supplier<Forks> source) {
        forks = source;
    }

    @Override
    public Forks forks() {
        return forks.get();
    }

    @Override
    public Feed feed() {
        return feed;
    }

    @Override
    public MemberStatus status() {
        var none = LogIndex.NONE;
        return new MemberStatus(
                SELF, Role.FOLLOWER, term, false, hasLeader ? SELF : null, none, none, none);
    }

    @Override
    public long clusterId() {
        return 5;
    }

    @Override
    public Executor eventLoop() {
        return eventLoop;
    }

    @Override
    public Executor storageThreads() {
        return storage;
    }

    @Override
    public void whenStrict(Deadline deadline, Consumer<Readiness> ready) {
        eventLoop.execute(() -> ready.accept(readiness));
    }

    @Override
    public boolean isDiskFull() {
        return isDiskFull;
    }

    @Override
    public TxnId newId() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long since() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void write(Command command, Deadline deadline, Consumer<Outcome> done) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Store store() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Membership membership() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long stalenessMillis() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Leases leases() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Members members() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        eventLoop.shutdownNow();
        storage.shutdownNow();
    }
}
