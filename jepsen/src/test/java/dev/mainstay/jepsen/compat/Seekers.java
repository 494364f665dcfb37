package dev.mainstay.jepsen.compat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Programs that know all nodes of a cluster and look for the one that leads, or for another one:
/// psql, pgjdbc, and HAProxy with the configuration that Patroni's manual gives. Each answers with
/// the number of the node that it has reached.
final class Seekers implements AutoCloseable {

    /// In place of a node's number.
    static final int NONE = -1;

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String PORT = "select inet_server_port()";

    /// Debian's place, which is not on every user's path.
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");

    private final MainstayCluster cluster;
    private final int proxy = Ports.freeBlock(2);
    private final Process haproxy;

    /// @param folder for HAProxy's configuration
    Seekers(MainstayCluster cluster, Path folder) throws IOException {
        this.cluster = cluster;
        var configuration = Files.writeString(folder.resolve("haproxy.cfg"), configuration());
        var program = Files.isExecutable(HAPROXY) ? HAPROXY.toString() : "haproxy";
        haproxy =
                new ProcessBuilder(program, "-db", "-f", configuration.toString())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
    }

    private String configuration() {
        var text =
                new StringBuilder(
                        """
                        defaults
                            mode tcp
                            timeout client 30m
                            timeout connect 4s
                            timeout server 30m
                            timeout check 5s
                        """);
        listen(text, primaryPort(), "option httpchk");
        listen(text, replicaPort(), "option httpchk OPTIONS /replica");
        return text.toString();
    }

    private void listen(StringBuilder text, int port, String check) {
        text.append("listen p%d\n    bind 127.0.0.1:%1$d\n    %s\n".formatted(port, check))
                .append("    balance roundrobin\n")
                .append("    http-check expect status 200\n")
                .append("    default-server inter 250ms fall 2 rise 1")
                .append(" on-marked-down shutdown-sessions\n");
        for (int node = 0; node < cluster.size(); node++) {
            text.append(
                    "    server n%d 127.0.0.1:%d maxconn 100 check port %d\n"
                            .formatted(node, cluster.sqlPort(node), cluster.httpPort(node)));
        }
    }

    /// HAProxy's, for the leader.
    int primaryPort() {
        return proxy;
    }

    /// HAProxy's, for the others in turn.
    int replicaPort() {
        return proxy + 1;
    }

    /// @param nodes in the order in which they are named
    int psql(List<Integer> nodes, String wanted) throws IOException {
        var url =
                "postgresql://postgres@%s/postgres?target_session_attrs=%s"
                        .formatted(hosts(nodes), wanted);
        var ran = ExternalCommand.run(List.of("psql", "-XAtd", url, "-c", PORT), PATIENCE);
        return ran.succeeded() ? node(Integer.parseInt(ran.out().strip())) : NONE;
    }

    /// @param options of the driver, as in its URL
    int jdbc(List<Integer> nodes, String options) {
        return jdbc(hosts(nodes), options);
    }

    int behind(int proxyPort) {
        return jdbc("127.0.0.1:" + proxyPort, "targetServerType=any");
    }

    private int jdbc(String hosts, String options) {
        var url =
                "jdbc:postgresql://%s/postgres?user=postgres&hostRecheckSeconds=0&%s"
                        .formatted(hosts, options);
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement();
                var rows = statement.executeQuery(PORT)) {
            rows.next();
            return node(rows.getInt(1));
        } catch (SQLException e) {
            return NONE;
        }
    }

    private String hosts(List<Integer> nodes) {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + cluster.sqlPort(node))
                .collect(Collectors.joining(","));
    }

    private int node(int port) {
        for (int node = 0; node < cluster.size(); node++) {
            if (cluster.sqlPort(node) == port) {
                return node;
            }
        }
        throw new AssertionError("no node has the port " + port);
    }

    @Override
    public void close() {
        haproxy.destroyForcibly();
    }
}
