package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.cluster.arena.EmptyHosts;
import dev.mainstay.jepsen.disk.DiskLatency;
import dev.mainstay.jepsen.nemesis.Links;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three hosts for `bench/failover`, each with the installed etcd, Patroni and PostgreSQL. The
/// resource `patroni.yml` configures Patroni, and etcd has its defaults. The ports are the usual
/// ones, which are free in a new network namespace.
final class PatroniHosts implements HaCluster {

    /// A system's name: the mode, then optionally `ttl`, `loop_wait` and `retry_timeout`.
    static final Pattern NAME =
            Pattern.compile("patroni(-strict|-async)?(?:@(\\d+)/(\\d+)/(\\d+))?");

    /// These versions get etcd's older API. Through the newer one, a leader that wakes from a
    /// freeze overwrites its successor's leader key, a bug that Patroni has since fixed.
    private static final Pattern OLD_VERSION = Pattern.compile("patroni (2\\..*|3\\.0\\.[0-2])");

    private static final int PATRONI = 8008;
    private static final int ETCD = 2379;
    private static final Duration COMMAND = Duration.ofMinutes(1);
    private static final String INSTALL =
            "on Debian, run: apt-get install patroni python3-etcd etcd-server postgresql";

    /// A host's first process. The arguments are the host's folder, name and address, and two
    /// options of etcd. The shell stays, to reap the processes that lose their parent.
    private static final String BOOT =
            """
            chown postgres . && chown -R postgres "$1" && cd "$1" || exit
            as='setpriv --reuid postgres --regid postgres --clear-groups'
            $as etcd --name "$2" --data-dir etcd "$4" $5 \\
                --listen-peer-urls "http://$3:2380" --initial-advertise-peer-urls "http://$3:2380" \\
                --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$3:2379" &
            HOME=$1 $as patroni patroni.yml
            exit
            """;

    private final EmptyHosts hosts;
    private final List<DiskLatency> disks;
    private final boolean isSynchronous;
    private final boolean usesOldApi;
    private final NodeProcess[] firstProcesses = new NodeProcess[HOSTS];
    private final HttpClient http =
            HttpClient.newBuilder()
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();

    private PatroniHosts(boolean isSynchronous) throws IOException {
        usesOldApi = OLD_VERSION.matcher(version("patroni")).matches();
        hosts = EmptyHosts.open(HOSTS);
        disks = HaCluster.disksIn(hosts.home());
        this.isSynchronous = isSynchronous;
    }

    /// Returns the versions of the programs, or says what to install.
    static String versions() throws IOException {
        var postgres = PostgresServers.programs().resolve("postgres").toString();
        return String.join(", ", version("patroni"), version("etcd"), version(postgres));
    }

    private static String version(String program) throws IOException {
        var ran = ExternalCommand.run(List.of("env", program, "--version"), COMMAND);
        if (!ran.succeeded()) {
            throw new IOException("%s is missing or does not run; %s".formatted(program, INSTALL));
        }
        return ran.out().lines().findFirst().orElse(program);
    }

    /// Boots the hosts, and returns without waiting for a leader.
    ///
    /// @param name matches [#NAME]
    static PatroniHosts start(String name) throws IOException {
        var parts = NAME.matcher(name).results().findFirst().orElseThrow();
        boolean isSynchronous = !"-async".equals(parts.group(1));
        var settings =
                Map.of(
                        "synchronous", "" + isSynchronous,
                        "strict", "" + "-strict".equals(parts.group(1)),
                        "ttl", Objects.requireNonNullElse(parts.group(2), "30"),
                        "loop_wait", Objects.requireNonNullElse(parts.group(3), "10"),
                        "retry_timeout", Objects.requireNonNullElse(parts.group(4), "10"));
        // If the rest fails, the hosts' shutdown hook removes them.
        var cluster = new PatroniHosts(isSynchronous);
        for (int host = 0; host < HOSTS; host++) {
            cluster.configure(host, settings);
            cluster.restart(host);
        }
        return cluster;
    }

    private void configure(int host, Map<String, String> settings) throws IOException {
        var values = new HashMap<>(settings);
        values.put("password", PASSWORD);
        values.put("name", name(host));
        values.put("address", peerAddress(host));
        values.put("api", usesOldApi ? "etcd" : "etcd3");
        values.put("etcd", all(other -> peerAddress(other) + ":" + ETCD));
        values.put("programs", PostgresServers.programs().toString());
        values.put("folder", Files.createDirectories(folder(host)).toString());
        try (var template = PatroniHosts.class.getResourceAsStream("patroni.yml")) {
            var text = new String(template.readAllBytes(), StandardCharsets.UTF_8);
            for (var value : values.entrySet()) {
                text = text.replace("{" + value.getKey() + "}", value.getValue());
            }
            Files.writeString(folder(host).resolve("patroni.yml"), text);
        }
    }

