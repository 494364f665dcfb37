package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.discovery.Discovery;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.telemetry.Journal;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs one node in this process. Returns only when the node could not be started.
@Command(
        name = "server",
        mixinStandardHelpOptions = true,
        description = "Runs one node in the foreground, until SIGTERM.")
public final class ServerCommand implements Callable<Integer> {

    private static final Duration ADDED_MAX = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int START_FAILED = 1;
    private static final Set<String> LEFTOVER_FILES =
            Set.of(
                    DirectoryLock.FILE,
                    "bootstrap.new",
                    Identity.FOLLOW_FILE,
                    Identity.FOLLOW_FILE + ".new",
                    "lost+found",
                    PeerJoin.MARKER,
                    PeerJoin.MARKER + ".new",
                    CertificateAuthority.FOLDER,
                    CertificateAuthority.FOLDER + ".new");

    private final NodeStarter starter;

    @Option(names = "--config", paramLabel = "FILE", description = "The node's node.conf.")
    private @Nullable Path file;

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            description = "First start: join the cluster of the node with this gRPC address.")
    private @Nullable String join;

    @Option(
            names = "--init",
            description =
                    "First start: create a new cluster with this node as its only" + " member.")
    private boolean isFirst;

    @Option(
            names = "--standby-of",
            paramLabel = "PRIMARY",
            description = StandbySource.DESCRIPTION + " With --join, only the token goes there.")
    private @Nullable String standbyOf;

    @Option(names = "--print-settings", description = "The same as: mainstay settings")
    private boolean isPrinting;

    @Option(
            names = "--user",
            paramLabel = "NAME[:PASSWORD]",
            description =
                    "With --join: an administrator, if the cluster has passwords" + " and no TLS.")
    private @Nullable String user;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description =
                    "With --join: a token from `mainstay token`, with which this"
                            + " node gets its certificate.")
    private @Nullable String token;

    @Option(
            names = "--tls",
            description =
                    "With --init: create certificates even if the node listens on"
                            + " loopback only.")
    private boolean isEncrypted;

    public ServerCommand(NodeStarter starter) {
        this.starter = starter;
    }

    /// Creates the command `server --config FILE`.
    public ServerCommand(NodeStarter starter, Path file) {
        this(starter);
        this.file = file;
    }

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (isPrinting) {
            return new SettingsCommand().call();
        }
        if (file == null || (isFirst && join != null)) {
            throw new CommandFailure(
                    "server needs --config FILE, and at most one of --init and --join");
        }
        // Only a primary can record that a token was used.
        boolean isOfArchive = standbyOf != null && ArchiveSource.isArchive(standbyOf);
        var issuer =
                standbyOf == null || isOfArchive
                        ? join
                        : StandbySource.addresses(standbyOf).getFirst();
        if ((token != null && issuer == null) || (isEncrypted && !isFirst)) {
            throw new CommandFailure("--token belongs to --join, and --tls to --init");
        }
        if (isFirst && standbyOf != null) {
            throw new CommandFailure("a standby takes its data from its primary: leave out --init");
        }
        var loaded = ConfigLoader.load(file);
        PortCheck.check(loaded);
        Journal.open();
        try (var _ = DirectoryLock.take(loaded.directory())) {
            closeToOthers(loaded);
            if (!loaded.cluster().peers().isEmpty()) {
                runWithPeers(loaded);
                return 0;
            }
            if (issuer != null && token != null) {
                OwnCertificates.fetch(loaded, issuer, token);
            } else if ((isFirst || (isOfArchive && join == null)) && isNew(loaded)) {
                OwnCertificates.createAuthority(loaded, isEncrypted);
            }
            var config = OwnCertificates.use(loaded);
            if (issuer != null && isNew(config)) {
                requireMemberHosts(config);
            }
            if (join != null) {
                runJoining(config, join);
            } else {
                run(config);
            }
            new CountDownLatch(1).await();
        }
        return 0;
    }

    /// Creates, joins or resumes the cluster of `cluster.peers`, and runs until the process ends.
    private void runWithPeers(NodeConfig loaded)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (isFirst || join != null || standbyOf != null || user != null) {
            throw new CommandFailure(
                    "with cluster.peers, server takes no option but --config"
                            + (standbyOf == null ? "" : ": set cluster.standby_of"));
        }
        try (var discovery = new Discovery(loaded, () -> isNew(loaded))) {
            var joining = new PeerJoin(discovery, starter, loaded);
            if (!isNew(loaded) && loaded.cluster().beginsAsStandby()) {
                LoggerFactory.getLogger(ServerCommand.class)
                        .info(
                                "cluster.standby_of counts only while no peer has data: see"
                                        + " mainstay site status");
            }
            if (isNew(loaded) && !joining.prepare()) {
                OwnCertificates.createAuthority(loaded, true);
                create(OwnCertificates.use(loaded));
            }

            var self = start(OwnCertificates.use(loaded));
            try {
                joining.finish(self);

            } catch (CommandFailure e) {
                // The threads of the running node would keep the process alive.
                Journal.fatal(START_FAILED, String.valueOf(e.getMessage()), null);
            }
            new CountDownLatch(1).await();
        }
    }

    private void run(NodeConfig config) throws CommandFailure, IOException, InterruptedException {
        // If `--init` stayed in a boot script, it would create a second cluster on the day that the
        // volume is not mounted.
        if (isFirst && Identity.groupOf(config.directory()).isPresent()) {
            throw new CommandFailure(
                    config.directory() + " has its data already: --init is for the first start");
        }
        if (isFirst && isNew(config)) {
            create(config);
        }
        if (standbyOf != null && isNew(config)) {
            requireNotExposed(config);
            var self = MemberAddresses.newMember(config);
            StandbySource.resolve(standbyOf, config)
                    .write(starter, config.directory(), self.id(), List.of(self));
        } else if (standbyOf != null) {
            LoggerFactory.getLogger(ServerCommand.class)
                    .warn("--standby-of counts at the first start only: see mainstay site follow");
        }
        start(config);
    }

    /// Writes the files of a new cluster's only member.
    private void create(NodeConfig config) throws CommandFailure, IOException {
        requireNotExposed(config);
        FollowFile.write(config.directory(), null);
        var self = MemberAddresses.newMember(config);
        starter.writeBootstrap(
                config.directory(),
                new Bootstrap(self.id(), MemberAddresses.newNumber(), List.of(self)));
    }

    /// Starts the node, and only then adds it: the others count on a member's log from the moment
    /// they add it, so it must already be listening.
    private void runJoining(NodeConfig config, String endpoint)
            throws CommandFailure, IOException, InterruptedException {
        try (var remote =
                new RemoteAdmin(endpoint, ConnectionOptions.of(config.security(), user))) {
            if (isNew(config)) {
                requireReachable(config, remote);
                if (standbyOf != null && !remote.probe(0).isStandby()) {
                    throw new CommandFailure(endpoint + " belongs to no standby cluster");
                }
                remote.requireUnused(MemberAddresses.newMember(config).raftAddress());
                remote.requireSupported();
                JoinFiles.write(starter, config, joining(config, remote), remote);
            } else {
                requireSameGroup(config, remote);
            }
            var self = MemberAddresses.member(start(config), config);
            try {
                remote.add(self);
            } catch (CommandFailure e) {
                awaitAdded(config, self, e);
            }
        }
    }

    public static void requireReachable(NodeConfig config, RemoteAdmin remote)
            throws CommandFailure {
        var self = MemberAddresses.newMember(config);
        if (MemberAddresses.isLoopback(self.raftAddress())
                && !MemberAddresses.isLoopback(remote.toString())) {
            throw new CommandFailure(
                    "the others would look for this node at %s, on their own hosts: set advertise.host"
                            .formatted(self.raftAddress()));
        }
    }

    /// Fails if the other node belongs to another cluster. Passes if it does not answer, because a
    /// member may start before it.
    public static void requireSameGroup(NodeConfig config, RemoteAdmin remote)
            throws CommandFailure, IOException {
        var own = Identity.groupOf(config.directory());
        if (own.isEmpty()) {
            return;
        }
        var there = remote.groupNow();
        if (there.isPresent() && there.getAsLong() != own.getAsLong()) {
            throw new CommandFailure(
                    "%s belongs to another cluster than %s: a new member starts in an empty directory"
                            .formatted(config.directory(), remote));
        }
    }

    /// Waits until this node sees itself as a member, because the node that was asked may have died
    /// before it answered. It also stops for a promotion, which gives this node another id.
    public static void awaitAdded(NodeConfig config, Member self, CommandFailure why)
            throws CommandFailure, IOException, InterruptedException {
        var deadline = Deadline.in(ADDED_MAX);
        try (var own =
                new RemoteAdmin(self.grpcAddress(), ConnectionOptions.inside(config.directory()))) {
            while (!own.knows(Identity.memberOf(config.directory()).orElse(self.id()))) {
                if (!deadline.sleep(POLL_INTERVAL)) {
                    throw why;
                }
            }
        }
    }

    /// Returns the id announced for this Raft address (etcd's MemberAdd), or a new one.
    public static MemberId joining(NodeConfig config, RemoteAdmin remote)
            throws CommandFailure, InterruptedException {
        var self = MemberAddresses.newMember(config);
        if (remote.probe(0).isStandby()) {
            return self.id();
        }
        var announced = remote.announced(self.raftAddress());
        if (announced.isPresent()) {
            return new MemberId(config.name(), announced.getAsLong());
        }
        LoggerFactory.getLogger(ServerCommand.class)
                .info("joins as a new member: none was announced with {}", self.raftAddress());
        return self.id();
    }

    /// Starts the node, and ends the process on any failure: a half-started node leaves threads
    /// that would keep it alive.
    private MemberId start(NodeConfig config) throws InterruptedException {
        try {
            return starter.start(config);
        } catch (CommandFailure | IOException e) {
            Journal.fatal(START_FAILED, String.valueOf(e.getMessage()), null);
            throw new AssertionError(e);
        } catch (RuntimeException e) {
            Journal.fatal(START_FAILED, "cannot start: " + e, e);
            throw e;
        }
    }

    /// Makes a data directory that was created beforehand private (mode 0700). A folder with
    /// foreign contents is left alone, because its path may be a mistake.
    public static void closeToOthers(NodeConfig config) throws IOException {
        var directory = config.directory();
        if (!isNew(config) && Identity.groupOf(directory).isEmpty()) {
            return;
        }
        try {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new IOException(
                    "cannot close %s to other users: make this user its owner".formatted(directory),
                    e);
        }
    }

    /// Returns whether the data directory has never been used. Ignores what an interrupted first
    /// start leaves behind, and `lost+found`.
    public static boolean isNew(NodeConfig config) throws IOException {
        try (var files = Files.list(config.directory())) {
            return files.allMatch(f -> LEFTOVER_FILES.contains(f.getFileName().toString()));
        }
    }

    /// Refuses a new node that could not tell the members from clients.
    private static void requireMemberHosts(NodeConfig config) throws CommandFailure {
        var security = config.security();
        if (config.isReachable()
                && security.clientCa() != null
                && security.memberCa() == null
                && security.memberHosts().isEmpty()) {
            throw new CommandFailure(
                    "one authority signs for nodes and clients: list the hosts of all nodes in"
                            + " security.tls.member_hosts, here and on the members, or set"
                            + " security.tls.member_ca");
        }
    }

    public static void requireNotExposed(NodeConfig config) throws CommandFailure {
        if (config.isOpenToAll()) {
            throw new CommandFailure(config.exposureMessage());
        }
    }
}
