package dev.mainstay.server.node;

import static java.util.Objects.requireNonNull;

import dev.mainstay.client.Mainstay;
import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.security.Tls;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The configuration of a whole node in the test's process, on free ports of the loopback address.
///
/// @param file the configuration as commands take it
public record InProcessNode(Path file, NodeConfig config) {

    /// The data directory is `folder/name`.
    ///
    /// @param lines further lines of the configuration, which win
    public static InProcessNode configure(Path folder, String name, String... lines)
            throws IOException, BadConfig {
        var all =
                new ArrayList<>(
                        List.of(
                                "node.name = " + name,
                                "node.directory = " + name,
                                "disk.reserve = 0",
                                "cluster.initial_postgres_version = 15"));
        all.addAll(List.of(lines));

        for (var use : List.of("sql", "grpc", "raft", "http")) {

            all.add("listen.%s_port = %d".formatted(use, FreePorts.one()));
        }

        var file = Files.write(folder.resolve(name + ".conf"), all);
        return new InProcessNode(file, ConfigLoader.load(file));
    }

    public InProcessNode with(Tls.Pems files) {
        return new InProcessNode(
                file,
                config.with(files.certificate(), files.key(), files.clientCa(), files.memberCa()));
    }

    public MemberId id() {
        return new MemberId(config.name(), config.listen().raftPort());
    }

    /// Starts a new cluster of these nodes, and returns when it takes writes.
    public static List<Node> found(InProcessNode... nodes) throws Exception {
        var members =
                List.of(nodes).stream().map(n -> MemberAddresses.member(n.id(), n.config)).toList();
        var started = new ArrayList<Node>();
        for (var node : nodes) {
            new Bootstrap(node.id(), 1, members).write(node.config.directory());
            started.add(Node.start(node.config));
        }
        try (var database = nodes[0].client().timeout(Duration.ofMinutes(1)).connect()) {
            database.put("greeting", "hello");
        }
        return started;
    }

    /// Prepares a client that has this node's certificate, if there is one.
    public Mainstay.Builder client() {
        var security = config.security();
        return security.certificate() == null
                ? Mainstay.builder(address())
                : Mainstay.builder("https://" + address())
                        .authority(requireNonNull(security.memberCa()))
                        .certificate(security.certificate(), requireNonNull(security.key()));
    }

    /// Starts this node empty as a node that pulls its entries, and adds it through `member`.
    public NodeRunner join(InProcessNode member, MemberId self, Following following)
            throws Exception {
        new Bootstrap(self, 1, List.of()).write(config.directory());
        FollowFile.write(config.directory(), following);
        var node = run();
        var own = MemberAddresses.member(self, config);
        var add =
                NewMember.newBuilder()
                        .setName(self.name())
                        .setId(self.number())
                        .setSqlAddress(own.sqlAddress())
                        .setGrpcAddress(own.grpcAddress())
                        .setRaftAddress(own.raftAddress())
                        .setHttpAddress(own.httpAddress());
        var _ =
                member.call(channel ->
                        AdminGrpc.newBlockingStub(channel)
                                .changeMembers(
                                        ChangeMembersRequest.newBuilder().setAdd(add).build()));
        return node;
    }

    public NodeRunner run() throws Exception {
        var runner = new NodeRunner(config);
        var _ = runner.start();
        return runner;
    }

    public Member member() {
        return MemberAddresses.member(id(), config);
    }

    public interface Call<T> {
        T run(Channel channel) throws Exception;
    }

    public <T> T call(Call<T> call) throws Exception {
        var channel =
                Grpc.newChannelBuilder(address(), InsecureChannelCredentials.create()).build();
        try {
            return call.run(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    public Probe probe() throws Exception {
        return call(channel -> Probe.ask(channel, Probe.Request.of(0), Duration.ofMinutes(1)));
    }

    public Map<String, String> sites(String method, Map<String, String> request) throws Exception {
        return call(
                channel -> TextCalls.SITES.call(channel, method, request, Duration.ofMinutes(2)));
    }

    /// Waits until a statement returns `expected`. The node may be starting meanwhile.
    public void awaitSql(String text, String expected) {
        Await.value(
                "%s: %s returns %s".formatted(config.name(), text, expected),
                () -> {
                    try {
                        return sql(text);
                    } catch (SQLException e) {
                        return e.getSQLState() + " " + e.getMessage();
                    }
                },
                expected::equals);
    }

    /// Returns the status of a health check.
    public int health(String path) throws IOException {
        var url = URI.create("http://127.0.0.1:" + config.listen().httpPort() + path).toURL();
        var connection = (HttpURLConnection) url.openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    public String address() {
        return "127.0.0.1:" + config.listen().grpcPort();
    }

    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:"
                + config.listen().sqlPort()
                + "/postgres?user=postgres&sslmode=disable&options=-c%20ha.route=leader";
    }

    /// Runs a statement as the superuser, and returns its first warning as text.
    public String warning(String text) throws SQLException {
        try (var connection = DriverManager.getConnection(jdbcUrl());
                var statement = connection.createStatement()) {
            statement.execute(text);
            return String.valueOf(statement.getWarnings());
        }
    }

    /// Runs a statement as the superuser, and returns its first value, or "" if it has none.
    public String sql(String text) throws SQLException {
        try (var connection = DriverManager.getConnection(jdbcUrl());
                var statement = connection.createStatement()) {
            if (!statement.execute(text)) {
                return "";
            }
            var rows = statement.getResultSet();
            return rows.next() ? rows.getString(1) : "";
        }
    }
}
