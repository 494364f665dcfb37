package dev.mainstay.jepsen.cluster.arena;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.link.Wiring;
import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One node's files, ports and, while it runs, its process. Hold [#lock] to start, stop or change
/// it.
final class NodeHome {

    final ReentrantLock lock = new ReentrantLock();
    private final int number;
    private final ArenaBuilder plan;
    private final NodeLaunch launch;
    private final Wiring wiring;
    private final RunResources leftOvers;
    private final Path folder;
    private final NodePorts ports;
    // Volatile, so that it can be read without the lock while a long change of the node runs.
    private volatile @Nullable NodeProcess process;
    // True once the node has been seen to be a member of the group. Guarded by lock.
    boolean isMember;

    NodeHome(
            int number,
            ArenaBuilder plan,
            Path home,
            NodePorts ports,
            Wiring wiring,
            RunResources leftOvers) {
        this.number = number;
        this.plan = plan;
        this.launch = plan.launch();
        this.wiring = wiring;
        this.leftOvers = leftOvers;
        this.folder = home.resolve(name(number));
        this.ports = ports;
    }

    static String name(int node) {
        return "n" + node;
    }

    String name() {
        return name(number);
    }

    String clientAddress() {
        return wiring.clientHost(number) + ":" + ports.grpc(number);
    }

    String sqlAddress() {
        return wiring.clientHost(number) + ":" + ports.sql(number);
    }

    /// Returns the address by which other nodes reach this node.
    String peerAddress() {
        return name() + ":" + ports.grpc(number);
    }

    String raftAddress() {
        return name() + ":" + ports.raft(number);
    }

    Path journal() {
        return folder.resolve("journal.log");
    }

    Path directory() {
        return plan.dataDirectory(number, folder.resolve("data"));
    }

    boolean isRunning() {
        var running = process;
        return running != null && running.isAlive();
    }

    NodeProcess process() {
        var running = process;
        if (running == null) {
            throw new IllegalStateException("node %d does not run".formatted(number));
        }
        return running;
    }

    /// Writes the node's configuration and hosts files.
    void configure() throws IOException {
        Files.createDirectories(folder);
        Files.createDirectories(directory());
        var lines = new ArrayList<String>();
        settings().forEach((key, value) -> lines.add("%s = \"%s\"".formatted(key, value)));
        Files.write(configuration(), lines);
        Files.write(hosts(), hostLines());
    }

    private Map<String, String> settings() {
        var all = plan.settings(number);
        all.put("node.name", name());
        all.put("node.directory", directory().toAbsolutePath().toString());
        all.put("listen.host", wiring.listenHost());
        all.put("listen.sql_port", Integer.toString(ports.sql(number)));
        all.put("advertise.host", name());
        all.put("security.insecure", "true");
        return all;
    }

    private List<String> hostLines() {
        var lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (var other = 0; other < plan.nodes(); other++) {
            lines.add(wiring.address(number, other) + " " + name(other));
        }
        return lines;
    }

    /// Fills the data directory by `mainstay restore`.
    void restore(List<String> arguments) throws IOException {
        var words =
                new ArrayList<>(
                        List.of("restore", "--copy", "--config", configuration().toString()));
        words.addAll(arguments);
        var _ = launch.run(jvmOptions(), words);
    }

    private List<String> jvmOptions() {
        var options = new ArrayList<>(List.of("-Djdk.net.hosts.file=" + hosts()));
        options.add("-D" + CrashPoint.PROPERTY + "=" + folder);
        options.addAll(plan.jvmOptions(number));
        return options;
    }

    /// Starts the process.
    ///
    /// @param arguments after `server --config FILE`
    void launch(String... arguments) throws IOException {
        var environment = new HashMap<String, String>();
        environment.putAll(plan.environment(number));
        var words = new ArrayList<>(List.of("--config", configuration().toString()));
        words.addAll(List.of(arguments));
        var line = new ArrayList<>(wiring.prefix(number));
        // A separate session keeps Ctrl-C from the node, so that the suite can end the run in
        // order.
        line.add("setsid");
        line.addAll(launch.line(jvmOptions(), environment, words));
        var builder = new ProcessBuilder(line).directory(folder.toFile());
        builder.environment().keySet().removeIf(NodeHome::isUserOverride);
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(journal().toFile()));
        var started = new NodeProcess(builder.start().pid());
        process = started;
        leftOvers.note(started);
    }

    /// Returns true for variables by which users configure their own nodes, such as the log level
    /// and format. The suite must be able to parse its nodes' logs.
    static boolean isUserOverride(String variable) {
        return variable.startsWith("MAINSTAY_");
    }

    /// Empties the node's directory; the directory itself may be a mounted disk.
    void erase() throws IOException {
        try (var entries = Files.newDirectoryStream(directory())) {
            for (var entry : entries) {
                Directories.delete(entry);
            }
        }
    }

    private Path configuration() {
        return folder.resolve("node.conf");
    }

    private Path hosts() {
        return folder.resolve("hosts");
    }
}
