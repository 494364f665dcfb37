package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.EntryClock;
import dev.mainstay.consensus.Firewall;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LocalPeers;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Members of one group in one JVM, on loopback ports, with wires to cut. One test thread.
///
/// A busy machine pauses for seconds, so the election timeout is long, and the leader changes only
/// when a test stops the leader or calls [#electOtherThan]. A test of the timeouts themselves takes
/// [Options#shortTimeout], and must then expect an election at any line.
public final class LocalGroup implements AutoCloseable {

    public static final long GROUP = 0x1234;
    static final String FIRST_ELECTION = "raft.server.rpc.first-election.timeout.";
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    /// The options of a group. The defaults suit a quick test.
    public static final class Options {

        Duration electionTimeout = ELECTION_TIMEOUT;
        Duration diskStallTimeout = Duration.ofSeconds(30);
        long segmentBytesMax = 8 << 20;
        long keptBytes = 0;
        long checkpointBytes = 64 << 20;
        long diskReserveBytes = 0;
        Supplier<TestHooks.Disk> disks = TestHooks.NONE::disk;
        Machines machines = CountingMachine::new;
        @Nullable Crews crews;

        /// Runs after a member's Raft group has started, and before its port opens.
        @Nullable Callable<?> beforePort;

        Map<String, String> properties = new HashMap<>();

        public Options electionTimeout(Duration timeout) {
            electionTimeout = timeout;
            return this;
        }

        /// For tests that wait for an election timeout. Any pause may then cause an election.
        public Options shortTimeout() {
            return electionTimeout(Duration.ofMillis(600));
        }

        public Options machines(Machines factory) {
            machines = factory;
            return this;
        }

        public Options crews(Crews factory) {
            crews = factory;
            return this;
        }

        /// Segments that are purged as soon as a checkpoint covers them.
        public Options smallSegments() {
            return LogFixtures.smallSegments(this);
        }

        /// Sets the free space that all members' disks report, and the reserve below which a disk
        /// counts as nearly full.
        public Options freeBytes(LongSupplier free, long reserve) {
            return freeBytesOf(_ -> free.getAsLong(), reserve);
        }

        /// Like [#freeBytes], with an answer for each member's directory.
        public Options freeBytesOf(ToLongFunction<Path> free, long reserve) {
            disks = () -> new TestDisk(free);
            diskReserveBytes = reserve;
            return this;
        }
    }

    /// A disk that has as much space as the test says.
    private record TestDisk(ToLongFunction<Path> free) implements TestHooks.Disk {

        @Override
        public void syncDirectory(Path directory) throws IOException {
            TestHooks.NONE.disk().syncDirectory(directory);
        }

        @Override
        public long freeBytes(Path directory) {
            return free.applyAsLong(directory);
        }
    }

    /// The collaborators of a member's log: its state machine, its listener and its peers.
    public interface Crew {

        StateMachine machine();

        LogListener listener();

        Peers peers();

        /// Called when the log has started.
        void serve(RatisLog log);

        /// Called when the log has been closed.
        void leave();
    }

    /// Creates a member's [Crew] for each start of its log.
    public interface Crews {

        Crew board(Node node, Identity identity) throws IOException, CannotStartException;
    }

    /// Makes or opens a member's state in a directory.
    public interface Machines {

        StateMachine open(Path directory) throws IOException;
    }

    private final Path root;
    private final Options options;
    private final Firewall firewall = new Firewall();
    private final List<Node> nodes = new ArrayList<>();
    private boolean isFounding;

    /// `count` founding members, not started.
    public LocalGroup(Path root, int count, UnaryOperator<Options> change) throws IOException {
        this.root = root;
        this.options = change.apply(new Options());
        // A candidate in its first election waits only this long for votes.
        options.properties.putIfAbsent(FIRST_ELECTION + "min", count == 1 ? "50ms" : "500ms");
        options.properties.putIfAbsent(FIRST_ELECTION + "max", count == 1 ? "100ms" : "3s");
        if (count == 1) {
            // Ratis makes even a lone leader step down after a pause of this length.
            options.properties.put("raft.server.leaderelection.leader.step-down.wait-time", "30s");
        }
        for (int i = 0; i < count; i++) {
            nodes.add(newNode());
        }
        for (var node : nodes) {
            new Bootstrap(node.id(), GROUP, members()).write(node.directory);
        }
    }

    public static LocalGroup started(Path root, int count) throws Exception {
        return started(root, count, options -> options);
    }

    public static LocalGroup started(Path root, int count, UnaryOperator<Options> change)
            throws Exception {
        var group = new LocalGroup(root, count, change);
        group.found();
        return group;
    }

    /// Starts the members, and returns when all of them follow one leader.
    public void found() throws Exception {
        try {
            isFounding = true;
            startAll();
            isFounding = false;
            Await.until(
                    "all follow one leader",
                    () -> {
                        var leader = elect();
                        return followersOf(leader).stream().allMatch(node -> node.follows(leader));
                    });
        } catch (Exception | AssertionError e) {
            // Members that are left running would disturb the tests that follow.
            close();
            throw e;
        }
    }

