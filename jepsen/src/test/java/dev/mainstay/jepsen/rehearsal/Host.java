package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.arena.RunResources;
import dev.mainstay.jepsen.disk.DiskLatency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One host: its installed package, its `node.conf` and its node. One thread changes it, and any
/// may look at it.
final class Host {

    static final int PORTS = 4;
    private static final Duration COMMAND = Duration.ofMinutes(10);
    // The time that the package's systemd unit allows.
    private static final Duration STOP = Duration.ofSeconds(60);

    private final int number;
    private final int sqlPort;
    private final Path folder;
    private final RunResources resources;
    private final DiskLatency disk;
    private volatile Path installed;
    private volatile Optional<NodeProcess> process = Optional.empty();

    Host(int number, int sqlPort, Path run, Path installed, RunResources resources)
            throws IOException {
        this.number = number;
        this.sqlPort = sqlPort;
        this.folder = run.resolve(name());
        this.installed = installed;
        this.resources = resources;
        disk = new DiskLatency(file("disk"));
    }

    int number() {
        return number;
    }

    String name() {
        return "n" + number;
    }

    int sqlPort() {
        return sqlPort;
    }

    int httpPort() {
        return sqlPort + 3;
    }

    /// Returns the gRPC address, as other hosts know it.
    String peerAddress() {
        return name() + ":" + (sqlPort + 1);
    }

    DiskLatency disk() {
        return disk;
    }

    Path data() {
        return folder.resolve("data");
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    Path journal() {
        return file("journal.log");
    }

    /// Returns a database of this node, for a superuser on the host itself.
    Database database(String name) {
        return new Database("127.0.0.1:%d/%s?sslmode=disable".formatted(sqlPort, name));
    }

    /// @param settings lines of `node.conf`
    /// @param hosts lines of the host's own `/etc/hosts`
    void configure(List<String> settings, List<String> hosts) throws IOException {
        Files.createDirectories(data());
        var lines = new ArrayList<>(settings);
        lines.add("node.name = " + name());
        lines.add("node.directory = \"%s\"".formatted(data()));
        lines.add("listen.host = 127.0.0.1");
        lines.add("listen.sql_port = " + sqlPort);
        lines.add("advertise.host = " + name());
        Files.write(file("node.conf"), lines);
        Files.write(file("hosts"), hosts);
    }

    /// Replaces the package of a stopped node, and sets the old version's journal aside.
    void install(Path unpacked) throws IOException {
        if (Files.exists(journal())) {
            Files.move(journal(), file("journal-before-upgrade.log"));
        }
        installed = unpacked;
        // The warm-up of a standby would take the processors from the nodes that serve.
        addSetting("startup.warm_up = false");
    }

    void addSetting(String line) throws IOException {
        Files.writeString(file("node.conf"), line + "\n", StandardOpenOption.APPEND);
    }

    /// @param options those of a first start, if any
    void start(String... options) throws IOException {
        // The node stays in this session. Linux gives each session an equal share of busy
        // processors, so the leader would get no more than a standby that only compiles.
        // The suite's threads go first: they stand for the network and the application's hosts,
        // which would not queue for a node's processors.
        var line = new ArrayList<>(List.of("nice", "-n", "5"));
        line.addAll(line("server"));
        line.addAll(List.of(options));
        var builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().putAll(environment());
        builder.environment().putAll(disk.environment());
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(journal().toFile()));
        var started = new NodeProcess(builder.start().pid());
        resources.note(started);
        process = Optional.of(started);
    }

    /// Returns the process, unless the node was stopped or killed. It may have ended by itself.
    Optional<NodeProcess> process() {
        return process;
    }

    void stop() throws IOException {
        var running = process.orElseThrow();
        process = Optional.empty();
        running.terminate();
        Await.until(name() + " stops", STOP, () -> !running.isAlive());
    }

    void kill() {
        var running = process;
        process = Optional.empty();
        running.ifPresent(NodeProcess::kill);
    }

    void erase() throws IOException {
        Directories.delete(data());
        Files.createDirectories(data());
    }

    /// Runs a command of `mainstay` with this host's `node.conf`, and returns its output.
    String command(String... words) throws IOException {
        var ran = ExternalCommand.run(line(words), environment(), "", COMMAND);
        if (!ran.succeeded()) {
            throw new IOException(
                    "mainstay %s on %s: %s%s"
                            .formatted(String.join(" ", words), name(), ran.out(), ran.err()));
        }
        return ran.out().strip();
    }

    private List<String> line(String... words) {
        var line = new ArrayList<>(List.of(installed.resolve("bin/mainstay").toString()));
        line.addAll(List.of(words));
        line.addAll(List.of("--config", file("node.conf").toString()));
        return line;
    }

    private Map<String, String> environment() {
        return Map.of("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + file("hosts"));
    }
}
