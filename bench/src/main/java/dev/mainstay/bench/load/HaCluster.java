package dev.mainstay.bench.load;

import dev.mainstay.jepsen.disk.DiskLatency;
import dev.mainstay.jepsen.nemesis.Links;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Three hosts that serve SQL and replace their leader by themselves, as `bench/failover` sees
/// them. Each host is a network namespace.
interface HaCluster extends Closeable {

    int HOSTS = 3;

    /// The password of the role `postgres`.
    String PASSWORD = "bench";

    /// How long a check of health waits for an answer.
    Duration ANSWER = Duration.ofSeconds(2);

    /// Returns `host:port`.
    String sqlAddress(int host);

    /// Returns a JDBC URL that finds the leader among some hosts. Without `hostRecheckSeconds=0`,
    /// the driver would take a new leader for a standby for 10 s.
    ///
    /// @param timeout the limit for a connection, and for each answer
    default String url(IntPredicate hosts, Duration timeout) {
        var addresses = IntStream.range(0, HOSTS).filter(hosts).mapToObj(this::sqlAddress).toList();
        return "jdbc:postgresql://%s/postgres?user=postgres&password=%s&targetServerType=primary"
                        .formatted(String.join(",", addresses), PASSWORD)
                + "&hostRecheckSeconds=0&connectTimeout=%1$d&socketTimeout=%1$d"
                        .formatted(timeout.toSeconds());
    }

    /// Returns whether the query, which yields a boolean, can be run on the leader and is true.
    default boolean holds(IntPredicate hosts, String query) {
        try (var connection = DriverManager.getConnection(url(hosts, ANSWER));
                var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            return rows.next() && rows.getBoolean(1);
        } catch (SQLException e) {
            return false;
        }
    }

    /// Returns the links between the hosts. Clients do not use them.
    Links links();

    /// Returns the leader if the cluster is ready to lose any host.
    Optional<Integer> leaderIfHealthy();

    /// Returns a follower: the one for which commits wait, if the system chooses one.
    default int follower(int leader) {
        return (leader + 1) % HOSTS;
    }

    /// Returns the disk of each host.
    List<DiskLatency> disks();

    static List<DiskLatency> disksIn(Path folder) {
        try {
            var disks = new ArrayList<DiskLatency>();
            for (int host = 0; host < HOSTS; host++) {
                disks.add(new DiskLatency(folder.resolve("disk" + host)));
            }
            return disks;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns all processes of a host.
    List<Long> pids(int host);

    /// Sends SIGKILL to all processes of a host, and waits until they are gone.
    void kill(int host);

    void restart(int host) throws IOException;

    void switchOver(int leader) throws IOException, SQLException, InterruptedException;

    Path journal(int host);

    /// Returns whether the cluster is set up to keep every acknowledged commit.
    boolean isSynchronous();
}
