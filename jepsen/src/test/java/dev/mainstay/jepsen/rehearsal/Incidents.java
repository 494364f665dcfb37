package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.nemesis.PeerPorts.Port;
import dev.mainstay.jepsen.rehearsal.Timeline.Action;
import dev.mainstay.jepsen.rehearsal.Timeline.Effect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;

/// What happens to the nodes, and what the manual tells the operator to do then. Each incident ends
/// when both sites are healthy, and the requests that were waiting then have ended. For one thread.
final class Incidents {

    private final Sites sites;
    private final Timeline timeline;
    private final Random random;
    private final PartialFaults faults;

    Incidents(Sites sites, Timeline timeline, long seed) {
        this.sites = sites;
        this.timeline = timeline;
        this.random = new Random(seed);
        this.faults = new PartialFaults(sites);
    }

    /// Returns every incident but the upgrade once, in a seeded order.
    ///
    /// @param only the name of the only incident to return, or `all`
    List<Action> round(String only) {
        var all = new LinkedHashMap<String, Action>();
        all.put("kill-leader", () -> kill("the leader", leader(), Effect.DISTURBS_NODES));
        all.put("kill-follower", () -> kill("a follower", follower(), Effect.DISTURBS_NODES));
        all.put(
                "kill-standby",
                () ->
                        kill(
                                "the standby's leader",
                                sites.leader(sites.standby()),
                                Effect.DISTURBS_STANDBY));
        all.put("switchover", this::switchOver);
        all.put("lose-zone", this::loseZone);
        all.put("replace", this::replace);
        all.put("switch-sites", this::switchSites);
        var hangsLeader = random.nextBoolean();
        all.put("disk-leader", () -> slowDisk(leader(), hangsLeader));
        all.put("disk-follower", () -> slowDisk(follower(), !hangsLeader));
        all.put("slow-network", () -> slowNetwork(leaderOrFollower()));
        all.put("cut-one-way", () -> cutOneWay(leaderOrFollower()));
        all.put("block-port", () -> blockPort(leaderOrFollower()));
        all.put("starve", () -> starve(leaderOrFollower()));
        if (!only.equals("all")) {
            return List.of(Objects.requireNonNull(all.get(only), only));
        }
        var round = new ArrayList<>(all.values());
        Collections.shuffle(round, random);
        return round;
    }

    /// Upgrades the standby and then the primary, node by node.
    void upgrade(Path unpacked) throws Exception {
        timeline.step("upgrade the standby", Effect.NONE, () -> upgrade(sites.standby(), unpacked));
        incident(
                "upgrade the primary",
                Effect.DISTURBS_NODES,
                () -> upgrade(sites.primary(), unpacked));
        var query = "SELECT bool_and(newest_format = cluster_format) FROM ha.upgrade_status";
        sites.awaitAnswer(sites.primary().getFirst(), query, "t");
        sites.shop()
                .run(
                        "ALTER SYSTEM SET ha.read_leases = "
                                + (random.nextBoolean() ? "'leader'" : "'all'"));
    }

    private void upgrade(List<Host> site, Path unpacked) throws Exception {
        var order = new ArrayList<>(site);
        Collections.shuffle(order, random);
        for (var host : order) {
            host.stop();
            host.install(unpacked);
            host.start();
            site.forEach(member -> sites.awaitMembers(member, Sites.ZONES));
        }
    }

    private void kill(String role, Host host, Effect effect) throws Exception {
        incident(
                "kill %s %s".formatted(role, host.name()),
                effect,
                () -> {
                    host.kill();
                    Thread.sleep(random.nextInt(2000, 10_000));
                    host.start();
                });
    }

    /// The manual promises that no transaction fails.
    void switchOver() throws Exception {
        var next = follower();
        var call = "SELECT ha.switchover('%s')".formatted(next.name());
        incident(
                "switch over to " + next.name(),
                Effect.MOVES_LEADER,
                () -> sites.awaitAnswer(next, call, next.name()));
    }

