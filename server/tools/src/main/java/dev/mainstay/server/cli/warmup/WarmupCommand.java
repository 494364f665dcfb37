package dev.mainstay.server.cli.warmup;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.OwnCertificates;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.telemetry.Journal;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Runs a temporary cluster in this process, uses it for a while, and exits. The build creates the
/// class cache for all later starts from this training run.
@Command(name = "warmup", hidden = true, description = "Used by the build.")
public final class WarmupCommand implements Callable<Integer> {

    private static final int NODES = 3;
    private static final Duration READY = Duration.ofSeconds(30);
    private static final Duration LOAD = Duration.ofSeconds(5);

    @Parameters(description = "A folder that does not exist; the caller deletes it.")
    private Path folder = Path.of("warmup");

    private final NodeStarter starter;

    public WarmupCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException, InterruptedException {
        Journal.open();
        Files.createDirectories(folder);
        var rules =
                Files.write(
                        folder.resolve("pg_hba.conf"),
                        List.of(
                                "host all postgres 127.0.0.1/32 trust",
                                "host all all all scram-sha-256"));
        var configs = new ArrayList<NodeConfig>();
        for (int node = 0; node < NODES; node++) {
            configs.add(config(folder.resolve("n" + node), "n" + node, rules));
        }
        start(withTls(configs));
        for (var config : configs) {
            awaitReady(config);
        }
        var endpoints =
                configs.stream()
                        .map(NodeConfig::advertise)
                        .map(at -> MemberAddresses.join(at.host(), at.grpcPort()))
                        .toList();
        long calls = new WarmupLoad(endpoints).run(LOAD);
        for (var config : configs) {
            WarmupSql.run(config.listen().host(), config.listen().sqlPort());
        }
        var first = configs.getFirst().listen();
        var application =
                new WarmupApplication(MemberAddresses.join(first.host(), first.sqlPort()));
        try {
            application.run(folder.resolve("archive").toAbsolutePath());
        } catch (SQLException e) {
            throw new CommandFailure("the training run's application has failed: " + e);
        }
        return calls > 0 ? 0 : 1;
    }

    /// Gives the nodes certificates of one authority. They then use TLS with each other, while the
    /// clients on this machine do not, so the class cache holds the code for both.
    private static List<NodeConfig> withTls(List<NodeConfig> configs) throws IOException {
        for (var config : configs) {
            Files.createDirectories(config.directory());
        }
        var authority = CertificateAuthority.create(configs.getFirst().directory());
        var certified = new ArrayList<NodeConfig>();
        for (var config : configs) {
            if (!CertificateAuthority.isIn(config.directory())) {
                var keys = CertificateAuthority.newKeys();
                var files =
                        authority.issueForNode(
                                config.name(),
                                config.advertise().host(),
                                keys.getPublic().getEncoded());
                var _ = CertificateAuthority.adopt(config.directory(), files, keys.getPrivate());
            }
            certified.add(OwnCertificates.use(config));
        }
        return certified;
    }

    private void start(List<NodeConfig> configs)
            throws CommandFailure, IOException, InterruptedException {
        var members = configs.stream().map(MemberAddresses::newMember).toList();
        long group = MemberAddresses.newNumber();
        for (int node = 0; node < NODES; node++) {
            var config = configs.get(node);
            starter.writeBootstrap(
                    config.directory(), new Bootstrap(members.get(node).id(), group, members));
            starter.start(config);
        }
    }

    private static void awaitReady(NodeConfig config) throws CommandFailure, InterruptedException {
        var deadline = Deadline.in(READY);
        while (NodeReport.fetch(config).filter(NodeReport::isReady).isEmpty()) {
            if (!deadline.sleep(Duration.ofMillis(25))) {
                throw new CommandFailure("the node is not ready after " + READY.toSeconds() + " s");
            }
        }
    }

    private static NodeConfig config(Path folder, String name, Path rules)
            throws BadConfig, IOException {
        var values = new HashMap<String, Object>();
        values.put("node.name", name);
        values.put("disk.reserve", 0);
        values.put("security.hba_file", rules.toAbsolutePath().toString());
        for (var use : List.of("sql", "grpc", "raft", "http")) {
            values.put("listen." + use + "_port", freePort());
        }
        return ConfigLoader.load(values, folder);
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
