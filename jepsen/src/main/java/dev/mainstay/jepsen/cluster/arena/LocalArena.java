package dev.mainstay.jepsen.cluster.arena;

import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.jepsen.cluster.link.NamespaceWiring;
import dev.mainstay.jepsen.cluster.link.RelayWiring;
import dev.mainstay.jepsen.cluster.link.Wiring;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.nemesis.Clocks;
import dev.mainstay.jepsen.nemesis.Disks;
import dev.mainstay.jepsen.nemesis.Links;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// A cluster of local Mainstay processes whose network links the suite controls. Thread-safe:
/// changes to one node are serialized.
public final class LocalArena implements Arena {

    private static final Duration START = Duration.ofSeconds(90);
    private static final Duration STOP = Duration.ofSeconds(20);
    // A new member fetches the whole state first, over links that may be slow.
    private static final Duration CHANGE = Duration.ofMinutes(6);
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);

    private final Path home;
    private final RunResources resources;
    private final CleanupProcess watchdog;
    private final Wiring wiring;
    private final List<NodeHome> places;
    private final int voters;
    private final Optional<ArchiveFolder> archive;
    private final Thread onExit = new Thread(this::closeAtExit, "arena-clean-up");
    private Optional<Disks> disks = Optional.empty();
    private Optional<Clocks> clocks = Optional.empty();
    // Guarded by this.
    private boolean hasEnded;

    private LocalArena(
            ArenaBuilder plan,
            Path home,
            RunResources resources,
            CleanupProcess watchdog,
            Wiring wiring,
            List<NodeHome> places) {
        this.home = home;
        this.resources = resources;
        this.watchdog = watchdog;
        this.wiring = wiring;
        this.places = List.copyOf(places);
        voters = plan.voters();
        archive = plan.archive();
    }

    public static ArenaBuilder builder() {
        return new ArenaBuilder();
    }

    static LocalArena start(ArenaBuilder plan) throws IOException, InterruptedException {
        var _ = RunResources.sweep();
        plan.launch().prepare();
        var run = newRun();
        var leftOvers = RunResources.of(run);
        LocalArena arena;
        try {
            arena = build(plan, run, leftOvers);
        } catch (IOException | RuntimeException e) {
            leftOvers.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(arena.onExit);
        try {
            arena.begin(plan);
            return arena;
        } catch (IOException | InterruptedException | RuntimeException e) {
            try (arena) {
                plan.lastLook().at(arena);
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    private static LocalArena build(ArenaBuilder plan, String run, RunResources leftOvers)
            throws IOException {
        var home = plan.home().isPresent() ? plan.home().get() : throwAway(leftOvers);
        var ports = NodePorts.free(plan.nodes());
        var wiring =
                switch (plan.wires()) {
                    case RELAYS -> RelayWiring.open(plan.nodes(), ports::betweenNodes);
                    case NAMESPACES -> NamespaceWiring.open(run, plan.nodes(), leftOvers.notes());
                };
        wiring.links().latency(plan.latency());
        var places = new ArrayList<NodeHome>();
        for (var node = 0; node < plan.nodes(); node++) {
            places.add(new NodeHome(node, plan, home, ports, wiring, leftOvers));
        }
        return new LocalArena(plan, home, leftOvers, CleanupProcess.start(), wiring, places);
    }

    private static Path throwAway(RunResources leftOvers) throws IOException {
        var folder = Directories.temporary("arena");
        leftOvers.note(RunResources.Kind.DIRECTORY, folder.toString());
        return folder;
    }

    private static String newRun() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    }

    /// The first node forms a cluster, the others join it.
    private void begin(ArenaBuilder plan) throws IOException, InterruptedException {
        disks = plan.disks(this);
        clocks = plan.clocks(this);
        for (var place : places) {
            if (Files.exists(place.journal())) {
                throw new IOException("another run was here: " + place.journal());
            }
            place.configure();
        }
        if (plan.restoring().isEmpty()) {
            places.getFirst().launch("--init");
        } else {
            places.getFirst().restore(plan.restoring());
            places.getFirst().launch();
        }
        awaitServing(List.of(0), START);
        places.getFirst().isMember = true;
        var joining = new ArrayList<Integer>();
        for (var node = 1; node < voters; node++) {
            places.get(node).launch("--join", places.getFirst().peerAddress());
            joining.add(node);
        }
        awaitServing(joining, START);
        for (var node : joining) {
            places.get(node).isMember = true;
        }
        for (var replica = voters; replica < size(); replica++) {
            join(replica, Deadline.in(START));
            awaitServing(List.of(replica), START);
        }
    }

    private void awaitServing(List<Integer> nodes, Duration atMost)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(atMost);
        while (!silent(nodes).isEmpty()) {
            for (var node : nodes) {
                if (!isRunning(node)) {
                    throw new IOException(
                            "node %d ended: %s".formatted(node, lastLine(journal(node))));
                }
            }
            if (!deadline.sleep(LOOK_EVERY)) {
                throw new IOException("nodes %s do not serve".formatted(silent(nodes)));
            }
        }
    }

    private static String lastLine(Path journal) throws IOException {
        var lines = Files.readAllLines(journal);
        return lines.isEmpty() ? "(no word)" : lines.getLast();
    }

    /// Returns the given nodes that fail a strict read or a write.
    private List<Integer> silent(List<Integer> nodes) {
        var replicas = places.stream().skip(voters).map(NodeHome::clientAddress).toList();
        var serve = Operator.serve(nodes.stream().map(this::endpoint).toList(), replicas);
        var silent = new ArrayList<Integer>();
        for (var i = 0; i < nodes.size(); i++) {
            if (!serve.get(i)) {
                silent.add(nodes.get(i));
            }
        }
        return silent;
    }

    /// Returns the folder with the configurations, logs and data.
    public Path home() {
        return home;
    }

    /// Returns `relays` or `namespaces`, for the report.
    public String wires() {
        return wiring.name();
    }

    /// Returns the nodes' network, in which other programs can run beside a node.
    public Wiring wiring() {
        return wiring;
    }

    /// Returns the run's resource list. Record any additional resource in it before creating the
    /// resource.
    public RunResources resources() {
        return resources;
    }

    @Override
    public int size() {
        return places.size();
    }

    @Override
    public int voters() {
        return voters;
    }

    @Override
    public String endpoint(int node) {
        return places.get(node).clientAddress();
    }

    /// Returns the node's SQL address as `host:port`.
    public String sqlEndpoint(int node) {
        return places.get(node).sqlAddress();
    }

    @Override
    public Optional<Integer> leader() {
        var standings = Operator.standings(places.stream().map(NodeHome::clientAddress).toList());
        var highest =
                standings.stream().flatMap(Optional::stream).mapToLong(NodeStatus::term).max();
        var leaders = new ArrayList<Integer>();
        for (var node = 0; node < size(); node++) {
            var standing = standings.get(node);
            if (standing.isPresent()
                    && standing.get().leads()
                    && standing.get().term() == highest.orElseThrow()) {
                leaders.add(node);
            }
        }
        return leaders.size() == 1 ? Optional.of(leaders.getFirst()) : Optional.empty();
    }

    @Override
    public boolean isRunning(int node) {
        return places.get(node).isRunning();
    }

    @Override
    public NodeProcess process(int node) {
        return places.get(node).process();
    }

    @Override
    public void kill(int node) {
        var place = places.get(node);
        place.lock.lock();
        try {
            if (place.isRunning()) {
                place.process().kill();
            }
        } finally {
            place.lock.unlock();
        }
    }

    @Override
    public void start(int node) throws IOException {
        var place = places.get(node);
        place.lock.lock();
        try {
            if (place.isRunning()) {
                return;
            }
            if (place.isMember) {
                place.launch();
            } else {
                place.launch("--join", someoneElse(node).peerAddress());
            }
        } finally {
            place.lock.unlock();
        }
    }

    @Override
    public void stop(int node) throws IOException {
        if (!stops(node)) {
            throw new IOException("node %d did not stop, it was killed".formatted(node));
        }
    }

    /// Stops the node with SIGTERM. Returns false if it had to be killed.
    private boolean stops(int node) throws IOException {
        var place = places.get(node);
        place.lock.lock();
        try {
            if (!place.isRunning()) {
                return true;
            }
            var process = place.process();
            process.terminate();
            try {
                Await.until("node %d stops".formatted(node), STOP, () -> !process.isAlive());
                return true;
            } catch (Await.Overdue e) {
                process.kill();
                return false;
            }
        } finally {
            place.lock.unlock();
        }
    }

    @Override
    public List<Integer> awaitServing(Duration atMost) throws InterruptedException {
        var deadline = Deadline.in(atMost);
        while (true) {
            var running = new ArrayList<Integer>();
            for (var node = 0; node < size(); node++) {
                if (isRunning(node)) {
                    running.add(node);
                }
            }
            var silent = silent(running);
            if (silent.isEmpty() || !deadline.sleep(LOOK_EVERY)) {
                return silent;
            }
        }
    }

    /// Removes the old member before adding the new one, so the group briefly has one voter less.
    @Override
    public void replace(int node) throws IOException {
        var place = places.get(node);
        var deadline = Deadline.in(CHANGE);
        place.lock.lock();
        try {
            var _ = stops(node);
            remove(node, deadline);
            place.isMember = false;
            place.erase();
            join(node, deadline);
        } finally {
            place.lock.unlock();
        }
    }

    private void remove(int node, Deadline deadline) throws IOException {
        var name = places.get(node).name();
        while (true) {
            var asked = someoneElse(node).clientAddress();
            var members = Operator.members(asked);
            var old = members.stream().filter(m -> m.getName().equals(name)).findFirst();
            if (!members.isEmpty() && (old.isEmpty() || Operator.remove(asked, old.get()))) {
                return;
            }
            pause("node %d is removed".formatted(node), deadline);
        }
    }

    private void join(int node, Deadline deadline) throws IOException {
        var place = places.get(node);
        while (node >= voters && !announce(node)) {
            pause("node %d is announced".formatted(node), deadline);
        }
        while (!place.isMember) {
            start(node);
            var self = NodeStatus.of(place.clientAddress()).map(NodeStatus::member).orElse(0L);
            place.isMember =
                    self != 0
                            && Operator.members(someoneElse(node).clientAddress()).stream()
                                    .anyMatch(m -> m.getId() == self);
            pause("node %d has joined".formatted(node), deadline);
        }
    }

    private boolean announce(int replica) throws IOException {
        return Operator.announce(
                someoneElse(replica).clientAddress(),
                places.get(replica).raftAddress(),
                NodeHome.name(upstream(replica)));
    }

    /// Returns a running node other than `node`, preferably the leader.
    private NodeHome someoneElse(int node) throws IOException {
        var leader = leader();
        if (leader.isPresent() && leader.get() != node) {
            return places.get(leader.get());
        }
        for (var other = 0; other < size(); other++) {
            if (other != node && isRunning(other)) {
                return places.get(other);
            }
        }
        throw new IOException("no node but %d runs".formatted(node));
    }

    private static void pause(String what, Deadline deadline) throws IOException {
        try {
            if (!deadline.sleep(LOOK_EVERY)) {
                throw new IOException("not in time: " + what);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before " + what, e);
        }
    }

    @Override
    public boolean transfer(int node) throws IOException {
        var asked = leader().map(places::get).orElseGet(() -> places.get(node));
        return Operator.transfer(asked.clientAddress(), places.get(node).name());
    }

    @Override
    public Path journal(int node) {
        return places.get(node).journal();
    }

    @Override
    public Path directory(int node) {
        return places.get(node).directory();
    }

    @Override
    public Optional<Links> links() {
        return Optional.of(wiring.links());
    }

    @Override
    public Optional<Disks> disks() {
        return disks;
    }

    @Override
    public Optional<Clocks> clocks() {
        return clocks;
    }

    @Override
    public Optional<ArchiveFolder> archive() {
        return archive;
    }

    @Override
    public void close() throws IOException {
        end();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException e) {
            // The JVM is ending: the hook finds nothing left to do.
        }
    }

    /// Synchronized so that the shutdown hook waits for a cleanup in progress; the JVM must not
    /// exit halfway through it.
    private synchronized void end() throws IOException {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        for (var place : places) {
            if (place.isRunning()) {
                place.process().killWithoutWaiting();
            }
        }
        try (resources) {
            wiring.close();
        }
        watchdog.dismiss();
    }

    private void closeAtExit() {
        try {
            end();
        } catch (IOException e) {
            // The list stays, so the next start tries again.
            System.err.println("jepsen: " + e.getMessage());
        }
    }
}
