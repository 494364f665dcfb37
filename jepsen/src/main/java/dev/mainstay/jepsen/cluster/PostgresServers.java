package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs a primary of the locally installed PostgreSQL, with any number of streaming standbys and
/// with fsync on. If there are standbys, a commit waits for one of them.
public final class PostgresServers implements AutoCloseable {

    private static final Duration COMMAND = Duration.ofMinutes(2);
    private static final String USER = "postgres";

    private final Path programs;
    private final Path home;
    private final int basePort;
    private final int count;
    private final Map<String, String> environment = new HashMap<>(Map.of("LC_ALL", "C"));
    private final Thread onExit = new Thread(this::cleanUp, "postgres-clean-up");

    private PostgresServers(Path programs, Path home, int basePort, int count) {
        this.programs = programs;
        this.home = home;
        this.basePort = basePort;
        this.count = count;
    }

    /// @param settings `name=value`, as in postgresql.conf
    public static PostgresServers start(int standbys, String... settings) throws IOException {
        return start(programs(), standbys, settings);
    }

    /// Starts PostgreSQL 18, whose programs the variable `PG18_BIN` names.
    public static PostgresServers start18(int standbys, String... settings) throws IOException {
        return start(programs18(), standbys, settings);
    }

    /// Returns the folder of PostgreSQL 18's programs, such as its `pg_dump`.
    public static Path programs18() throws IOException {
        var folder = System.getenv("PG18_BIN");
        if (folder == null) {
            throw new IOException("PG18_BIN does not name the programs of PostgreSQL 18");
        }
        return Path.of(folder);
    }

    private static PostgresServers start(Path programs, int standbys, String... settings)
            throws IOException {
        var home = Directories.temporary("postgres");
        var servers =
                new PostgresServers(programs, home, Ports.freeBlock(standbys + 1), standbys + 1);
        Runtime.getRuntime().addShutdownHook(servers.onExit);
        try {
            servers.startAll(settings);
            return servers;
        } catch (IOException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    /// Finds the programs of PostgreSQL 15, which Debian and others install outside the `PATH`.
    /// `-Dpostgres.programs` names the folder of another version.
    public static Path programs() throws IOException {
        var chosen = System.getProperty("postgres.programs");
        if (chosen != null) {
            return Path.of(chosen);
        }
        var tools = Path.of(System.getProperty("mainstay.home", ""), "bin/testing/tools");
        var found = ExternalCommand.run(List.of(tools.toString(), "postgres"), COMMAND);
        if (!found.succeeded()) {
            throw new IOException("PostgreSQL 15 is not installed; PG_BIN can name its programs");
        }
        return Path.of(found.out().strip());
    }

    private void startAll(String... settings) throws IOException {
        if (isRoot()) {
            // PostgreSQL does not run as root.
            run(List.of("chown", USER, home.toString()));
        }
        var primary = home.resolve("n0");
        asUser(
                "initdb",
                "-D",
                primary.toString(),
                "-U",
                USER,
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C.UTF-8");
        var lines = new ArrayList<>(List.of(settings));
        lines.add("listen_addresses='127.0.0.1'");
        lines.add("unix_socket_directories=''");
        lines.add("max_connections=200");
        if (count > 1) {
            lines.add("wal_level=replica");
        }
        append(primary.resolve("postgresql.conf"), String.join("\n", lines) + "\n");
        start(0);
        for (int node = 1; node < count; node++) {
            asUser(
                    "pg_basebackup",
                    "-R",
                    "-c",
                    "fast",
                    "-D",
                    home.resolve("n" + node).toString(),
                    "-d",
                    "host=127.0.0.1 port=%d user=%s application_name=n%d"
                            .formatted(port(0), USER, node));
            start(node);
        }
        if (count > 1) {
            sql("alter system set synchronous_standby_names = 'ANY 1 (*)'");
            sql("select pg_reload_conf()");
        }
    }

    private void append(Path file, String text) throws IOException {
        Files.writeString(file, Files.readString(file) + text);
    }

    private void start(int node) throws IOException {
        asUser(
                "pg_ctl",
                "-D",
                home.resolve("n" + node).toString(),
                "-w",
                "-o",
                "-p " + port(node),
                "-l",
                home.resolve("n" + node + ".log").toString(),
                "start");
    }

    /// Compiles a locale of the C library, such as `ja_JP`, and restarts the primary. The primary
    /// then knows the locale as `ja_JP.UTF-8`, but no longer the machine's archive of locales.
    public void addLocale(String name) throws IOException {
        var folder = Files.createDirectories(home.resolve("locales"));
        var file = folder.resolve(name + ".UTF-8").toString();
        run(List.of("localedef", "-i", name, "-f", "UTF-8", file));
        environment.put("LOCPATH", folder.toString());
        restart(0, "fast");
    }

    /// Stops a server, and starts it again.
    ///
    /// @param mode `fast`, or `immediate` for a crash
    public void restart(int node, String mode) throws IOException {
        asUser("pg_ctl", "-D", home.resolve("n" + node).toString(), "-m", mode, "-w", "stop");
        start(node);
    }

    private void sql(String statement) throws IOException {
        asUser(
                "psql",
                "-h",
                "127.0.0.1",
                "-p",
                Integer.toString(port(0)),
                "-U",
                USER,
                "-c",
                statement);
    }

    /// Returns a server's port. Node 0 is the primary.
    public int port(int node) {
        return basePort + node;
    }

    private void asUser(String program, String... arguments) throws IOException {
        var line = new ArrayList<String>();
        if (isRoot()) {
            line.addAll(List.of("runuser", "-u", USER, "--"));
        }
        line.add(programs.resolve(program).toString());
        line.addAll(List.of(arguments));
        run(line);
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private void run(List<String> line) throws IOException {
        var ran = ExternalCommand.run(line, environment, "", COMMAND);
        if (!ran.succeeded()) {
            throw new IOException(String.join(" ", line) + ": " + ran.out() + ran.err());
        }
    }

    @Override
    public void close() throws IOException {
        stopAll();
        Runtime.getRuntime().removeShutdownHook(onExit);
        Directories.delete(home);
    }

    private void stopAll() {
        for (int node = count - 1; node >= 0; node--) {
            var directory = home.resolve("n" + node);
            if (Files.exists(directory.resolve("postmaster.pid"))) {
                try {
                    asUser("pg_ctl", "-D", directory.toString(), "-m", "immediate", "-w", "stop");
                } catch (IOException _) {
                    // The server has already exited.
                }
            }
        }
    }

    private void cleanUp() {
        stopAll();
        try {
            Directories.delete(home);
        } catch (IOException _) {
            // The JVM is exiting, so the error cannot be reported.
        }
    }
}
