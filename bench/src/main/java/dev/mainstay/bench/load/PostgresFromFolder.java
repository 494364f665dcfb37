package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.Ports;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A primary and two standbys of the PostgreSQL whose programs are in a given folder. They are set
/// up as `PostgresServers` sets up the installed PostgreSQL.
///
/// @param zones where each server runs
/// @param port the primary's port, which the standbys' ports follow
record PostgresFromFolder(Path programs, Path home, List<Zone> zones, int port)
        implements Closeable {

    /// Starts one server. The arguments are the programs' folder, the data's folder, the primary's
    /// port, the settings, the server's number, its address, and the primary's address.
    private static final String START =
            """
            if [ $5 = 0 ]; then
                "$1/initdb" -D "$2/n0" -U postgres --auth=trust --encoding=UTF8 --locale=C.UTF-8
                printf '%s\\n' "$4" "unix_socket_directories=''" max_connections=200 \\
                    "synchronous_standby_names='ANY 1 (*)'" >>"$2/n0/postgresql.conf"
                printf "host %s postgres $7/24 trust\\n" all replication >>"$2/n0/pg_hba.conf"
            else
                "$1/pg_basebackup" -R -c fast -D "$2/n$5" \\
                    -d "host=$7 port=$3 user=postgres application_name=n$5"
            fi
            "$1/pg_ctl" -D "$2/n$5" -w -o "-h $6 -p $(($3 + $5))" -l "$2/n$5.log" start
            """;

    private static final String STOP =
            """
            for n in 2 1 0; do "$1/pg_ctl" -D "$2/n$n" -m immediate -w stop || true; done
            """;

    static PostgresFromFolder start(Path programs, List<Zone> zones, List<String> settings)
            throws IOException {
        var servers =
                new PostgresFromFolder(
                        programs.toAbsolutePath(),
                        Directories.temporary("postgres"),
                        List.copyOf(zones),
                        Ports.freeBlock(3));
        // The hook also cleans up after a start that fails.
        Runtime.getRuntime().addShutdownHook(new Thread(servers::closeAtExit, "postgres-clean-up"));
        var lines = String.join("\n", settings);
        for (int n = 0; n < zones.size(); n++) {
            var zone = zones.get(n);
            servers.run(zone, START, lines, "" + n, zone.host(), zones.getFirst().host());
        }
        return servers;
    }

    List<ProcessTree> processes() throws IOException {
        var processes = new ArrayList<ProcessTree>();
        for (int n = 0; n < zones.size(); n++) {
            var pid = Files.readAllLines(home.resolve("n" + n, "postmaster.pid")).getFirst();
            processes.add(new ProcessTree(Long.parseLong(pid)));
        }
        return processes;
    }

    private void run(Zone zone, String script, String... more) throws IOException {
        // PostgreSQL does not run as root.
        var asUser =
                """
                [ "$(id -u)" = 0 ] || exec sh -ec "$0" sh "$@"
                chown postgres "$2" && cd / && exec runuser -u postgres -- sh -ec "$0" sh "$@"
                """;
        var line =
                new ArrayList<>(
                        List.of("sh", "-c", asUser, script, "" + programs, "" + home, "" + port));
        line.addAll(List.of(more));
        var ran = ExternalCommand.run(zone.command(line), Duration.ofMinutes(2));
        if (!ran.succeeded()) {
            throw new IOException("PostgreSQL in %s: %s".formatted(programs, ran.err()));
        }
    }

    /// Tries twice, because the shutdown hook of a Mainstay cluster kills all children of this JVM,
    /// and so may kill the first `pg_ctl`.
    private void closeAtExit() {
        close();
        close();
    }

    @Override
    public void close() {
        try {
            run(Zone.LOOPBACK, STOP);
            Directories.delete(home);
        } catch (IOException _) {
            // The servers were stopped and deleted before.
        }
    }
}
