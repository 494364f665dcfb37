package dev.mainstay.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveryTest {

    private static final String SECRET = "0123456789abcdef";

    private final Path folder;
    private final List<Integer> ports = List.of(FreePorts.one(), FreePorts.one(), FreePorts.one());
    private final List<Discovery> opened = new ArrayList<>();

    /// Further settings of the nodes that are opened from now on.
    private Map<String, String> further = Map.of();

    DiscoveryTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void close() throws IOException {
        for (var discovery : opened) {
            discovery.close();
        }
    }

    private Discovery open(int node, String secret, List<Integer> peers, boolean isEmpty)
            throws BadConfig, IOException {
        var addresses = peers.stream().map(port -> "127.0.0.1:" + port).toList();
        var settings =
                Map.of(
                        "node.name",
                        "n" + node,
                        "node.directory",
                        "n" + node,
                        "cluster.peers",
                        String.join(", ", addresses),
                        "cluster.discovery_port",
                        ports.get(node).toString(),
                        "cluster.secret_file",
                        Files.writeString(folder.resolve("secret"), secret).toString());
        var all = new HashMap<String, Object>(settings);
        all.putAll(further);
        opened.add(new Discovery(ConfigLoader.load(all, folder), () -> isEmpty));
        return opened.getLast();
    }

    private Discovery empty(int node) throws BadConfig, IOException {
        return open(node, SECRET, ports, true);
    }

    @Test
    void onlyTheFirstPeer_createsACluster_andOnlyWhenAllAreEmpty() throws Exception {
        var first = empty(0);
        var second = empty(1);
        assertThat(first.survey(true).obstacles())
                .singleElement()
                .asString()
                .contains(":" + ports.get(2));

        open(2, "\ufeff" + SECRET + "\r\n", ports, true);

        assertThat(first.await(true)).isEmpty();
        assertThat(first.survey(false).obstacles())
                .singleElement()
                .asString()
                .contains("cluster.create");
        assertThat(second.survey(true).obstacles()).isNotEmpty();
    }

    @Test
    void peersThatDisagreeOnWhoIsFirst_createNoCluster() throws Exception {
        var first = empty(0);
        empty(1);
        var rival = open(2, SECRET, ports.reversed(), true);

        assertThat(first.survey(true).obstacles())
                .singleElement()
                .asString()
                .contains("other peers");
        assertThat(rival.survey(true).obstacles()).hasSize(2);
    }

    @Test
    void theFirstPeer_createsNoPrimary_forPeersThatAreToBeAStandby() throws Exception {
        var first = empty(0);
        empty(1);
        further = Map.of("cluster.standby_of", "file:///archive");
        empty(2);

        assertThat(first.survey(true).obstacles())
                .singleElement()
                .asString()
                .contains("another cluster.standby_of");
    }

    @Test
    void aStandby_findsOnlyThePrimarysNodesThatHaveData_whateverTheirNames() throws Exception {
        CertificateAuthority.create(folder.resolve("n2"));
        var primary = ports.subList(1, 3);
        further =
                Map.of(
                        "cluster.standby_of",
                        "127.0.0.1:%d, 127.0.0.1:%d".formatted(primary.toArray()));
        var standby = open(0, SECRET, ports.subList(0, 1), true);
        further = Map.of("node.name", "n0");
        open(1, SECRET, primary, true);
        assertThatThrownBy(standby::findPrimary).hasMessageContaining("has no data yet");

        open(2, SECRET, primary, false);
        var found = standby.findPrimary();
        assertThat(found)
                .extracting(member -> member.discoveryAddress().getPort())
                .containsExactly(ports.get(2));
        standby.fetchCertificate(found.getFirst());
        standby.fetchCertificate(found.getFirst());
        assertThat(folder.resolve("n2/tls/issued").toFile().list()).hasSize(1);
    }

    @Test
    void aPeerWithData_certifiesOnlyThoseWhoHaveTheSecret() throws Exception {
        CertificateAuthority.create(folder.resolve("n2"));
        open(2, SECRET, ports, false);
        var friend = empty(0);
        var stranger = open(1, SECRET + "x", ports, true);

        var member = friend.await(true).getFirst();
        friend.fetchCertificate(member);

        assertThat(CertificateAuthority.open(folder.resolve("n0")).isCertified("127.0.0.1"))
                .isTrue();
        assertThatThrownBy(() -> stranger.fetchCertificate(member)).isInstanceOf(IOException.class);
        assertThat(stranger.survey(true).obstacles())
                .hasSize(2)
                .allMatch(why -> why.contains("another secret"));
    }

    @Test
    void badSettings_areNamed() {
        assertThatThrownBy(() -> open(0, "short", ports, true))
                .hasMessageContaining("fewer than 16");
        assertThatThrownBy(() -> open(0, SECRET, ports.subList(1, 3), true))
                .hasMessageContaining("lacks this node");
        assertThatThrownBy(() -> open(0, SECRET, List.of(1, 1), true))
                .hasMessageContaining("twice");
    }
}
