package dev.mainstay.server.node.members;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullDiskTest {

    /// Only the full node is quick to campaign, so it leads first.
    @Test
    void aLeaderWithANearlyFullDisk_handsOver(@TempDir Path folder) throws Exception {
        var patient = "ha.election_timeout = 10s";
        var full = InProcessNode.configure(folder, "full", "disk.reserve = 100TiB");
        var second = InProcessNode.configure(folder, "second", patient);
        var third = InProcessNode.configure(folder, "third", patient);

        var nodes = InProcessNode.found(full, second, third);
        try {
            second.awaitSql("select name <> 'full' from ha.members where role = 'leader'", "t");
        } finally {
            nodes.forEach(Node::close);
        }
    }
}