    /// Starts the members that are stopped, and leaves the election to them.
    public void startAll() throws IOException, CannotStartException {
        for (var node : nodes) {
            if (!node.isUp()) {
                node.start();
            }
        }
    }

    private Node newNode() {
        int number = nodes.size() + 1;
        var id = new MemberId("n" + number, 0x100 + number);
        int port = FreePorts.one();
        return new Node(
                new Member(
                        id,
                        "127.0.0.1:" + (port + 10_000),
                        "127.0.0.1:" + (port + 20_000),
                        "127.0.0.1:" + port,
                        "127.0.0.1:" + (port + 30_000)),
                root.resolve(id.name()),
                port);
    }

    /// A further member with an empty directory, not started: it waits to be added.
    public Node joiner() throws IOException {
        var node = newNode();
        nodes.add(node);
        new Bootstrap(node.id(), GROUP, List.of()).write(node.directory);
        return node;
    }

    public Firewall firewall() {
        return firewall;
    }

    public Node node(int at) {
        return nodes.get(at);
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    public List<Member> members() {
        return nodes.stream().map(Node::member).toList();
    }

    public List<MemberId> ids() {
        return nodes.stream().map(Node::id).toList();
    }

    /// Waits for a leader that is ready, and returns it.
    public Node awaitLeader() throws Exception {
        return awaitLeaderOtherThan(null);
    }

    public Node awaitLeaderOtherThan(@Nullable Node former) throws Exception {
        var found = new ArrayList<Node>();
        Await.until(
                "a leader",
                () -> {
                    nodes.stream()
                            .filter(node -> node != former && node.isUp())
                            .filter(node -> node.log().status().isReady())
                            .forEach(found::add);
                    return !found.isEmpty();
                });
        return found.getFirst();
    }

    /// Returns the leader. If there is none, has one elected without waiting for a timeout.
    public Node elect() throws Exception {
        return electOtherThan(null);
    }

    /// Returns a leader other than `former`, and has one elected at once if there is none. A
    /// `former` that is cut off goes on believing that it leads.
    public Node electOtherThan(@Nullable Node former) throws Exception {
        var found = new ArrayList<Node>();
        Await.until(
                "a leader",
                () -> {
                    var others =
                            nodes.stream().filter(node -> node != former && node.isUp()).toList();
                    others.stream()
                            .filter(node -> node.log().status().isReady())
                            .forEach(found::add);
                    Elections.beginUnlessUnderWay(others.stream().map(Node::log).toList());
                    return !found.isEmpty();
                });
        return found.getFirst();
    }

    /// Commits `command` through whichever member leads, and returns that member. Proposes again if
    /// an election loses the proposal, so the command may be applied twice.
    public Node commit(String command) throws Exception {
        var committers = new ArrayList<Node>();
        Await.until(
                command + " committed",
                () -> {
                    var leader = awaitLeader();
                    var lost = leader.propose(command);
                    Await.until(command, () -> leader.machine().has(command) || lost.isDone());
                    return leader.machine().has(command) && committers.add(leader);
                });
        return committers.getFirst();
    }

    public List<Node> followersOf(Node leader) {
        return nodes.stream().filter(node -> node != leader && node.isUp()).toList();
    }

    /// Cuts `node` off from all others, in both directions.
    public void isolate(Node node) {
        firewall.isolate(node.id(), ids());
    }

    @Override
    public void close() {
        firewall.heal();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            nodes.forEach(node -> threads.execute(node::stop));
        }
    }

