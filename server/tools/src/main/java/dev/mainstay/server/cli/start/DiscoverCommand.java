package dev.mainstay.server.cli.start;

import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.discovery.Discovery;
import dev.mainstay.server.security.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Tells the image's entry point what a node without an identity should do, so that the entry point
/// can prepare a new cluster before any client reaches it.
@Command(
        name = "discover",
        hidden = true,
        description =
                "Waits for the peers, and prints start, create, or restore if only the archive has"
                        + " data.")
public final class DiscoverCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "CONF")
    private Path file = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "ARCHIVE")
    private String archive = "";

    @Override
    public Integer call() throws BadConfig, IOException, InterruptedException {
        var config = ConfigLoader.load(file);
        // A standby is created by the node itself, and needs no preparation.
        if (config.cluster().beginsAsStandby() || hasCluster(config)) {
            Terminal.print("start");
        } else {
            Terminal.print(hasBackup(config) ? "restore" : "create");
        }
        return 0;
    }

    private static boolean hasCluster(NodeConfig config)
            throws BadConfig, IOException, InterruptedException {
        PrivateFiles.createFolder(config.directory());
        if (!ServerCommand.isNew(config)) {
            return true;
        }
        if (config.cluster().peers().isEmpty()) {
            return false;
        }
        try (var discovery = new Discovery(config, () -> true)) {
            return !discovery.await(true).isEmpty();
        }
    }

    private boolean hasBackup(NodeConfig config) throws IOException {
        if (archive.isEmpty()) {
            return false;
        }
        try (var files = ArchiveFiles.open(archive, config.archive())) {
            return TimelineTree.read(files).hasBaseBackup();
        }
    }
}
