package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullDiskTest {

    /// Only the full node is quick to campaign, so it leads first, and nobody deposes it.
    @Test
    void aLeaderWithANearlyFullDisk_handsOver(@TempDir Path folder) throws Exception {
        var patient = "ha.election_timeout = 50s";
        var full = InProcessNode.configure(folder, "full", "disk.reserve = 100TiB");
        var second = InProcessNode.configure(folder, "second", patient);
        var third = InProcessNode.configure(folder, "third", patient);

        var nodes = InProcessNode.found(full, second, third);
        try {
            second.awaitSql("select name <> 'full' from ha.members where role = 'leader'", "t");
            assertThat(Long.parseLong(second.sql("select max(term) from ha.members")))
                    .isGreaterThan(1);
        } finally {
            nodes.forEach(Node::close);
        }
    }
}