    private Optional<LocalPeers.Node> find(MemberId id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id) && node.isUp())
                .map(LocalPeers.Node.class::cast)
                .findFirst();
    }

    /// One member and its directory; its log runs between [#start] and [#stop].
    public final class Node implements LocalPeers.Node {

        private volatile Member member;
        private final Path directory;
        private int port;
        private Duration electionTimeout = options.electionTimeout;
        private volatile @Nullable RatisLog log;
        private @Nullable StateMachine machine;
        private @Nullable Crew crew;
        private volatile Heard heard = new Heard();
        private final AtomicInteger installRequests = new AtomicInteger();
        private volatile Consumer<Path> beforeFetchEnds = path -> {};

        Node(Member member, Path directory, int port) {
            this.member = member;
            this.directory = directory;
            this.port = port;
        }

        public void start() throws IOException, CannotStartException {
            var identity = Identity.claim(directory);
            var factory = options.crews;
            var boarded = factory == null ? new Counting(this) : factory.board(this, identity);
            crew = boarded;
            var running =
                    RatisLog.start(
                            new RatisServer.Plan(settings(), identity, boarded.machine(), seams()),
                            boarded.listener(),
                            boarded.peers(),
                            EntryClock.SYSTEM);
            log = running;
            boarded.serve(running);
        }

        /// Gives the next start of this member an election timeout of its own.
        void setElectionTimeout(Duration timeout) {
            electionTimeout = timeout;
        }

        /// Campaigns as if the election timeout were over. A healthy leader is not deposed.
        public void campaign() {
            Elections.campaign(log());
        }

        /// Gives up the leadership, as a leader does that has lost its majority.
        public void stepDown() throws Exception {
            Await.until(id() + " steps down", () -> Elections.stepDown(log()));
        }

        private boolean follows(Node leader) {
            var own = log().status();
            var leaders = leader.log().status();
            return leader.id().equals(own.leader())
                    && own.term() == leaders.term()
                    && own.applied().value() >= 0
                    && leader.log().matchIndex(id()).value() >= 0;
        }

        /// Makes the next start listen on another port, without telling the other members.
        public void move() {
            port = FreePorts.one();
            member =
                    new Member(
                            id(),
                            member.sqlAddress(),
                            member.grpcAddress(),
                            "127.0.0.1:" + port,
                            member.httpAddress());
        }

        LogSettings settings() {
            return new LogSettings(
                    directory,
                    "127.0.0.1",
                    port,
                    electionTimeout,
                    options.diskStallTimeout,
                    options.segmentBytesMax,
                    options.keptBytes,
                    Long.MAX_VALUE,
                    options.checkpointBytes,
                    options.diskReserveBytes,
                    PeerEncryption.NONE);
        }

        TestHooks seams() {
            var properties = new HashMap<>(options.properties);
            if (isFounding && electionTimeout.toSeconds() > 1) {
                // A member that misses the first election would otherwise campaign between two
                // heartbeats, in the middle of a test.
                properties.put(FIRST_ELECTION + "min", electionTimeout.toMillis() + "ms");
                properties.put(FIRST_ELECTION + "max", 2 * electionTimeout.toMillis() + "ms");
            }
            return new TestHooks(
                    properties,
                    new WireCutter(id(), firewall, installRequests, options.beforePort),
                    options.disks.get());
        }

        public void stop() {
            var running = log;
            log = null;
            if (running != null) {
                running.close();
            }
            var boarded = crew;
            crew = null;
            if (boarded != null) {
                boarded.leave();
            }
        }

        public boolean isUp() {
            return log != null;
        }

        public Member member() {
            return member;
        }

        public MemberId id() {
            return member.id();
        }

        public Path directory() {
            return directory;
        }

        @Override
        public RatisLog log() {
            return Objects.requireNonNull(log, "not started");
        }

        public CountingMachine machine() {
            return (CountingMachine) Objects.requireNonNull(machine, "not started");
        }

        public long firstIndex() {
            return LogFixtures.startIndex(this);
        }

        /// How often a leader asked this member to install a checkpoint.
        public int installRequests() {
            return installRequests.get();
        }

        public Heard heard() {
            return heard;
        }

        /// Runs while this member's checkpoint is being fetched by another, before the end.
        public void beforeFetchEnds(Consumer<Path> run) {
            beforeFetchEnds = run;
        }

        @Override
        public LogPosition checkpoint(Path into) throws IOException {
            var position = machine().checkpoint(into);
            beforeFetchEnds.accept(into);
            return position;
        }

        /// Proposes a command. The future completes with a [ProposalFailure], and never if the
        /// command is applied.
        public CompletableFuture<ProposalFailure> propose(String command) {
            var lost = new CompletableFuture<ProposalFailure>();
            log().propose(
                            command.getBytes(StandardCharsets.UTF_8),
                            Footprint.GROWS,
                            lost::complete);
            return lost;
        }

        /// Proposes until this member has applied it.
        public void commit(String command) throws Exception {
            var lost = propose(command);
            Await.until(command + " applied", () -> machine().has(command) || lost.isDone());
            if (lost.isDone()) {
                throw new AssertionError(command + " was lost: " + lost.get());
            }
        }

        public ReadIndex readIndex() throws Exception {
            var done = new CompletableFuture<ReadIndex>();
            log().readIndex(done::complete);
            return done.get(60, TimeUnit.SECONDS);
        }
    }

    /// The default [Crew]: it counts commands, records the listener's calls, and reaches its peers
    /// within the JVM.
    private final class Counting implements Crew {

        private final StateMachine machine;
        private final LocalPeers peers;
        private final Heard heard = new Heard();

        Counting(Node node) throws IOException {
            machine = options.machines.open(node.directory.resolve("state"));
            peers = new LocalPeers(node.id(), firewall, LocalGroup.this::find);
            node.machine = machine;
            node.heard = heard;
        }

        @Override
        public StateMachine machine() {
            return machine;
        }

        @Override
        public LogListener listener() {
            return heard;
        }

        @Override
        public Peers peers() {
            return peers;
        }

        @Override
        public void serve(RatisLog log) {
            // The tests talk to the log themselves.
        }

        @Override
        public void leave() {
            peers.close();
        }
    }
}
