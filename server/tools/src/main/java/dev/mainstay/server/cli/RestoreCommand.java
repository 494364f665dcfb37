package dev.mainstay.server.cli;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.backup.BackupSource;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.cli.local.ClusterFolder;
import dev.mainstay.server.cli.local.LaunchCommand;
import dev.mainstay.server.cli.local.LocalCluster;
import dev.mainstay.server.cli.local.StartOptions;
import dev.mainstay.server.cli.start.DirectoryLock;
import dev.mainstay.server.cli.start.IntentOptions;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.OwnCertificates;
import dev.mainstay.server.cli.start.ServerCommand;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.ProgressBar;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a new cluster from a backup or from an archive.
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Creates a new cluster from a backup FILE, or from an --archive: as of a target, or its"
                    + " newest state.",
            "With --dir it starts a cluster on this machine, like: mainstay"
                    + " cluster start --from FILE.",
            "With --config it fills the first node's data directory. Start"
                    + " that node, then join the others."
        })
final class RestoreCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A file from mainstay backup or etcdctl snapshot save.")
    private @Nullable Path file;

    @Mixin private final ArchiveOptions archive = new ArchiveOptions();

    @Mixin private final IntentOptions intent = new IntentOptions();

    @ArgGroup private @Nullable Stop stop;

    /// Where a restore from an archive stops.
    private static final class Stop {
        @Option(
                names = "--target-time",
                paramLabel = "TIME",
                description =
                        "Restore the commits up to and including this time; UTC unless it has a"
                                + " zone.")
        private @Nullable String time;

        @Option(
                names = "--target-lsn",
                paramLabel = "LSN",
                description = "Restore the commits up to and including this LSN.")
        private @Nullable String lsn;

        @Option(
                names = "--target-name",
                paramLabel = "NAME",
                description = "Restore up to this point of pg_create_restore_point.")
        private @Nullable String name;

        @Option(
                names = "--target-index",
                paramLabel = "N",
                description =
                        "Restore up to and including this log index, as ha.verify_replicas() shows"
                                + " it.")
        private long index;

        RecoveryTarget target() throws CommandFailure {
            try {
                if (time != null) {
                    return RecoveryTarget.ofTime(time);
                }
                if (lsn != null) {
                    return RecoveryTarget.ofLsn(lsn);
                }
                return name != null ? RecoveryTarget.ofName(name) : RecoveryTarget.ofIndex(index);
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(String.valueOf(e.getMessage()));
            }
        }
    }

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

        @Option(
                names = "--check",
                description = "Only check the files that the restore needs, and describe them.")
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
    public Integer call() throws CommandFailure, BadConfig, IOException, InterruptedException {
        var asked = target == null ? new Target() : target;
        if ((file == null) == (archive.url == null)) {
            throw new CommandFailure("name either a backup FILE or an --archive URL");
        }
        if (file == null) {
            return restoreArchive(asked);
        }
        if (stop != null || archive.timeline != null) {
            throw new CommandFailure(
                    "a backup file has one state: targets and timelines need --archive");
        }
        if (asked.directory == null && !archive.settings().isEmpty()) {
            throw new CommandFailure("--set needs --dir or --archive");
        }
        if (asked.isChecking) {
            Terminal.print("%s is whole: %s".formatted(file, BackupSource.check(file)));
            return 0;
        }
        if (BackupSource.isOfEtcd(file)) {
            // There is no original that the new cluster could stop, or run beside.
            return restore(asked, InitialState.ofBackup(file));
        }
        return restore(asked, InitialState.ofBackup(file, nextEpoch(asked)));
    }

    private NextEpoch nextEpoch(Target asked) throws CommandFailure, BadConfig, IOException {
        var node =
                asked.config == null
                        ? "a local cluster"
                        : MemberAddresses.newMember(ConfigLoader.load(asked.config)).grpcAddress();
        return intent.ofRestore(archive.url, archive.access(asked.config), node);
    }

    private int restoreArchive(Target asked)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var wanted = stop == null ? RecoveryTarget.NEWEST : stop.target();
        // Reading the archive may take long, so the cheap refusals come first.
        if (asked.directory != null && !folder(asked.directory).isFree()) {
            throw notEmpty(asked.directory);
        }
        if (asked.config != null) {
            requireEmpty(ConfigLoader.load(asked.config));
        }
        if (!asked.isChecking) {
            intent.check(archive.access(asked.config));
        }
        try (var files = archive.open(asked.config)) {
            var progress = new ProgressBar();
            var plan = RecoveryPlan.of(files, archive.timeline, wanted, progress);
            if (asked.isChecking) {
                var _ = ArchiveRestore.checked(plan, progress);
                return 0;
            }
            var last =
                    plan.segments().isEmpty()
                            ? plan.timeline()
                            : plan.segments().getLast().timeline();
            return restore(
                    asked,
                    ArchiveRestore.of(plan, progress).madeFrom(last.clusterId(), nextEpoch(asked)));
        }
    }

    private static ClusterFolder folder(Path directory) {
        return new ClusterFolder(directory.toAbsolutePath().normalize());
    }

    private static void requireEmpty(NodeConfig config) throws CommandFailure, IOException {
        if (Files.exists(config.directory()) && !ServerCommand.isNew(config)) {
            throw notEmpty(config.directory());
        }
    }

    private static CommandFailure notEmpty(Path directory) {
        return new CommandFailure(directory + " is not empty: a backup needs a new one");
    }

    private int restore(Target asked, InitialState state)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (asked.directory != null) {
            var settings = new HashMap<>(archive.settings());
            if (intent.isReplacement()) {
                settings.put("archive.trial", "false");
            }
            return new LocalCluster(folder(asked.directory), starter, LaunchCommand.ofThisProcess())
                    .start(StartOptions.restoring(nodes, basePort, settings, state));
        }
        restore(Objects.requireNonNull(asked.config, "one of the three is always given"), state);
        return 0;
    }

    private void restore(Path configFile, InitialState state)
            throws CommandFailure, BadConfig, IOException {
        var config = ConfigLoader.load(configFile);
        try (var _ = DirectoryLock.take(config.directory())) {
            requireEmpty(config);

            ServerCommand.closeToOthers(config);
            var self = MemberAddresses.newMember(config);
            long group = config.group() == 0 ? MemberAddresses.newNumber() : config.group();
            var _ =
                    starter.restore(
                            config.group() == 0 ? state : state.withOwnOrigin(),
                            config.directory(),
                            new Bootstrap(self.id(), group, List.of(self)));
            if (OwnCertificates.createAuthority(config, isEncrypted)) {
                Terminal.print(
                        "A backup holds no private keys, so the cluster has a new certificate authority. Clients need its %s, and new certificates: mainstay certificate NAME --config %s"
                                .formatted(
                                        CertificateAuthority.open(config.directory())
                                                .files()
                                                .memberCa(),
                                        configFile));
            }
        }
        Terminal.print("restored; start it with: mainstay server --config " + configFile);
    }
}
