package dev.mainstay.jepsen.rehearsal;

import static java.util.stream.Collectors.joining;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.Ports;
import dev.mainstay.jepsen.cluster.arena.RunResources;
import dev.mainstay.jepsen.cluster.link.RelayWiring;
import dev.mainstay.jepsen.nemesis.Links;
import dev.mainstay.support.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Two sites with a host in each of three zones, set up as the manual describes, and a spare host
/// for a restore. One thread changes them, and any may look at them.
final class Sites implements AutoCloseable {

    static final int ZONES = 3;
    static final String DATABASE = "shop";
    static final String ARCHIVE = "s3://" + S3Server.BUCKET + "/shop";
    static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int HOSTS = 2 * ZONES + 1;
    private static final Duration BETWEEN_ZONES = Duration.ofNanos(750_000);
    private static final Duration BETWEEN_SITES = Duration.ofMillis(10);

    private final Path folder;
    private final RelayWiring wiring;
    private final List<Host> hosts = new ArrayList<>();
    private volatile boolean isSwitched;

    /// Configures the hosts, and starts no node.
    Sites(Path folder, Path installed, S3Server s3, RunResources resources) throws IOException {
        this.folder = folder;
        var base = Ports.freeBlock(HOSTS * Host.PORTS);
        wiring =
                RelayWiring.open(
                        HOSTS, n -> List.of(base + n * Host.PORTS + 1, base + n * Host.PORTS + 2));
        wiring.links().latency(BETWEEN_ZONES);
        heal();
        var rules =
                List.of(
                        "host all postgres 127.0.0.1/32 trust",
                        "hostssl all all all scram-sha-256");
        Files.write(folder.resolve("pg_hba.conf"), rules);
        var key = Files.writeString(folder.resolve("archive.key"), "0123456789abcdef".repeat(4));
        var settings =
                List.of(
                        "memory.total = 1GiB",
                        // Cached segments of the default size would hide a leak of 96 MiB.
                        "log.segment_bytes = %dMiB".formatted(Usage.SEGMENT_MIB),
                        "security.hba_file = \"%s\"".formatted(folder.resolve("pg_hba.conf")),
                        "archive.key_file = \"%s\"".formatted(key),
                        "archive.s3.endpoint = \"%s\"".formatted(s3.endpoint()),
                        "archive.s3.credentials_file = \"%s\"".formatted(s3.credentials()));
        for (var number = 0; number < HOSTS; number++) {
            var names = new ArrayList<>(List.of("127.0.0.1 localhost"));
            for (var other = 0; other < HOSTS; other++) {
                names.add(wiring.address(number, other) + " n" + other);
            }
            var host = new Host(number, base + number * Host.PORTS, folder, installed, resources);
            host.configure(settings, names);
            hosts.add(host);
        }
    }

    void startPrimary() throws IOException {
        var first = primary().getFirst();
        first.start("--init", "--tls");
        awaitMembers(first, 1);
        Files.copy(first.data().resolve("tls/ca.crt"), authority());
        for (var zone = 1; zone < ZONES; zone++) {
            primary().get(zone).start("--join", first.peerAddress(), "--token", token());
            awaitMembers(primary().get(zone), zone + 1);
        }
    }

    void startStandby() throws IOException {
        var first = standby().getFirst();
        var source = primary().getFirst().peerAddress();
        first.start("--standby-of", source, "--token", token());
        awaitMembers(first, 1);
        for (var zone = 1; zone < ZONES; zone++) {
            var host = standby().get(zone);
            host.start("--standby-of", source, "--join", first.peerAddress(), "--token", token());
            awaitMembers(host, zone + 1);
        }
    }

    private String token() throws IOException {
        return primary().getFirst().command("token");
    }

    void awaitMembers(Host host, int count) {
        awaitAnswer(host, "SELECT members, reachable FROM ha.health", count + "|" + count);
    }

