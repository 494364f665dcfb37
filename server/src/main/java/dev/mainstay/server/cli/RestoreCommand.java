package dev.mainstay.server.cli;

import dev.mainstay.server.backup.BackupSource;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a new cluster from a backup.
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Creates a new cluster from a backup.",
            "With --dir it starts a cluster on this machine, like: mainstay"
                    + " cluster start --from FILE.",
            "With --config it fills the first node's data directory. Start"
                    + " that node, then join the others."
        })
final class RestoreCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Parameters(
            paramLabel = "FILE",
            description = "A file from mainstay backup or etcdctl snapshot save.")
    private Path file = Path.of("");

    @ArgGroup(multiplicity = "1")
    private @Nullable Target target;

    private static final class Target {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                description = "Folder of the new cluster on this machine.")
        private @Nullable Path directory;

        @Option(
                names = "--config",
                paramLabel = "CONF",
                description = "The first node's node.conf. Its data directory must be empty.")
        private @Nullable Path config;

        @Option(names = "--check", description = "Only verify the backup, and describe it.")
        private boolean isChecking;
    }

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "With --dir: number of nodes (default: 3).")
    private @Nullable Integer nodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "With --dir: SQL port of node 0 (default: 7400).")
    private @Nullable Integer basePort;

    @Option(
            names = "--tls",
            description =
                    "With --config: create certificates even if the node listens on"
                            + " loopback only.")
    private boolean isEncrypted;

    RestoreCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call()
            throws CommandFailure, BadConfig, StartRefused, IOException, InterruptedException {
        var asked = target == null ? new Target() : target;
        if (asked.directory != null) {
            var folder = new ClusterFolder(asked.directory.toAbsolutePath().normalize());
            return new LocalCluster(folder, starter, LaunchCommand.ofThisProcess())
                    .start(new LocalCluster.StartOptions(nodes, basePort, Map.of(), file));
        }
        if (asked.config != null) {
            restore(asked.config);
            return 0;
        }
        assert asked.isChecking : "one of the three is always given";
        Cli.print("%s is whole: %s".formatted(file, BackupSource.check(file)));
        return 0;
    }

    private void restore(Path configFile)
            throws CommandFailure, BadConfig, StartRefused, IOException {
        var config = ConfigLoader.load(configFile);
        try (var _ = DirectoryLock.take(config.directory())) {
            if (!ServerCommand.isNew(config)) {
                throw new CommandFailure(
                        config.directory() + " is not empty: a backup needs a new one");
            }

            ServerCommand.closeToOthers(config);
            var self = MemberAddresses.newMember(config);
            long group = config.group() == 0 ? MemberAddresses.newNumber() : config.group();
            starter.restore(
                    file,
                    config.directory(),
                    new BootstrapOptions(group, self.id(), List.of(self)));
            if (OwnCertificates.createAuthority(config, isEncrypted)) {
                Cli.print(
                        "A backup holds no private keys, so the cluster has a new certificate authority. Clients need its %s, and new certificates: mainstay certificate NAME --config %s"
                                .formatted(
                                        CertificateAuthority.open(config.directory())
                                                .files()
                                                .memberCa(),
                                        configFile));
            }
        }
        Cli.print("restored; start it with: mainstay server --config " + configFile);
    }
}
