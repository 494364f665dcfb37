package dev.mainstay.server.cli.local;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.start.DirectoryLock;
import dev.mainstay.server.cli.start.IntentOptions;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.PortCheck;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Starts, stops and repairs a cluster of processes on this machine.
public final class LocalCluster {

    /// The name that stands for the node that leads at the moment.
    static final String LEADER = "leader";

    static final Duration READY = Duration.ofSeconds(60);
    private static final Duration STOP = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(25);

    private final ClusterFolder folder;
    private final NodeStarter starter;
    private final LaunchCommand launch;

    public LocalCluster(ClusterFolder folder, NodeStarter starter, LaunchCommand launch) {
        this.folder = folder;
        this.starter = starter;
        this.launch = launch;
    }

    /// Creates the cluster if there is none, starts the nodes that are not running, and returns
    /// when there is a leader and every node has answered or died.
    public int start(StartOptions options)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        long begin = System.nanoTime();
        if (!folder.isFree()) {
            folder.read();
        }
        try (var _ = DirectoryLock.take(folder.path())) {
            if (folder.isFree()) {
                new NewCluster(folder, starter, options).write(options.backup());
            } else if (options.backup() != null) {
                throw new CommandFailure(
                        folder.path() + " holds a cluster: a backup needs a new folder");
            } else if (options.standbyOf() != null) {
                throw new CommandFailure(
                        folder.path()
                                + " holds a cluster: mainstay site follow makes it a standby");
            } else {
                change(options);
            }
            if (folder.partition().heal()) {
                say("the partition is healed");
            }
            var started = nodesToStart();
            // The timeout starts only now, because restoring a large backup takes longer.
            var deadline = Deadline.in(READY);
            for (var node : started) {
                node.start();
            }
            return await(started, begin, deadline);
        }
    }

    /// Returns the nodes to start. A node that was removed from the group would only exit again.
    private List<ClusterNode> nodesToStart() throws CommandFailure, BadConfig, IOException {
        var idle = new ArrayList<ClusterNode>();
        var nodes = nodes();
        for (int k = 0; k < nodes.size(); k++) {
            var node = nodes.get(k);
            if (node.isRunning()) {
                continue;
            }
            if (isRemoved(node)) {
                say(
                        "%s was removed from the group and stays down; a new member in its place: cluster replace %d"
                                .formatted(node.name(), k));
                continue;
            }
            PortCheck.check(node.config());
            idle.add(node);
        }
        return idle;
    }

    private List<ClusterNode> participants() throws CommandFailure, BadConfig {
        return nodes().stream().filter(node -> !isRemoved(node)).toList();
    }

    private boolean isRemoved(ClusterNode node) {
        return starter.isRemoved(node.config().directory());
    }

    private void change(StartOptions options) throws CommandFailure, BadConfig, IOException {
        var description = folder.read();
        if (options.nodes() != null && options.nodes() != description.nodes()) {
            throw new CommandFailure(
                    "%s holds a cluster of %d nodes".formatted(folder.path(), description.nodes()));
        }
        if (options.basePort() != null && options.basePort() != description.basePort()) {
            throw new CommandFailure(
                    "the cluster in %s has base port %d, which is part of its members' addresses"
                            .formatted(folder.path(), description.basePort()));
        }
        if (!options.settings().isEmpty()) {
            var changed = description.with(options.settings());
            checkChange(description, changed);
            folder.configure(changed);
            folder.write(changed);
            printRestartHints();
        }
    }

    /// Validates changed settings before anything is written, because no command could read the
    /// cluster with an invalid file. Addresses must not change, because the members know each other
    /// by them.
    private void checkChange(ClusterFolder.Description before, ClusterFolder.Description after)
            throws CommandFailure, BadConfig {
        for (int k = 0; k < after.nodes(); k++) {
            var now = folder.nodeConfig(after, k).advertise();
            var was = advertised(before, k);
            if (was != null && !now.equals(was)) {
                throw new CommandFailure(
                        "the address of node %d cannot be changed: the others know it as %s:%d"
                                .formatted(k, was.host(), was.grpcPort()));
            }
        }
    }

    /// Returns null if the old configuration is no longer valid: the change may be its fix.
    private NodeConfig.@Nullable Advertise advertised(
            ClusterFolder.Description description, int k) {
        try {
            return folder.nodeConfig(description, k).advertise();
        } catch (BadConfig e) {
            return null;
        }
    }

    /// Tells the user which nodes need a restart, because settings are read only at startup.
    private void printRestartHints() throws CommandFailure, BadConfig, IOException {
        var nodes = nodes();
        for (int k = 0; k < nodes.size(); k++) {
            if (nodes.get(k).isRunning()) {
                say(
                        "%s keeps its old settings until: cluster restart %d"
                                .formatted(nodes.get(k).name(), k));
            }
        }
    }

    /// Waits for the nodes just started. Some may die: the cluster is up as long as the others have
    /// a leader, but the exit code is then 1.
    private int await(List<ClusterNode> started, long begin, Deadline deadline)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var waiting = new ArrayList<>(started);
        var dead = new ArrayList<ClusterNode>();
        var leader = "";
        while (!waiting.isEmpty() || leader.isEmpty()) {
            if (waiting.stream().anyMatch(ClusterNode::isCopying)) {
                deadline = Deadline.in(READY);
            }
            if (deadline.hasPassed()) {
                throw new CommandFailure(
                        "%s after %d s; see the journals in %s"
                                .formatted(
                                        leader.isEmpty()
                                                ? "no leader"
                                                : waiting.getFirst().name() + " is not ready",
                                        READY.toSeconds(),
                                        folder.path()));
            }
            leader = leader();
            for (var node : List.copyOf(waiting)) {
                if (!node.isRunning()) {
                    say(node.name() + " halted: " + node.lastLine());
                    dead.add(node);
                    waiting.remove(node);
                } else if (!leader.isEmpty()
                        && node.report().filter(NodeReport::isReady).isPresent()) {
                    waiting.remove(node);
                }
            }
            refuseWithoutMajority(started, dead);
            Thread.sleep(POLL);
        }
        announce(leader, begin);
        return dead.isEmpty() ? 0 : 1;
    }

    private void refuseWithoutMajority(List<ClusterNode> started, List<ClusterNode> dead)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var nodes = participants().stream().filter(node -> !node.isReplica()).toList();
        int running = 0;
        for (var node : nodes) {
            running += node.isRunning() ? 1 : 0;
        }
        if (!dead.isEmpty() && running <= nodes.size() / 2) {
            started.removeAll(dead);
            stop(started);
            throw new CommandFailure("the cluster cannot start. " + LocalRecovery.NO_MAJORITY_HINT);
        }
    }

    /// Returns the name of the node that leads and serves, or "". A leader that was just cut off
    /// does not count, although it has not noticed yet.
    private String leader() throws CommandFailure, BadConfig, IOException {
        for (var node : nodes()) {
            if (node.state() == OsProcess.State.RUNNING) {
                var report = node.report();
                if (report.isPresent()
                        && report.get().role().endsWith("leader")
                        && report.get().isReady()
                        && !folder.partition().isInMinority(node, participants())) {
                    return node.name();
                }
            }
        }
        return "";
    }

    private void announce(String leader, long begin) throws CommandFailure, BadConfig {
        var nodes = participants();
        var endpoints = String.join(",", nodes.stream().map(ClusterNode::grpcAddress).toList());
        say(
                "cluster of %d ready after %.1f s, leader %s, data in %s"
                        .formatted(
                                nodes.size(),
                                (System.nanoTime() - begin) / 1e9,
                                leader,
                                folder.path()));
        var sql = String.join(",", nodes.stream().map(LocalCluster::sqlAddress).toList());
        var reports = nodes.stream().flatMap(node -> node.report().stream()).toList();
        boolean isFenced = reports.stream().anyMatch(NodeReport::isFenced);
        boolean isReadOnly =
                isFenced
                        || reports.stream().anyMatch(report -> report.role().startsWith("standby"));
        say(
                "SQL       psql 'postgresql://postgres@"
                        + sql
                        + (isReadOnly ? "/'" : "/?target_session_attrs=read-write'"));
        if (!isReadOnly) {
            say("Java SDK  jdbc:mainstay://" + sql + "/postgres?user=postgres");
        }
        say(
                "keys      etcdctl --endpoints="
                        + endpoints
                        + (isReadOnly ? " get hello" : " put hello world"));
        say("watch     bin/mainstay status --endpoints " + endpoints);
        say("health    http://" + httpAddress(nodes.getFirst()) + "/cluster");
        say("console   http://" + httpAddress(nodes.getFirst()) + "/console/");
        if (isFenced) {
            say("The cluster is fenced, and takes no writes: see mainstay site --help");
        }
        for (var node : nodes) {
            if (node.report().filter(NodeReport::isDiskFull).isPresent()) {
                say(NodeReport.nearlyFull(node.name()));
            }
        }
    }

    private static String sqlAddress(ClusterNode node) {
        var at = node.config().advertise();
        return MemberAddresses.join(at.host(), at.sqlPort());
    }

    private static String httpAddress(ClusterNode node) {
        var at = node.config().advertise();
        return MemberAddresses.join(at.host(), at.httpPort());
    }

    int status() throws CommandFailure, BadConfig, IOException {
        int exitCode = new NodeTable(participants()).print();
        for (var node : nodes()) {
            if (isRemoved(node)) {
                say(node.name() + " was removed from the cluster");
            }
        }
        return printPartition() && exitCode == 0 ? NodeReport.DEGRADED : exitCode;
    }

    int partition(List<ClusterNode> side)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        folder.partition().cutOff(side, nodes());
        printPartition();
        return 0;
    }

    /// Prints the sides of the partition, and returns whether there is one.
    private boolean printPartition() throws CommandFailure, BadConfig {
        var sides = folder.partition().describe(participants());
        if (!sides.isEmpty()) {
            say("partitioned until cluster heal: " + sides);
        }
        return !sides.isEmpty();
    }

    int stop() throws CommandFailure, BadConfig, IOException, InterruptedException {
        return stop(nodes());
    }

    /// Sends SIGTERM to all nodes, and SIGKILL to those that still run after the timeout.
    int stop(List<ClusterNode> nodes) throws CommandFailure, IOException, InterruptedException {
        for (var node : nodes) {
            var process = node.process();
            if (process.isPresent()) {
                process.get().signal("TERM");
                // A paused process handles the signal only once it continues.
                process.get().signal("CONT");
            }
        }
        var deadline = Deadline.in(STOP);
        for (var node : nodes) {
            while (node.isRunning() && !deadline.hasPassed()) {
                Thread.sleep(POLL);
            }
            if (node.isRunning()) {
                say(node.name() + " did not stop in " + STOP.toSeconds() + " s: killed");
            }
            kill(node);
        }
        return 0;
    }

    int kill(ClusterNode node) throws CommandFailure, IOException, InterruptedException {
        var process = node.process();
        if (process.isPresent()) {
            process.get().signal("KILL");
        }
        while (node.isRunning()) {
            Thread.sleep(POLL);
        }
        node.forget();
        return 0;
    }

    int restart(ClusterNode node)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        long begin = System.nanoTime();
        var deadline = Deadline.in(READY);
        stop(List.of(node));
        PortCheck.check(node.config());
        node.start();
        awaitAnswer(node, deadline);
        say("%s runs after %.1f s".formatted(node.name(), (System.nanoTime() - begin) / 1e9));
        return 0;
    }

    static NodeReport awaitAnswer(ClusterNode node, Deadline deadline)
            throws CommandFailure, IOException, InterruptedException {
        while (!deadline.hasPassed()) {
            if (!node.isRunning()) {
                throw new CommandFailure(node.name() + " halted: " + node.lastLine());
            }
            var report = node.report();
            if (report.isPresent()) {
                return report.get();
            }
            Thread.sleep(POLL);
        }
        throw new CommandFailure(
                node.name() + " does not answer after " + READY.toSeconds() + " s");
    }

    /// Brings the node back as a new member with an empty disk. Its old member is removed before
    /// anything is erased, so nothing is lost if the removal fails, and the command can be repeated
    /// at any point.
    int replace(ClusterNode node)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        long begin = System.nanoTime();
        try (var _ = DirectoryLock.take(folder.path())) {
            requireMajorityWithout(node);
            stop(List.of(node));
            try (var remote = awaitLeader(node.name()).adminAsMember()) {
                remote.remove(node.name());
                var self = rejoin(node, remote);
                say(
                        "%s is back as member %s after %.1f s"
                                .formatted(
                                        node.name(), self.id(), (System.nanoTime() - begin) / 1e9));
            }
        }
        return 0;
    }

    /// See [LocalJoin#rejoin].
    Member rejoin(ClusterNode node, RemoteAdmin remote)
            throws CommandFailure, IOException, InterruptedException {
        return new LocalJoin(folder, starter, launch).rejoin(node, remote);
    }

    /// See [LocalJoin#add].
    int add(@Nullable String replicaOf)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var _ = folder.read();
        try (var _ = DirectoryLock.take(folder.path())) {
            var node = new LocalJoin(folder, starter, launch).add(replicaOf, awaitLeader(""));
            say(
                    "%s is a %s: psql postgresql://postgres@%s"
                            .formatted(
                                    node.name(),
                                    replicaOf == null ? "voter" : "replica",
                                    sqlAddress(node)));
        }
        return 0;
    }

    int recover(ClusterNode node, IntentOptions intent, boolean isAgreed)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        try (var _ = DirectoryLock.take(folder.path())) {
            return new LocalRecovery(this, folder, starter)
                    .recover(node, nodes(), intent, isAgreed);
        }
    }

    private void requireMajorityWithout(ClusterNode node)
            throws CommandFailure, BadConfig, IOException {
        var running = new ArrayList<ClusterNode>();
        for (var other : nodes()) {
            if (!other.name().equals(node.name()) && other.state() == OsProcess.State.RUNNING) {
                running.add(other);
            }
        }
        var names = running.stream().map(ClusterNode::name).collect(Collectors.toSet());
        var voters = new HashSet<>(members(running));
        nodes().stream()
                .filter(ClusterNode::isReplica)
                .map(ClusterNode::name)
                .forEach(voters::remove);
        requireMajority(node.name(), voters, names);
    }

    /// Refuses unless a majority of the members runs without this one; otherwise the cluster would
    /// stop serving, and could not remove the member either. A running node that is not a member,
    /// as after an interrupted replacement, does not count.
    static void requireMajority(String without, Set<String> members, Set<String> running)
            throws CommandFailure {
        long count = running.stream().filter(members::contains).count();
        if (count * 2 <= members.size()) {
            throw new CommandFailure(
                    "cannot replace %s now: without it %d of %d members run, which is no majority"
                            .formatted(without, count, members.size()));
        }
    }

    /// Returns the members' names according to the first node that answers. If none answers,
    /// returns all nodes of the folder, including removed ones.
    private Set<String> members(List<ClusterNode> asked) throws CommandFailure, BadConfig {
        for (var node : asked) {
            try (var remote = node.admin()) {
                var names = remote.names();
                if (!names.isEmpty()) {
                    return names;
                }
                // This node has not been added yet, and knows no members.
            } catch (CommandFailure e) {
                // The next one may answer.
            }
        }
        return nodes().stream().map(ClusterNode::name).collect(Collectors.toSet());
    }

    /// Waits for a leader among the other nodes, which need an election if `except` was their
    /// leader.
    private ClusterNode awaitLeader(String except)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var deadline = Deadline.in(STOP);
        while (!deadline.hasPassed()) {
            var leader = leader();
            for (var node : nodes()) {
                if (node.name().equals(leader) && !leader.equals(except)) {
                    return node;
                }
            }
            Thread.sleep(POLL);
        }
        throw new CommandFailure(
                except.isEmpty()
                        ? "the cluster has no leader: see cluster status"
                        : "the other nodes have no leader: start them first");
    }

    int destroy() throws CommandFailure, BadConfig, IOException, InterruptedException {
        folder.read();
        for (var node : nodes()) {
            kill(node);
        }
        folder.delete();
        return 0;
    }

    /// Returns the node that a user calls `n2`, `2` or `leader`. Waits for an election to end.
    ClusterNode node(String name)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (name.equals(LEADER)) {
            return awaitLeader("");
        }
        if (!name.matches("n?\\d{1,9}")) {
            throw noSuchNode(name);
        }
        return node(Integer.parseInt(name.replace("n", "")));
    }

    private CommandFailure noSuchNode(String name) throws CommandFailure, BadConfig {
        return new CommandFailure(
                "there is no node %s: say n0 to n%d, or leader"
                        .formatted(name, nodes().size() - 1));
    }

    ClusterNode node(int number) throws CommandFailure, BadConfig {
        var nodes = nodes();
        if (number < 0 || number >= nodes.size()) {
            throw noSuchNode("n" + number);
        }
        return nodes.get(number);
    }

    List<ClusterNode> nodes() throws CommandFailure, BadConfig {
        return folder.nodes(launch);
    }

    private static void say(String line) {
        Terminal.print(line);
    }
}
