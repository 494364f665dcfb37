package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.Ports;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A primary and two standbys of the PostgreSQL whose programs are in a given folder. They are set
/// up as `PostgresServers` sets up the installed PostgreSQL.
///
/// @param port the primary's port, which the standbys' ports follow
record PostgresFromFolder(Path programs, Path home, int port) implements Closeable {

    /// The arguments are the programs' folder, the data's folder, the port and the settings.
    private static final String START =
            """
            "$1/initdb" -D "$2/n0" -U postgres --auth=trust --encoding=UTF8 --locale=C.UTF-8
            printf '%s\\n' "$4" "listen_addresses='127.0.0.1'" "unix_socket_directories=''" \\
                max_connections=200 "synchronous_standby_names='ANY 1 (*)'" >>"$2/n0/postgresql.conf"
            for n in 0 1 2; do
                [ $n = 0 ] || "$1/pg_basebackup" -R -c fast -D "$2/n$n" \\
                    -d "host=127.0.0.1 port=$3 user=postgres application_name=n$n"
                "$1/pg_ctl" -D "$2/n$n" -w -o "-p $(($3 + n))" -l "$2/n$n.log" start
            done
            """;

    private static final String STOP =
            """
            for n in 2 1 0; do "$1/pg_ctl" -D "$2/n$n" -m immediate -w stop || true; done
            """;

    static PostgresFromFolder start(Path programs, String... settings) throws IOException {
        var servers =
                new PostgresFromFolder(
                        programs.toAbsolutePath(),
                        Directories.temporary("postgres"),
                        Ports.freeBlock(3));
        // The hook also cleans up after a start that fails.
        Runtime.getRuntime().addShutdownHook(new Thread(servers::close, "postgres-clean-up"));
        servers.run(START, String.join("\n", settings));
        return servers;
    }

    private void run(String script, String settings) throws IOException {
        // PostgreSQL does not run as root.
        var asUser =
                """
                [ "$(id -u)" = 0 ] || exec sh -ec "$0" sh "$@"
                chown postgres "$2" && cd / && exec runuser -u postgres -- sh -ec "$0" sh "$@"
                """;
        var line =
                List.of("sh", "-c", asUser, script, "" + programs, "" + home, "" + port, settings);
        var ran = ExternalCommand.run(line, Duration.ofMinutes(2));
        if (!ran.succeeded()) {
            throw new IOException("PostgreSQL in %s: %s".formatted(programs, ran.err()));
        }
    }

    @Override
    public void close() {
        try {
            run(STOP, "");
            Directories.delete(home);
        } catch (IOException _) {
            // The servers were stopped and deleted before.
        }
    }
}
