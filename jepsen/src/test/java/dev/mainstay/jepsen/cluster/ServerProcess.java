package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One node that `mainstay server` runs from its own `node.conf`, as on a host or in a pod.
final class ServerProcess {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int PORTS = 5;
    private static final int GRPC = 1;
    private static final int DISCOVERY = 4;

    private final String name;
    private final Path folder;
    private int port;
    private @Nullable Process process;

    private ServerProcess(String name, Path folder, int port) throws IOException {
        this.name = name;
        this.folder = Files.createDirectories(folder);
        this.port = port;
        Files.writeString(folder.resolve("secret"), "a secret of all sites");
        configure();
    }

    /// Creates the nodes `n0`, `n1` and so on, each in its own folder and on its own ports.
    static List<ServerProcess> create(Path folder, int count) throws IOException {
        int base = Ports.freeBlock(count * PORTS);
        var nodes = new ArrayList<ServerProcess>();
        for (int i = 0; i < count; i++) {
            nodes.add(new ServerProcess("n" + i, folder.resolve("n" + i), base + i * PORTS));
        }
        return nodes;
    }

    /// Returns the line of `node.conf` that sets `key` to the discovery ports of some nodes.
    static String setting(String key, List<ServerProcess> nodes) {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + (node.port + DISCOVERY))
                .collect(Collectors.joining(", ", key + " = [", "]"));
    }

    /// Writes `node.conf` anew, with these further lines.
    void configure(String... lines) throws IOException {
        Files.writeString(
                config(),
                """
                node.name = %s
                node.directory = data
                memory.total = 1GiB
                listen.sql_port = %d
                cluster.discovery_port = %d
                cluster.secret_file = secret
                ha.election_timeout = 3s
                ha.disk_stall_timeout = 20s
                %s
                """
                        .formatted(name, port, port + DISCOVERY, String.join("\n", lines)));
    }

    /// Gives the stopped node other ports, and no further settings.
    void move() throws IOException {
        port = Ports.freeBlock(PORTS);
        configure();
    }

    private Path config() {
        return folder.resolve("node.conf");
    }

    Path directory() {
        return folder.resolve("data");
    }

    String sqlAddress() {
        return "127.0.0.1:" + port;
    }

    String grpcAddress() {
        return "127.0.0.1:" + (port + GRPC);
    }

    private List<String> command(String... words) {
        var line = new ArrayList<>(List.of(words));
        line.addFirst(Path.of(System.getProperty("mainstay.home"), "bin", "mainstay").toString());
        line.addAll(List.of("--config", config().toString()));
        return line;
    }

    /// Runs a command of `mainstay` with this node's `--config`.
    ExternalCommand.Ran attempt(String... words) throws IOException {
        return ExternalCommand.run(command(words), PATIENCE);
    }

    /// Like [#attempt], for a command that must succeed.
    void run(String... words) throws IOException {
        var ran = attempt(words);
        assertThat(ran.exit()).as("%s%n%s", ran, journal()).isZero();
    }

    /// Starts the node with a new journal.
    void start(String... options) throws IOException {
        var line = command("server");
        line.addAll(List.of(options));
        var builder = new ProcessBuilder(line);
        builder.environment()
                .merge(
                        "MAINSTAY_JAVA_OPTS",
                        "-D" + CrashPoint.PROPERTY + "=" + folder,
                        (given, own) -> given + " " + own);
        process =
                builder.redirectErrorStream(true)
                        .redirectOutput(folder.resolve("journal").toFile())
                        .start();
    }

    void arm(CrashPoint point) throws IOException {
        Files.createFile(folder.resolve(point.label()));
    }

    void kill() {
        if (process != null && process.isAlive()) {
            new NodeProcess(process.pid()).kill();
        }
    }

    void loseDisk() throws IOException {
        kill();
        Directories.delete(directory());
    }

    String journal() {
        try {
            var file = folder.resolve("journal");
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String metrics() {
        try (var in = URI.create("http://" + grpcAddress() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitJournal(String text) {
        Await.until(
                folder + " says " + text, PATIENCE, () -> journal().contains(text), this::journal);
    }

    /// Waits until the node has ended by itself with an error, and for this reason.
    void awaitExit(String reason) {
        var running = Objects.requireNonNull(process);
        Await.until(folder + " exits", PATIENCE, () -> !running.isAlive(), this::journal);
        assertThat(running.exitValue()).isNotZero();
        assertThat(journal()).contains(reason);
    }

    /// Returns the first value of a statement, "" if it has no rows, or its SQLSTATE and message.
    String sql(String text) {
        var url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&sslmode=disable&socketTimeout=60&options=-c%%20ha.route=%s"
                        .formatted(port, text.startsWith("SELECT") ? "local" : "leader");
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            if (!statement.execute(text)) {
                return "";
            }
            var rows = statement.getResultSet();
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }

    /// Repeats a statement until its answer matches a regular expression.
    void awaitSql(String text, String pattern) {
        Await.until(
                "%s: %s gives %s".formatted(folder, text, pattern),
                PATIENCE,
                () -> sql(text).matches(pattern),
                () -> sql(text) + "\n" + journal());
    }

    /// Writes a number into the table `t`, as soon as the cluster takes writes.
    void write(int number) {
        awaitSql("CREATE TABLE IF NOT EXISTS t (n int PRIMARY KEY)", "");
        awaitSql("INSERT INTO t VALUES (%d) ON CONFLICT DO NOTHING".formatted(number), "");
    }

    void awaitNumbers(String numbers) {
        awaitSql("SELECT string_agg(n::text, ',' ORDER BY n) FROM t", numbers);
    }

    /// Waits for a status of `ha.health`, with this many members that all answer.
    void awaitHealth(String status, int members) {
        awaitSql(
                "SELECT concat_ws(' ', status, members, reachable) FROM ha.health",
                "%s %d %d".formatted(status, members, members));
    }
}
