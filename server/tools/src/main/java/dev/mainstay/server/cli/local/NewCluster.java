package dev.mainstay.server.cli.local;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Member;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.cli.start.DirectoryLock;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.PortCheck;
import dev.mainstay.server.cli.start.ServerCommand;
import dev.mainstay.server.cli.start.StandbySource;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the files of a new local cluster in an empty folder.
final class NewCluster {

    private final ClusterFolder folder;
    private final NodeStarter starter;
    private final ClusterFolder.Description description;

    /// Null unless the cluster is a standby.
    private final @Nullable StandbySource primary;

    /// One per node, like `members`.
    private final List<NodeConfig> configs = new ArrayList<>();

    private final List<Member> members = new ArrayList<>();

    /// Validates the options. Nothing is written yet, so a refused start leaves no trace.
    NewCluster(ClusterFolder folder, NodeStarter starter, StartOptions options)
            throws CommandFailure, BadConfig, IOException {
        this.folder = folder;
        this.starter = starter;
        int count = options.nodes() == null ? 3 : options.nodes();
        int port = options.basePort() == null ? 7400 : options.basePort();
        if (count < 1 || count > 9 || port < 1 || port + 10 * count > 65_535) {
            throw new CommandFailure("--nodes is 1 to 9, and all ports must be below 65536");
        }
        var own =
                new ClusterFolder.Description(
                        MemberAddresses.newNumber(), count, port, options.settings());
        var standbyOf = options.standbyOf();
        primary =
                standbyOf == null
                        ? null
                        : StandbySource.resolve(standbyOf, folder.nodeConfig(own, 0));
        description =
                primary == null
                        ? own
                        : new ClusterFolder.Description(
                                primary.cluster(), count, port, options.settings());
        for (int k = 0; k < count; k++) {
            var config = folder.nodeConfig(description, k);
            configs.add(config);
            members.add(MemberAddresses.newMember(config));
        }
        requirePorts();
    }

    private void requirePorts() throws CommandFailure, BadConfig {
        try {
            for (var config : configs) {
                PortCheck.check(config);
                ServerCommand.requireNotExposed(config);
            }
        } catch (CommandFailure e) {
            int free =
                    PortCheck.freeBase(
                            description.basePort(),
                            description.nodes(),
                            (base, k) -> folder.nodeConfig(description.withBasePort(base), k));
            throw free == 0
                    ? e
                    : new CommandFailure(e.getMessage() + "; free is: --base-port " + free);
        }
    }

    /// @param backup the data to begin with; null for none
    void write(@Nullable InitialState backup) throws CommandFailure, IOException {
        if (backup != null) {
            backup.check();
        }
        try {
            folder.configure(description);
            var state = backup;
            for (int k = 0; k < configs.size(); k++) {
                state = fill(configs.get(k).directory(), members.get(k), state);
            }
            folder.write(description);
        } catch (IOException | CommandFailure e) {
            clear();
            throw e;
        }
    }

    /// Returns what the next node begins with: a copy, which is faster than a second restore.
    private @Nullable InitialState fill(Path directory, Member self, @Nullable InitialState backup)
            throws CommandFailure, IOException {
        var who = new Bootstrap(self.id(), description.group(), members);
        PrivateFiles.createFolder(directory);
        if (primary != null) {
            primary.write(starter, directory, self.id(), members);
            return null;
        }
        if (backup == null) {
            starter.writeBootstrap(directory, who);
            return null;
        }
        return InitialState.copyOf(starter.restore(backup, directory, who));
    }

    /// Deletes everything but the lock file, which this process holds.
    private void clear() throws IOException {
        try (var files = Files.list(folder.path())) {
            for (var file : files.filter(f -> !f.endsWith(DirectoryLock.FILE)).toList()) {
                DurableFiles.deleteTree(file);
            }
        }
    }
}
