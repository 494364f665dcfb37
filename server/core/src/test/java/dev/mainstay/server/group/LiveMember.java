package dev.mainstay.server.group;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.consensus.ratis.LocalGroup;
import dev.mainstay.consensus.ratis.RatisLog;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.peer.PeerLinks;
import dev.mainstay.server.peer.PeerService;
import dev.mainstay.server.peer.ServedCheckpoints;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.statemachine.Digest;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.feed.ChangeFeed;
import io.grpc.Server;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One member as in a node, but without client ports: a real store, gateway, peer links and peer
/// service. Lives from a start of its log to the next stop.
public final class LiveMember implements LocalGroup.Crew {

    /// The settings that may differ between members.
    ///
    /// @param requestTimeout for terms and read indexes
    record Fittings(
            Duration history,
            Duration outcome,
            long outcomes,
            Duration requestTimeout,
            Duration oldStoresClose) {
        static final Fittings USUAL =
                new Fittings(
                        Duration.ofHours(1),
                        Duration.ofHours(1),
                        1_000_000,
                        Duration.ofMillis(600),
                        Duration.ofMillis(100));

        static Fittings keeping(Duration outcome, long outcomes) {
            return new Fittings(
                    USUAL.history, outcome, outcomes, USUAL.requestTimeout, USUAL.oldStoresClose);
        }
    }

    private final MemberId id;
    private final Member member;
    private final Loop loop;
    private final ExecutorService storage;
    private final ScheduledThreadPoolExecutor timer;
    private final ChangeFeed feed = new ChangeFeed(1 << 20);
    private final Faults faults = new Faults();
    private final GroupGateway gateway;
    private final GroupStateMachine machine;
    private final PeerLinks links;
    private final RemoteSessionService remoteSessions;
    private final LeaderLink leader;
    private final ServedCheckpoints checkpoints;
    private final List<String> lastWords = new CopyOnWriteArrayList<>();
    private @Nullable Server server;
    private volatile @Nullable RatisLog log; // volatile: set by the starting thread

    LiveMember(LocalGroup.Node node, Identity identity, PeerWires wires, Fittings fittings)
            throws IOException, CannotStartException {
        id = node.id();
        loop = new Loop("loop-" + id.name());
        storage =
                Executors.newFixedThreadPool(
                        2, Thread.ofPlatform().daemon().name("storage-" + id.name()).factory());
        timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("timer-" + id.name()).factory());
        timer.setRemoveOnCancelPolicy(true);
        gateway =
                new GroupGateway(
                        new GroupGateway.Settings(
                                identity.group(),
                                "test",
                                Duration.ofMillis(50),
                                Duration.ofSeconds(5),
                                new GroupGateway.RetentionLimits(
                                        fittings.history, 0, fittings.outcome, fittings.outcomes)),
                        new GroupGateway.Threads(loop, storage, timer),
                        lastWords::add);
        var holds = new LogHolds(ServedCheckpoints.KEPT);
        machine =
                new GroupStateMachine(
                        directory(node.directory(), identity),
                        faults.stores(feed, gateway.leaseListener()),
                        gateway.awaited(),
                        run -> {
                            if (!timer.isShutdown()) {
                                var _ =
                                        timer.schedule(
                                                run,
                                                fittings.oldStoresClose.toMillis(),
                                                TimeUnit.MILLISECONDS);
                            }
                        },
                        holds);
        links =
                new PeerLinks(
                        identity.group(),
                        address -> wires.connect(id, address, loop, timer),
                        loop,
                        fittings.requestTimeout,
                        0);
        checkpoints =
                new ServedCheckpoints(
                        node.directory().resolve("outgoing"), machine::store, 0, loop, holds);
        member = node.member();
        remoteSessions = new RemoteSessionService(identity.group(), loop);
        leader = new LeaderLink(identity.group(), links::channel, loop);
    }

    private static StoreDirectory directory(Path parent, Identity identity)
            throws IOException, CannotStartException {
        Files.createDirectories(parent);
        var recorded = StoreDirectory.diskId(parent);
        identity.checkDisk(recorded);
        return recorded.isPresent()
                ? StoreDirectory.open(parent)
                : StoreDirectory.create(parent, identity.diskId());
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public LogListener listener() {
        return gateway.listener();
    }

    @Override
    public Peers peers() {
        return links;
    }

    @Override
    public void serve(RatisLog running) {
        log = running;
        gateway.start(
                new GroupGateway.Dependencies(running, machine, feed, links, running::isDiskFull));
        var service = new PeerService(ThreeMembers.GROUP, id, running, gateway, checkpoints, loop);
        try {
            server =
                    InProcessServerBuilder.forName(member.grpcAddress())
                            .executor(loop)
                            .addService(service)
                            .addService(service.termService())
                            .addService(remoteSessions.definition())
                            .build()
                            .start();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void leave() {
        gateway.stop();
        if (server != null) {
            server.shutdownNow();
        }
        links.close();
        timer.shutdownNow();
        storage.shutdownNow();
        loop.close();

        machine.close();
    }

    MemberId id() {
        return id;
    }

    Member member() {
        return member;
    }

    GroupGateway gateway() {
        return gateway;
    }

    PeerLinks links() {
        return links;
    }

    /// Returns this member's link to the leader's SQL layer.
    LeaderLink leader() {
        return leader;
    }

    RemoteSessionService remoteSessions() {
        return remoteSessions;
    }

    RatisLog log() {
        var running = log;
        if (running == null) {
            throw new AssertionError("not started");
        }
        return running;
    }

    Loop loop() {
        return loop;
    }

    Store store() {
        return machine.store();
    }

    GroupStateMachine group() {
        return machine;
    }

    Faults faults() {
        return faults;
    }

    Digest digest() {
        return machine.store().digest();
    }

    /// Returns the message with which the process would have halted, if any.
    Optional<String> lastWords() {
        return lastWords.stream().findFirst();
    }

    int timesItEnded() {
        return lastWords.size();
    }
}
