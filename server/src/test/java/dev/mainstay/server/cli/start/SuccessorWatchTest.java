package dev.mainstay.server.cli.start;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.discovery.Discovery;
import dev.mainstay.server.discovery.ReplacedClusters;
import dev.mainstay.support.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SuccessorWatchTest {

    @TempDir private Path folder;

    private final List<Integer> ports = List.of(FreePorts.one(), FreePorts.one());

    private Discovery open(int node) throws Exception {
        var secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef");
        var settings =
                Map.of(
                        "node.name", "n" + node,
                        "node.directory", "n" + node,
                        "cluster.peers", ports.stream().map(port -> "127.0.0.1:" + port).toList(),
                        "cluster.discovery_port", ports.get(node).toString(),
                        "cluster.secret_file", secret.toString());
        return new Discovery(
                ConfigLoader.load(ConfigFactory.parseMap(settings), folder), () -> false);
    }

    @Test
    @Timeout(120)
    void aLostMember_stopsOnceItReachesTheSurvivor_andStaysDownWithoutIt() throws Exception {
        var lost = Files.createDirectory(folder.resolve("n0"));
        new Bootstrap(new MemberId("n0", 1), 7, List.of()).write(lost);
        Identity.claim(lost).consumeBootstrap();
        var survivor = Files.createDirectory(folder.resolve("n1"));
        ReplacedClusters.add(7, survivor, survivor);

        try (var discovery = open(0)) {
            var watch = new SuccessorWatch(discovery, lost);
            watch.check();
            try (var _ = open(1)) {
                assertThatThrownBy(watch::run)
                        .hasMessageContaining("was replaced by mainstay recover");
            }
            assertThatThrownBy(watch::check).hasMessageContaining(":" + ports.get(1));
        }
    }
}
