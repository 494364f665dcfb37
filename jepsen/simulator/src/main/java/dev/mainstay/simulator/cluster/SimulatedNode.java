package dev.mainstay.simulator.cluster;

import dev.mainstay.server.Main;
import dev.mainstay.simulator.machine.Host;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.simulator.machine.SimulatedProcess;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A host that runs `mainstay server`, with its folder. Faults that overlap may each take it down.
public final class SimulatedNode {

    static final int GRPC_PORT = 7401;
    static final int RAFT_PORT = 7402;

    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration COMMAND_MAX = Duration.ofMinutes(3);

    final int number;
    final Host host;
    private final Path folder;
    private @Nullable SimulatedProcess process;
    private int outages;

    /// @param number the node's number among all hosts of the simulation
    SimulatedNode(
            Scheduler scheduler,
            int number,
            int clockPercent,
            Path parent,
            Map<String, String> settings)
            throws IOException {
        this.number = number;
        host = new Host(scheduler, "n" + number, "127.0.1." + (10 + number), clockPercent);
        folder = parent.resolve(host.toString());
        var all = new TreeMap<>(settings);
        all.put("node.name", host.toString());
        all.put("node.directory", Files.createDirectories(data()).toString());
        all.put("listen.host", host.address().getHostAddress());
        Files.write(
                configuration(),
                all.entrySet().stream()
                        .map(each -> "%s = \"%s\"".formatted(each.getKey(), each.getValue()))
                        .toList());
    }

    Path configuration() {
        return folder.resolve("node.conf");
    }

    Path data() {
        return folder.resolve("data");
    }

    public String endpoint() {
        return host.address().getHostAddress() + ":" + GRPC_PORT;
    }

    SimulatedProcess process() {
        return Objects.requireNonNull(process);
    }

    /// @param options those of a first start
    void start(String... options) {
        process = launch("server", options);
    }

    private SimulatedProcess launch(String command, String... words) {
        var arguments = new ArrayList<>(List.of(command, "--config", configuration().toString()));
        arguments.addAll(1, List.of(words));
        var trace = Trace.current();
        return host.start(
                () -> {
                    trace.add("$ mainstay " + String.join(" ", arguments));
                    Main.main(arguments.toArray(String[]::new));
                },
                (_, e) -> trace.fail("uncaught exception", e));
    }

    /// Runs a command of `mainstay` on this host, and returns its exit code.
    int run(String command, String... words) throws InterruptedException {
        return awaitExit(launch(command, words));
    }

    int awaitExit(SimulatedProcess running) throws InterruptedException {
        if (!Deadline.in(COMMAND_MAX).await(POLL, () -> !running.isAlive())) {
            Trace.current().fail("no exit", "a process on %s does not end".formatted(host));
        }
        return running.exitCode();
    }

    /// Notes that the caller is about to end the process. Each call needs an [#endOutage].
    void beginOutage() {
        checkAlive();
        outages++;
    }

    void endOutage() {
        if (--outages == 0 && !process().isAlive()) {
            start();
        }
    }

    /// Reports a process that has ended although no fault has asked for it.
    public void checkAlive() {
        if (outages == 0 && process != null && !process.isAlive()) {
            var trace = Trace.current();
            var last =
                    trace.lines().reversed().stream()
                            .filter(line -> line.startsWith(" " + host + " ", line.indexOf(' ')))
                            .findFirst();
            trace.fail(
                    "exit",
                    "%s has ended with code %d: %s"
                            .formatted(host, process.exitCode(), last.orElse("")));
        }
    }

    /// Returns the stacks of the node's threads. Call this after the simulation.
    public String threadDump() {
        return process == null ? "" : process.threadDump();
    }

    @Override
    public String toString() {
        return host.toString();
    }
}
