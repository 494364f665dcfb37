package dev.mainstay.server;

import dev.mainstay.client.Mainstay;
import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ratis.LocalGroup;
import dev.mainstay.server.cli.MemberAddresses;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The configuration of a whole node in the test's process, on free ports of the loopback address.
///
/// @param file the configuration as commands take it
record InProcessNode(Path file, NodeConfig config) {

    /// The data directory is `folder/name`.
    ///
    /// @param lines further lines of the configuration, which win
    static InProcessNode configure(Path folder, String name, String... lines)
            throws IOException, BadConfig {
        var all =
                new ArrayList<>(
                        List.of(
                                "node.name = " + name,
                                "node.directory = " + name,
                                "disk.reserve = 0"));
        all.addAll(List.of(lines));

        for (var use : List.of("sql", "grpc", "raft", "http")) {

            all.add("listen.%s_port = %d".formatted(use, LocalGroup.freePort()));
        }

        var file = Files.write(folder.resolve(name + ".conf"), all);
        return new InProcessNode(file, ConfigLoader.load(file));
    }

    InProcessNode with(Tls.Pems files) {
        return new InProcessNode(
                file,
                config.with(files.certificate(), files.key(), files.clientCa(), files.memberCa()));
    }

    MemberId id() {
        return new MemberId(config.name(), config.listen().raftPort());
    }

    /// Starts a new cluster of these nodes, and returns when it takes writes.
    static List<Node> found(InProcessNode... nodes) throws Exception {
        var members =
                List.of(nodes).stream().map(n -> MemberAddresses.member(n.id(), n.config)).toList();
        var started = new ArrayList<Node>();
        for (var node : nodes) {
            new Bootstrap(node.id(), 1, members).write(node.config.directory());
            started.add(Node.start(node.config));
        }
        try (var database =
                Mainstay.builder(nodes[0].address()).timeout(Duration.ofMinutes(1)).connect()) {
            database.put("greeting", "hello");
        }
        return started;
    }

    String address() {
        return "127.0.0.1:" + config.listen().grpcPort();
    }

    /// Runs a statement as the superuser, and returns its first value, or "" if it has none.
    String sql(String text) throws SQLException {
        var url =
                "jdbc:postgresql://127.0.0.1:"
                        + config.listen().sqlPort()
                        + "/postgres?user=postgres&sslmode=disable&options=-c%20ha.route=leader";
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            if (!statement.execute(text)) {
                return "";
            }
            var rows = statement.getResultSet();
            return rows.next() ? rows.getString(1) : "";
        }
    }
}