    private static String all(IntFunction<String> ofHost) {
        return IntStream.range(0, HOSTS).mapToObj(ofHost).collect(Collectors.joining(","));
    }

    private static String name(int host) {
        return "n" + host;
    }

    private Path folder(int host) {
        return hosts.home().resolve(name(host));
    }

    private String peerAddress(int host) {
        return hosts.wiring().address(host, host);
    }

    @Override
    public String sqlAddress(int host) {
        return hosts.wiring().clientHost(host) + ":5432";
    }

    @Override
    public Links links() {
        return hosts.wiring().links();
    }

    /// Requires three healthy members of etcd and two streaming standbys. In synchronous mode, etcd
    /// must also name the synchronous standby, or Patroni would promote none.
    @Override
    public Optional<Integer> leaderIfHealthy() {
        for (int host = 0; host < HOSTS; host++) {
            if (!firstProcesses[host].isAlive()) {
                throw new IllegalStateException(
                        "Patroni on %s has ended. If it lacks a module: %s"
                                .formatted(name(host), INSTALL));
            }
        }
        var leaders = answering(PATRONI, "/primary");
        boolean isHealthy =
                leaders.size() == 1
                        && answering(PATRONI, "/replica").size() == HOSTS - 1
                        && (!isSynchronous || answering(PATRONI, "/synchronous").size() == 1)
                        && answering(ETCD, "/health").size() == HOSTS
                        && hasAllStandbys(leaders.getFirst());
        return isHealthy ? Optional.of(leaders.getFirst()) : Optional.empty();
    }

    @Override
    public int follower(int leader) {
        return answering(PATRONI, isSynchronous ? "/synchronous" : "/replica").getFirst();
    }

    @Override
    public List<DiskLatency> disks() {
        return disks;
    }

    private List<Integer> answering(int port, String path) {
        return IntStream.range(0, HOSTS).filter(h -> isOk(request(h, port, path))).boxed().toList();
    }

    private HttpRequest.Builder request(int host, int port, String path) {
        var url = "http://%s:%d%s".formatted(hosts.wiring().clientHost(host), port, path);
        return HttpRequest.newBuilder(URI.create(url)).timeout(ANSWER);
    }

    private boolean isOk(HttpRequest.Builder request) {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode()
                    == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean hasAllStandbys(int leader) {
        var query =
                "select count(*) = 2 and count(*) filter (where sync_state = 'sync') = %d"
                                .formatted(isSynchronous ? 1 : 0)
                        + " from pg_stat_replication where state = 'streaming'";
        return holds(host -> host == leader, query);
    }

    @Override
    public List<Long> pids(int host) {
        return ProcessHandle.of(firstProcesses[host].pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .map(ProcessHandle::pid)
                .toList();
    }

    @Override
    public void kill(int host) {
        firstProcesses[host].kill();
    }

    @Override
    public void restart(int host) throws IOException {
        var members = all(other -> "%s=http://%s:2380".formatted(name(other), peerAddress(other)));
        var line = new ArrayList<>(List.of("env"));
        disks.get(host).environment().forEach((name, value) -> line.add(name + "=" + value));
        line.addAll(
                List.of(
                        "sh",
                        "-c",
                        BOOT,
                        "host",
                        folder(host).toString(),
                        name(host),
                        peerAddress(host),
                        "--initial-cluster=" + members,
                        usesOldApi ? "--enable-v2" : ""));
        firstProcesses[host] = hosts.boot(host, line, journal(host));
    }

    /// Sends the request of `patronictl switchover`, and lets Patroni choose the successor.
    @Override
    public void switchOver(int leader) throws IOException, InterruptedException {
        var body = HttpRequest.BodyPublishers.ofString("{\"leader\": \"" + name(leader) + "\"}");
        var request = request(leader, PATRONI, "/switchover").timeout(COMMAND).POST(body).build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        // With 503, Patroni has only stopped waiting for the result.
        if (response.statusCode() != 200 && !response.body().contains("status unknown")) {
            throw new IOException("Patroni does not switch over: " + response.body());
        }
    }

    @Override
    public Path journal(int host) {
        return folder(host).resolve("journal.log");
    }

    @Override
    public boolean isSynchronous() {
        return isSynchronous;
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        hosts.close();
    }
}
