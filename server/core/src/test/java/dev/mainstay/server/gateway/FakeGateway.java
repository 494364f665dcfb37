package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.Role;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import dev.mainstay.support.Deadline;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A group of one, in memory. The apply thread applies every command at once, unless the test has
/// planned another fate for it.
public final class FakeGateway implements Gateway, Leases, AutoCloseable {

    public static final MemberId SELF = new MemberId("n1", 0x11);
    public static final MemberId OTHER = new MemberId("n2", 0x22);
    public static final long CLUSTER = 0xc1;

    private final ChangeFeed feed = new ChangeFeed(1 << 20);
    private final Store store = MvccStore.open(new MemoryByteStore(), feed, StoreSettings.DEFAULT);
    private final ExecutorService applyThread = daemon("apply");
    private final ExecutorService eventLoop = daemon("event-loop");
    private final ExecutorService storageThreads = daemon("storage");
    private final FakeMembers members = new FakeMembers();

    /// How the next writes fare; a write that finds none is applied.
    private final Queue<Fate> fates = new ArrayDeque<>();

    private long ids = 1L << TxnId.COUNTER_BITS;

    /// Volatile: written by the apply thread, shown by others.
    private volatile long index;

    public volatile long term = 2;
    public volatile boolean hasLeader = true;
    public volatile boolean isLeader = true;
    public volatile boolean isDiskFull;
    private volatile boolean isDeviant;

    /// Whether a key must be read from disk, for which the event loop must not wait.
    public volatile boolean isOnDisk;

    public volatile Readiness readiness = Readiness.READY;

    /// The deadline of the last write or strict read.
    public volatile long deadline;

    /// Runs while a strict read waits, to simulate writes that arrive meanwhile.
    public volatile Runnable catchingUp = () -> {};

    public final AtomicInteger readIndexes = new AtomicInteger();
    public final AtomicInteger entries = new AtomicInteger();
    public final AtomicInteger readAhead = new AtomicInteger();
    public final AtomicInteger readAheadElsewhere = new AtomicInteger();

    /// How long ago the leases were granted.
    public volatile long secondsPassed;

    public sealed interface Fate {

        record IsLost(ProposalFailure lost) implements Fate {}

        /// The outcome of the command's id is no longer stored.
        record IsExpired() implements Fate {}

        /// An earlier attempt was carried out, and its answer got lost.
        record IsRepeated() implements Fate {}
    }

    /// Asserts that `call` sets a deadline between `min` and `max` seconds away.
    public void assertLimit(long min, long max, Supplier<?> call) {
        long before = System.nanoTime();
        var _ = call.get();
        long after = System.nanoTime();
        assertThat(deadline)
                .isBetween(
                        before + TimeUnit.SECONDS.toNanos(min),
                        after + TimeUnit.SECONDS.toNanos(max));
    }

    public void next(Fate fate) {
        synchronized (fates) {
            fates.add(fate);
        }
    }

    @Override
    public synchronized TxnId newId() {
        return new TxnId(0, ids++);
    }

    @Override
    public void readAheadElsewhere(Command command, Duration atMost, Runnable done) {
        readAheadElsewhere.incrementAndGet();
        done.run();
    }

    @Override
    public long since() {
        return store.position().revision();
    }

    @Override
    public void write(Command command, Deadline until, Consumer<Outcome> done) {
        deadline = until.nanoTime();
        Fate fate;
        synchronized (fates) {
            fate = fates.poll();
        }
        applyThread.execute(() -> {
            var outcome = fare(command, fate);
            eventLoop.execute(() -> done.accept(outcome));
        });
    }

    private Outcome fare(Command command, @Nullable Fate fate) {
        return switch (fate) {
            case null -> applied(apply(command));
            case Fate.IsLost(var lost) -> new Outcome.NotApplied(lost);
            case Fate.IsExpired() ->
                    applied(
                            new CommandResult(
                                    command.id(), new Verdict.Expired(1_000), false, List.of()));
            case Fate.IsRepeated() -> {
                apply(command);
                yield applied(apply(command));
            }
        };
    }

    private CommandResult apply(Command command) {
        entries.incrementAndGet();
        var bytes = ByteBuffer.wrap(CommandCodec.encode(command)).asReadOnlyBuffer();
        long next = index + 1;
        index = next;
        return store.apply(next, term, next, List.of(bytes), _ -> true).getFirst();
    }

