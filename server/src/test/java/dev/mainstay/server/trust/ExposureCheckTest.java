package dev.mainstay.server.trust;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ConfigLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts without certificates; no port is opened.
class ExposureCheckTest {

    private static final MemberId SELF = new MemberId("n0", 5);
    private static final List<Member> FOUNDERS =
            List.of(new Member(SELF, "h:1", "h:2", "h:3", "h:4"));

    @TempDir private Path directory;

    private void check(String host, List<Member> founders) throws Exception {
        var values =
                Map.of("node.name", "n0", "listen.host", host, "advertise.host", "db1.example");
        var config = ConfigLoader.load(ConfigFactory.parseMap(values), directory);
        new Bootstrap(SELF, 7, founders).write(directory);
        var identity = Identity.claim(directory);
        try (var store = StateImage.open(directory.resolve("image"))) {
            var _ = ExposureCheck.check(config, identity, store);
        }
    }

    @Test
    void aNewCluster_isRefused_beyondLoopback() {
        assertThatThrownBy(() -> check("0.0.0.0", FOUNDERS))
                .hasMessageContaining("security.insecure = true");
    }

    @Test
    void aNewCluster_starts_onLoopback() {
        assertThatCode(() -> check("127.0.0.1", FOUNDERS)).doesNotThrowAnyException();
    }

    @Test
    void aMember_ofAClusterThatNeverAsked_goesOn() {
        assertThatCode(() -> check("0.0.0.0", List.of())).doesNotThrowAnyException();
    }
}