    /// The leader's zone falls silent, to its peers and to its clients. It returns either with its
    /// process as it was, or after a restart.
    private void loseZone() throws Exception {
        var host = leader();
        incident(
                "lose the zone of " + host.name(),
                Effect.DISTURBS_NODES,
                () -> {
                    var process = host.process().orElseThrow();
                    sites.isolate(host);
                    process.pause();
                    Thread.sleep(30_000);
                    if (random.nextBoolean()) {
                        process.resume();
                    } else {
                        host.kill();
                        host.start();
                    }
                    sites.heal();
                });
    }

    private void replace() throws Exception {
        var host = sites.primary().get(random.nextInt(Sites.ZONES));
        var survivor = sites.primary().get((host.number() + 1) % Sites.ZONES);
        incident(
                "replace " + host.name(),
                Effect.DISTURBS_NODES,
                () -> {
                    host.kill();
                    host.erase();
                    sites.awaitAnswer(
                            survivor, "SELECT status, reachable FROM ha.health", "critical|2");
                    var command =
                            survivor.database("postgres")
                                    .run("SELECT ha.replace_member(?)", host.name())
                                    .getFirst();
                    host.start(command.substring(command.indexOf("--join")).split(" ", -1));
                });
    }

    private void switchSites() throws Exception {
        var host = sites.standby().get(random.nextInt(Sites.ZONES));
        timeline.step(
                "switch to the site of " + host.name(),
                Effect.SWITCHES_SITES,
                () -> {
                    timeline.say(host.command("site", "switchover").replace('\n', ' '));
                    sites.noteSwitch();
                    sites.awaitHealth();
                });
        // The pools still find broken connections, but the waits count again.
        incident("reconnect to the site of " + host.name(), Effect.DISTURBS_NODES, () -> {});
    }

    private void slowDisk(Host host, boolean hangs) throws Exception {
        var each = hangs ? Duration.ofHours(1) : Duration.ofMillis(1500);
        impair(
                hangs ? "hang the disk of" : "slow the disk of",
                host,
                () -> faults.delaySyncs(host, each));
    }

    private void slowNetwork(Host host) throws Exception {
        impair("delay and lose the packets of", host, () -> faults.congest(host));
    }

    private void cutOneWay(Host host) throws Exception {
        var isOutgoing = random.nextBoolean();
        impair(
                isOutgoing ? "cut the links from" : "cut the links to",
                host,
                () -> faults.cutOneWay(host, isOutgoing));
    }

    private void blockPort(Host host) throws Exception {
        var port = random.nextBoolean() ? Port.GRPC : Port.RAFT;
        impair("block the %s port of".formatted(port), host, () -> faults.block(host, port));
    }

    private void starve(Host host) throws Exception {
        impair("starve", host, () -> faults.starve(host));
    }

    /// @param fault a method of [PartialFaults]
    private void impair(String verb, Host host, Callable<Boolean> fault) throws Exception {
        var role = host.equals(leader()) ? "the leader" : "a follower";
        var name = String.join(" ", verb, role, host.name());
        incident(
                name,
                Effect.DISTURBS_NODES,
                () -> {
                    if (!fault.call()) {
                        timeline.judge("every fault leaves evidence", false, name);
                    }
                });
    }

    private Host leader() {
        return sites.leader(sites.primary());
    }

    private Host leaderOrFollower() {
        return random.nextBoolean() ? leader() : follower();
    }

    private Host follower() {
        var followers = new ArrayList<>(sites.primary());
        followers.remove(leader());
        return followers.get(random.nextInt(followers.size()));
    }

    private void incident(String name, Effect effect, Action action) throws Exception {
        timeline.step(
                name,
                effect,
                () -> {
                    action.run();
                    sites.awaitHealth();
                    timeline.awaitBacklog();
                });
        // Further requests have queued behind the backlog. The incident does not excuse their
        // waits.
        timeline.awaitBacklog();
    }
}
