package dev.mainstay.simulator.cluster;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Member;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.MemberDigests;
import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.jepsen.cluster.arena.Operator;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.simulator.machine.Host;
import dev.mainstay.simulator.machine.Network;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// The voters of one cluster, and what an operator does with them. Its methods block a simulated
/// thread.
public record SimulatedCluster(Network network, List<SimulatedNode> nodes) {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(300);

    /// Creates hosts and folders, and starts nothing.
    ///
    /// @param clockPercents the rate of each node's monotonic clock
    public static SimulatedCluster of(
            Scheduler scheduler,
            Path folder,
            List<Integer> clockPercents,
            Map<String, String> settings)
            throws IOException {
        var nodes = new ArrayList<SimulatedNode>();
        for (int percent : clockPercents) {
            nodes.add(new SimulatedNode(scheduler, nodes.size(), percent, folder, settings));
        }
        return new SimulatedCluster(scheduler.network(), List.copyOf(nodes));
    }

    public void setStepTime(Duration time) {
        nodes.forEach(node -> node.host.setStepTime(time));
    }

    /// Starts the nodes as a new cluster, as `mainstay cluster start` does.
    public void found() throws BadConfig, IOException, InterruptedException {
        var members = new ArrayList<Member>();
        for (var node : nodes) {
            members.add(MemberAddresses.newMember(ConfigLoader.load(node.configuration())));
        }
        long group = MemberAddresses.newNumber();
        for (int i = 0; i < nodes.size(); i++) {
            new Bootstrap(members.get(i).id(), group, members).write(nodes.get(i).data());
            nodes.get(i).start();
        }
        awaitServing();
    }

    SimulatedCluster part(int from, int to) {
        return new SimulatedCluster(network, nodes.subList(from, to));
    }

    boolean has(Host host) {
        return nodes.stream().anyMatch(node -> node.host.equals(host));
    }

    public List<String> endpoints() {
        return nodes.stream().map(SimulatedNode::endpoint).toList();
    }

    /// Returns the winner of the last election, which may be down.
    SimulatedNode leader() {
        return Trace.current().leaders().reversed().stream()
                .flatMap(host -> nodes.stream().filter(node -> node.host.equals(host)))
                .findFirst()
                .orElse(nodes.getFirst());
    }

    /// Ends the simulation with a finding unless the condition comes true in time.
    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!Deadline.in(PATIENCE).await(POLL, condition)) {
            Trace.current()
                    .fail(
                            "no progress",
                            "not within %d s: %s".formatted(PATIENCE.toSeconds(), what));
        }
    }

    public void awaitServing() throws InterruptedException {
        await("all nodes serve", () -> !Operator.serve(endpoints(), List.of()).contains(false));
    }

    /// Runs statements on the leader, at least once.
    public void execute(String... statements) throws InterruptedException {
        await(statements[0], () -> tryExecute(statements));
    }

    boolean tryExecute(String... statements) {
        try {
            NodeSql.execute(leader().endpoint(), statements);
            return true;
        } catch (SQLException e) {
            Trace.current().add(statements[0] + ": " + e.getMessage());
            return false;
        }
    }

    /// Clients notice at once, because a node is not to blame for the timeouts of their sockets.
    void losePower(SimulatedNode node) {
        node.host.losePower();
        network.reset(packet -> !has(packet.from()) && packet.to().equals(node.host));
    }

    /// Loses a node with its disk, removes its member, and lets an empty node join at its address.
    void replace(SimulatedNode node) throws IOException, InterruptedException {
        node.beginOutage();
        losePower(node);
        Directories.delete(node.data());
        await(
                node + " is removed",
                () -> {
                    var asked = leader().endpoint();
                    var members = Operator.members(asked);
                    return !members.isEmpty()
                            && members.stream()
                                    .filter(member -> member.getName().equals(node.toString()))
                                    .allMatch(member -> Operator.remove(asked, member));
                });
        await(
                node + " has joined",
                () -> {
                    if (!node.process().isAlive()) {
                        node.start(
                                "--join",
                                nodes.get((nodes.indexOf(node) + 1) % nodes.size()).endpoint());
                    }
                    long self = NodeStatus.of(node.endpoint()).map(NodeStatus::member).orElse(0L);
                    return Operator.members(leader().endpoint()).stream()
                            .anyMatch(member -> member.getId() == self);
                });
        node.endOutage();
        // The list shows the member during the joint configuration, which would not survive the
        // loss of a second disk. The second of two commits comes after the final configuration.
        execute("drop schema if exists joined", "create schema joined", "drop schema joined");
    }

    /// Reports members whose data differ. The cluster must be idle.
    public void compareDigests() {
        var digests = MemberDigests.atOneIndex(endpoints(), PATIENCE);
        var damaged = MemberDigests.damaged(endpoints(), PATIENCE);
        if (!MemberDigests.areEqual(digests) || !damaged.isEmpty()) {
            Trace.current().fail("members differ", digests + " " + damaged);
        }
    }
}
