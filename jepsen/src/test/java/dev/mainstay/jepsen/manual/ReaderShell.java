package dev.mainstay.jepsen.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.Ports;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.manual.ManualPage.RunCommand;
import dev.mainstay.jepsen.manual.ManualPage.SaveFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The shell of a reader who follows the manual: one bash process in a temporary folder, so that
/// variables and background jobs last from step to step.
///
/// Commands, files and expected output are rewritten to fit on this machine. Ports move to a free
/// block. The host `dbN.example` becomes the loopback address 127.0.0.1N, with a folder of its own
/// in place of `/`. `shell.sh` supplies `sudo`, `systemctl` and `journalctl` for these hosts.
/// `old.example` with port 5432 is a PostgreSQL, which starts when a command first names it.
final class ReaderShell implements AutoCloseable {

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration REPEAT_TIMEOUT = Duration.ofMinutes(2);

    private static final Path SCRIPTS =
            ManualPage.CHECKOUT.resolve("jepsen/src/test/resources/manual");

    /// The ports of nodes, then those of HAProxy, PgBouncer and Prometheus.
    private static final Pattern PORT = Pattern.compile("\\b(74[0-5]\\d|5000|6432|9090)\\b");

    private static final List<String> OTHER_PORTS = List.of("5000", "6432", "9090");
    private static final int NODE_PORTS = 60;

    /// These settings keep a busy machine from changing the leader between two commands.
    private static final String CALM = "ha.election_timeout = 3s\nha.disk_stall_timeout = 20s\n";

    private final Path folder;
    private final int basePort;
    private final Process bash;
    private final List<String> differences = new ArrayList<>();

    /// The join token that was printed last, which the reader pastes in place of `TOKEN`.
    private String token = "";

    private @Nullable PostgresServers postgres;

    record Result(int exit, String output) {}