    /// Waits until every node of both sites says that all is well.
    void awaitHealth() {
        var query =
                "SELECT status, reachable, CASE WHEN status NOT IN ('ok', 'standby') THEN detail"
                        + " ELSE '' END FROM ha.health";
        primary().forEach(host -> awaitAnswer(host, query, "ok|3|"));
        standby().forEach(host -> awaitAnswer(host, query, "standby|3|"));
    }

    void awaitAnswer(Host host, String query, String answer) {
        var database = host.database("postgres");
        Await.until(
                "%s answers %s with %s".formatted(host.name(), query, answer),
                PATIENCE,
                () -> {
                    if (!host.process().map(NodeProcess::isAlive).orElse(false)) {
                        throw new IllegalStateException(host.name() + " has ended by itself");
                    }
                    return database.peek(query).equals(answer);
                },
                () -> database.peek(query));
    }

    List<Host> primary() {
        return site(isSwitched ? 1 : 0);
    }

    List<Host> standby() {
        return site(isSwitched ? 0 : 1);
    }

    private List<Host> site(int number) {
        return hosts.subList(number * ZONES, (number + 1) * ZONES);
    }

    List<Host> all() {
        return hosts.subList(0, 2 * ZONES);
    }

    Host spare() {
        return hosts.getLast();
    }

    void noteSwitch() {
        isSwitched = !isSwitched;
    }

    /// Returns the leader of a healthy site.
    Host leader(List<Host> site) {
        var query = "SELECT name FROM ha.members WHERE role LIKE '%leader'";
        var found = new ArrayList<Host>();
        Await.until(
                "the site has a leader",
                PATIENCE,
                () -> {
                    var name = site.getFirst().database("postgres").peek(query);
                    return found.addAll(site.stream().filter(h -> h.name().equals(name)).toList());
                });
        return found.getFirst();
    }

    /// Returns the file with which clients verify the nodes.
    Path authority() {
        return folder.resolve("ca.crt");
    }

    /// Returns the hosts of both sites as JDBC lists them, with those of a zone first in their
    /// site.
    String jdbcHosts(int zone) {
        var order = new ArrayList<Host>();
        for (var number = 0; number < 2; number++) {
            var site = new ArrayList<>(site(number));
            Collections.rotate(site, -zone);
            order.addAll(site);
        }
        return order.stream().map(host -> "127.0.0.1:" + host.sqlPort()).collect(joining(","));
    }

    /// Returns a connection string of libpq with the hosts of both sites.
    String conninfo() {
        return "host=%s port=%s dbname=%s connect_timeout=2"
                .formatted(
                        all().stream().map(_ -> "127.0.0.1").collect(joining(",")),
                        all().stream().map(host -> "" + host.sqlPort()).collect(joining(",")),
                        DATABASE);
    }

    /// Returns the shop's database on the leader, wherever that is.
    Database shop() {
        return new Database(
                "%s/%s?targetServerType=primary&sslResponseTimeout=2000"
                        .formatted(jdbcHosts(0), DATABASE));
    }

    /// Returns the links between the hosts, by their numbers. [#heal] restores them.
    Links links() {
        return wiring.links();
    }

    /// Cuts all links of a host, until [#heal].
    void isolate(Host host) {
        for (var other = 0; other < HOSTS; other++) {
            if (other != host.number()) {
                wiring.links().cut(host.number(), other);
                wiring.links().cut(other, host.number());
            }
        }
    }

    void heal() throws IOException {
        wiring.links().heal();
        for (var near = 0; near < ZONES; near++) {
            for (var far = ZONES; far < 2 * ZONES; far++) {
                wiring.links().delay(near, far, BETWEEN_SITES, Duration.ZERO);
                wiring.links().delay(far, near, BETWEEN_SITES, Duration.ZERO);
            }
        }
    }

    @Override
    public void close() throws IOException {
        hosts.forEach(Host::kill);
        wiring.close();
    }
}
