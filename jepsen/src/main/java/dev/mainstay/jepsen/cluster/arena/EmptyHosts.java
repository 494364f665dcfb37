package dev.mainstay.jepsen.cluster.arena;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.link.NamespaceWiring;
import dev.mainstay.jepsen.cluster.link.Wiring;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// The network of a [LocalArena] without its nodes, for the servers of other products. The hosts
/// are removed with their processes and files, however this JVM ends. Needs root. Thread-safe.
public final class EmptyHosts implements Closeable {

    private static final Duration BOOT = Duration.ofSeconds(30);

    /// The kernel ends a PID namespace with its first process, daemons included, and frees the
    /// shared memory of an IPC namespace. A separate session keeps Ctrl-C from the processes.
    private static final List<String> CONTAINER =
            List.of("setsid", "unshare", "--pid", "--ipc", "--mount-proc", "--kill-child");

    private final RunResources resources;
    private final Path home;
    private final Wiring wiring;
    private final CleanupProcess watchdog;

    // Guarded by this.
    private boolean isClosed;

    private EmptyHosts(String run, int count, RunResources resources) throws IOException {
        this.resources = resources;
        watchdog = CleanupProcess.start();
        home = Directories.temporary("hosts");
        resources.note(RunResources.Kind.DIRECTORY, home.toString());
        wiring = NamespaceWiring.open(run, count, resources.notes());
    }

    public static EmptyHosts open(int count) throws IOException {
        var run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        var resources = RunResources.of(run);
        try {
            var hosts = new EmptyHosts(run, count, resources);
            Runtime.getRuntime().addShutdownHook(new Thread(hosts::closeAtExit, "hosts-clean-up"));
            return hosts;
        } catch (IOException | RuntimeException e) {
            resources.close();
            throw e;
        }
    }

    /// Returns a temporary folder for the files of all hosts.
    public Path home() {
        return home;
    }

    public Wiring wiring() {
        return wiring;
    }

    /// Runs a command as a host's first process. All other processes of the host are its
    /// descendants, and die with it.
    ///
    /// @param journal the file to which the output is appended
    public synchronized NodeProcess boot(int host, List<String> command, Path journal)
            throws IOException {
        if (isClosed) {
            throw new IOException("the hosts have been removed");
        }
        var line = new ArrayList<>(wiring.prefix(host));
        line.addAll(CONTAINER);
        line.addAll(command);
        var builder = new ProcessBuilder(line).directory(home.toFile());
        // Variables such as PGHOST or ETCD_NAME would configure the servers.
        builder.environment().keySet().retainAll(List.of("PATH"));
        var parent =
                builder.redirectErrorStream(true)
                        .redirectInput(Path.of("/dev/null").toFile())
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(journal.toFile()))
                        .start();
        resources.note(new NodeProcess(parent.pid()));
        Await.until("the host boots", BOOT, () -> !parent.isAlive() || child(parent).isPresent());
        var first = child(parent).orElse(new NodeProcess(parent.pid()));
        resources.note(first);
        return first;
    }

    private static Optional<NodeProcess> child(Process parent) {
        return parent.children().findFirst().map(child -> new NodeProcess(child.pid()));
    }

    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (resources) {
            wiring.close();
        }
        watchdog.dismiss();
    }

    private void closeAtExit() {
        try {
            close();
        } catch (IOException e) {
            // The watchdog tries again.
            System.err.println("jepsen: " + e.getMessage());
        }
    }
}
