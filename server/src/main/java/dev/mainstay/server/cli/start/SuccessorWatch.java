package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.discovery.Discovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/// Keeps a node with `cluster.peers` from running once `mainstay recover` on a peer has replaced
/// its cluster. The node keeps its data, which may have commits that the new cluster lacks.
record SuccessorWatch(Discovery discovery, Path directory) {

    /// Names the recovered peer, so that the node stays down while that peer is unreachable.
    private static final String MARKER = "superseded";

    private static final Duration PERIOD = Duration.ofSeconds(2);

    /// Fails if this node's cluster has been replaced.
    void check() throws CommandFailure, IOException, InterruptedException {
        var marker = directory.resolve(MARKER);
        var cluster = Identity.groupOf(directory);
        if (cluster.isPresent() && !Files.exists(marker)) {
            var successor = discovery.findSuccessor(cluster.getAsLong());
            if (successor.isPresent()) {
                DurableFiles.replace(
                        marker, successor.get().toString().getBytes(StandardCharsets.UTF_8));
            }
        }
        if (Files.exists(marker)) {
            throw new CommandFailure(
                    "this node's cluster was replaced by mainstay recover on the peer %s. To join the new cluster, empty %s. Keep a copy if you need the commits that the recovery has lost"
                            .formatted(Files.readString(marker), directory));
        }
    }

    /// Checks until a check fails, because the node may reach its peers only later.
    void run() throws CommandFailure, InterruptedException {
        while (true) {
            try {
                check();
            } catch (IOException e) {
                // The node's own checks deal with its disk, and with a lack of file handles.
                LoggerFactory.getLogger(SuccessorWatch.class).debug("the peers are asked later", e);
            }
            Thread.sleep(PERIOD);
        }
    }
}