    private Outcome applied(CommandResult result) {
        return new Outcome.Applied(term, new LogIndex(index), result);
    }

    /// The leader sees a lease's time run out.
    public void expire(long lease) {
        var applied = new CountDownLatch(1);
        applyThread.execute(() -> {
            apply(new Command.ExpireLease(newId(), since(), term, lease));
            applied.countDown();
        });
        try {
            applied.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void whenStrict(Deadline until, Consumer<Readiness> ready) {
        deadline = until.nanoTime();
        readIndexes.incrementAndGet();
        catchingUp.run();
        eventLoop.execute(() -> ready.accept(readiness));
    }

    @Override
    public void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready) {
        whenStrict(deadline, ready);
    }

    @Override
    public void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready) {
        whenStrict(deadline, ready);
    }

    @Override
    public Store store() {
        return isOnDisk ? (Store) proxy(this::onDisk) : store;
    }

    private static Object proxy(InvocationHandler handler) {
        return Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, handler);
    }

    private @Nullable Object onDisk(Object proxy, Method method, Object... arguments)
            throws ReflectiveOperationException {
        if (method.getName().endsWith("FromMemory")) {
            return null;
        }
        if (method.getName().equals("readAhead")) {
            readAhead.incrementAndGet();
        }
        boolean reads = Set.of("get", "openReadView", "readAhead").contains(method.getName());
        assertThat(reads && Thread.currentThread().getName().equals("event-loop")).isFalse();
        return method.invoke(store, arguments);
    }

    @Override
    public Feed feed() {
        return feed;
    }

    @Override
    public MemberStatus status() {
        var at = new LogIndex(Math.max(index, 0));
        var leader = hasLeader ? (isLeader ? SELF : OTHER) : null;
        var role = hasLeader && isLeader ? Role.LEADER : Role.FOLLOWER;
        return new MemberStatus(SELF, role, term, isLeader, leader, at, at, at);
    }

    @Override
    public Membership membership() {
        return new Membership(List.of(member(SELF), member(OTHER)), List.of());
    }

    public static Member member(MemberId id) {
        var host = id.name() + ".example:";
        return new Member(id, host + 1, host + 2, host + 3, host + 4);
    }

    @Override
    public long clusterId() {
        return CLUSTER;
    }

    @Override
    public long stalenessMillis() {
        return 0;
    }

    @Override
    public Leases leases() {
        return this;
    }

    @Override
    public void keepAlive(long lease, Deadline deadline, Consumer<Answer> done) {
        look(lease, 0, done);
    }

    @Override
    public void timeToLive(long lease, Deadline deadline, Consumer<Answer> done) {
        look(lease, secondsPassed, done);
    }

    /// All were granted at the same time.
    @Override
    public List<Long> soonestFirst(List<Long> leases) {
        try (var view = store.openReadView()) {
            var sorted = new ArrayList<>(leases);
            sorted.sort(Comparator.comparingLong(id -> view.lease(id).orElseThrow().ttlSeconds()));
            return sorted;
        }
    }

    private void look(long id, long passed, Consumer<Answer> done) {
        eventLoop.execute(() -> done.accept(look(id, passed)));
    }

    private Answer look(long id, long passed) {
        if (!hasLeader) {
            return new Answer.NoLeader("none elected");
        }
        try (var view = store.openReadView()) {
            return view.lease(id)
                    .<Answer>map(l -> new Answer.Alive(l.ttlSeconds(), l.ttlSeconds() - passed))
                    .orElseGet(Answer.NotFound::new);
        }
    }

    @Override
    public FakeMembers members() {
        return members;
    }

    @Override
    public boolean isDiverged() {
        return isDeviant;
    }

    @Override
    public void setDiverged(boolean isDeviant) {
        this.isDeviant = isDeviant;
    }

    @Override
    public boolean isDiskFull() {
        return isDiskFull;
    }

    @Override
    public Executor eventLoop() {
        return eventLoop;
    }

    @Override
    public Executor storageThreads() {
        return storageThreads;
    }

    private static ExecutorService daemon(String name) {
        return Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name(name).factory());
    }

    @Override
    public void close() {
        applyThread.close();
        storageThreads.close();
        eventLoop.close();
        store.close();
    }
}