    ReaderShell() throws IOException {
        folder = Directories.temporary("manual");
        basePort = Ports.freeBlock(NODE_PORTS + OTHER_PORTS.size());
        var builder = new ProcessBuilder("bash", "--norc").directory(folder.toFile());
        builder.redirectErrorStream(true).redirectOutput(folder.resolve(".log").toFile());
        var environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("(?i)PG.*|ETCDCTL_.*|.*_proxy"));
        environment.put("CHECKOUT", ManualPage.CHECKOUT.toString());
        environment.put("BASE_PORT", Integer.toString(basePort));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("TEST_CLASS_PATH", System.getProperty("java.class.path"));
        bash = builder.start();
        var ready = run("", "source '" + SCRIPTS.resolve("shell.sh") + "'");
        assert ready.exit() == 0 : ready.output();
    }

    /// Saves the file. A node's configuration is saved on every host, with that host's name, and
    /// with the default port spelled out so that it moves too.
    void save(SaveFile file) throws IOException {
        boolean isOnHosts = file.name().startsWith("/");
        for (var host : isOnHosts ? List.of("db1", "db2", "db3", "db4") : List.of("")) {
            var path = folder.resolve(localize(host, file.name()));
            var content =
                    isOnHosts
                            ? file.content().replace("db1", host)
                                    + "listen.sql_port = 7400\n"
                                    + CALM
                            : file.content();
            assert path.startsWith(folder) : path;
            Files.createDirectories(path.resolveSibling("."));
            Files.writeString(path, localize(host, content));
        }
    }

    /// Runs the command, and compares it with the page. Other output fails the test at the end, so
    /// that one run reports every outdated line. Another exit code fails it at once.
    void check(String page, RunCommand step) {
        var command = localize(step.host(), step.command()).replace("TOKEN", token);
        long deadline = System.nanoTime() + REPEAT_TIMEOUT.toNanos();
        var result = run(step.host(), command);
        while (step.repeats() && !isAsShown(step, result) && System.nanoTime() - deadline < 0) {
            result = run(step.host(), "sleep 0.5; " + command);
        }
        if (!isAsShown(step, result)) {
            var difference =
                    "%s: %s$ %s%nexited with %d and printed:%n%s%nThe page shows:%n%s"
                            .formatted(
                                    page,
                                    step.host(),
                                    step.command(),
                                    result.exit(),
                                    result.output(),
                                    String.join("\n", step.shown()));
            System.out.println(difference);
            differences.add(difference);
            assertThat(result.exit() != 0).as(difference).isEqualTo(step.fails());
        }
        if (command.contains("mainstay token") || result.output().contains("--token ")) {
            token = result.output().strip().replaceAll("(?s).*\\s", "");
        }
    }

    private boolean isAsShown(RunCommand step, Result result) {
        var shown = step.shown().stream().map(line -> localize(step.host(), line)).toList();
        return ShownOutput.matches(new RunCommand(step.host(), step.command(), shown), result);
    }

    private String localize(String host, String text) {
        var moved =
                PORT.matcher(withPostgres(text))
                        .replaceAll(port -> Integer.toString(move(port.group())));
        if (host.startsWith("db")) {
            moved = moved.replaceAll("127\\.0\\.0\\.1|0\\.0\\.0\\.0", host + ".example");
        }
        return moved.replaceAll("db(\\d)\\.example", "127.0.0.1$1")
                .replace("/usr/lib/mainstay/", ManualPage.CHECKOUT + "/")
                .replaceAll("/(etc|run|var/lib)/mainstay", folder.resolve(host) + "$0");
    }

    private String withPostgres(String text) {
        if (!text.contains("old.example")) {
            return text;
        }
        try {
            if (postgres == null) {
                postgres = PostgresServers.start(0, "wal_level=logical");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.replaceAll("\\b5432\\b", Integer.toString(postgres.port(0)))
                .replace("old.example", "127.0.0.1");
    }

    private int move(String port) {
        int other = OTHER_PORTS.indexOf(port);
        return basePort + (other >= 0 ? NODE_PORTS + other : Integer.parseInt(port) - 7400);
    }

    /// Runs a command as it is. Its output includes the standard error.
    Result run(String host, String command) {
        var exit = folder.resolve(".exit");
        var output = folder.resolve(".output");
        try {
            Files.deleteIfExists(exit);
            // A new file, because a background job keeps writing to the old one.
            Files.deleteIfExists(output);
            Files.writeString(folder.resolve(".command"), command + "\n");
            var line =
                    "HOST="
                            + host
                            + "; source ./.command </dev/null >.output 2>&1;"
                            + " echo $? >.new; mv .new .exit\n";
            bash.getOutputStream().write(line.getBytes(UTF_8));
            bash.getOutputStream().flush();
            Await.until(command, COMMAND_TIMEOUT, () -> Files.exists(exit));
            return new Result(
                    Integer.parseInt(Files.readString(exit).strip()),
                    new String(Files.readAllBytes(output), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills the shell, its jobs, and the detached nodes whose configuration is in the folder.
    @Override
    public void close() throws IOException {
        var jobs = bash.descendants().toList();
        bash.destroyForcibly();
        jobs.forEach(ProcessHandle::destroyForcibly);
        Await.until("the end of the nodes", COMMAND_TIMEOUT, this::killNodes);
        if (postgres != null) {
            postgres.close();
        }
        Directories.delete(folder);
        assertThat(differences).as("differences from the manual").isEmpty();
    }

    /// Returns whether no node was left to kill.
    private boolean killNodes() {
        var nodes = ProcessHandle.allProcesses().filter(this::isOwnNode).toList();
        nodes.forEach(ProcessHandle::destroyForcibly);
        return nodes.isEmpty();
    }

    private boolean isOwnNode(ProcessHandle process) {
        try {
            // ProcessHandle.info() cuts a command line that is as long as a node's.
            var line =
                    Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
            return new String(line, UTF_8).contains("server\0--config\0" + folder + "/");
        } catch (IOException _) {
            return false;
        }
    }
}
