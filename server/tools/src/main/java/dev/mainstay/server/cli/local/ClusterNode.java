package dev.mainstay.server.cli.local;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.MemoryPlan;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.support.NetworkPartition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One node of a local cluster: its folder and, while it runs, its process.
public final class ClusterNode {

    private static final int TAIL_BYTES = 16 << 10;

    /// The file that marks a node that `cluster add` has added as a replica.
    private static final String REPLICA = "replica";

    private final Path folder;
    private final NodeConfig config;
    private final MemoryPlan memory;
    private final @Nullable LaunchCommand launch;

    /// @param launch null when no process will be started
    ClusterNode(Path folder, @Nullable LaunchCommand launch) throws BadConfig {
        this.folder = folder;
        this.config = ConfigLoader.load(folder.resolve("node.conf"));
        this.memory = ConfigLoader.planMemory(folder.resolve("node.conf"), false);
        this.launch = launch;
    }

    NodeConfig config() {
        return config;
    }

    String name() {
        return config.name();
    }

    String grpcAddress() {
        return MemberAddresses.join(config.advertise().host(), config.advertise().grpcPort());
    }

    /// Connects to the node's admin service. The caller closes it.
    public RemoteAdmin admin() throws CommandFailure {
        return new RemoteAdmin(grpcAddress(), ConnectionOptions.inside(config.directory()));
    }

    /// Like [#admin], and also presents the node's certificate, which calls between nodes need.
    RemoteAdmin adminAsMember() throws CommandFailure {
        return new RemoteAdmin(grpcAddress(), ConnectionOptions.asMember(config));
    }

    /// Returns null for a voter. For a replica, returns its upstream's name, or "" if it follows
    /// the leader.
    @Nullable String replicaOf() throws IOException {
        return Files.exists(folder.resolve(REPLICA))
                ? Files.readString(folder.resolve(REPLICA))
                : null;
    }

    /// Returns whether the node is taking a copy of its upstream's data.
    boolean isCopying() {
        return Files.exists(config.directory().resolve(Identity.FOLLOW_FILE))
                && Files.exists(config.directory().resolve("incoming"));
    }

    boolean isReplica() {
        return Files.exists(folder.resolve(REPLICA));
    }

    /// See [#replicaOf].
    void setReplicaOf(String upstream) throws IOException {
        Files.writeString(folder.resolve(REPLICA), upstream);
    }

    /// Returns the process started last, running or not; empty if it was stopped on purpose.
    Optional<OsProcess> process() throws IOException {
        return OsProcess.read(folder.resolve("pid"));
    }

    OsProcess.State state() throws IOException {
        return process().map(OsProcess::state).orElse(OsProcess.State.GONE);
    }

    boolean isRunning() throws IOException {
        return state() != OsProcess.State.GONE;
    }

    Path journal() {
        return folder.resolve("journal.log");
    }

    void start() throws CommandFailure, IOException {
        var process =
                Objects.requireNonNull(launch)
                        .withProperty(
                                NetworkPartition.FILE, folder.resolveSibling(PartitionFile.NAME))
                        .withProperty(NetworkPartition.OWN_PORT, config.advertise().sqlPort())
                        .run(memory, journal(), "server", "--config", folder + "/node.conf");
        var found = OsProcess.find(process.pid());
        if (found.isEmpty()) {
            throw new CommandFailure(name() + " ended at once: " + lastLine());
        }
        found.get().write(folder.resolve("pid"));
    }

    /// Returns the node's status; empty if it does not answer.
    Optional<NodeReport> report() {
        return NodeReport.fetch(config);
    }

    /// Sends a signal to the node's process, which must be running.
    void signal(String name) throws CommandFailure, IOException, InterruptedException {
        if (!isRunning()) {
            throw new CommandFailure(name() + " is not running");
        }
        process().orElseThrow().signal(name);
    }

    /// Deletes the pid file, after the process was stopped on purpose.
    void forget() throws IOException {
        Files.deleteIfExists(folder.resolve("pid"));
    }

    void erase() throws IOException {
        DurableFiles.deleteTree(config.directory());
    }

    /// Returns the last line of the journal, which for a halted node is the reason.
    String lastLine() throws IOException {
        var journal = journal();
        if (!Files.exists(journal)) {
            return "(it wrote nothing)";
        }
        try (var file = new RandomAccessFile(journal.toFile(), "r")) {
            var tail = new byte[(int) Math.min(TAIL_BYTES, file.length())];
            file.seek(file.length() - tail.length);
            file.readFully(tail);
            return new String(tail, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .reduce((_, second) -> second)
                    .orElse("(it wrote nothing)");
        }
    }
}
