package dev.mainstay.jepsen.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Channels;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.support.Deadline;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaderReportsTest {

    private final LeaderReports reports = new LeaderReports();

    private void answer(int node, long leader, long term) {
        reports.add(node, Optional.of(new NodeStatus(100L + node, leader, term, 0, 0)));
    }

    @Test
    void aLeaderThatMissesAPoll_isKnownFromItsFollower() {
        answer(0, 100, 3);
        answer(1, 101, 4);
        answer(2, 101, 4);
        reports.add(1, Optional.empty());

        assertThat(reports.leader(3)).isEqualTo("n1 (term 4)");
    }

    @Test
    void thereIsNoLeader_onlyIfAMajoritySaysSo() {
        answer(0, 0, 3);
        assertThat(reports.leader(3)).isEqualTo("unknown");

        answer(1, 0, 3);
        assertThat(reports.leader(3)).isEqualTo("none");
    }

    /// With gRPC's backoff, twelve attempts to connect take five minutes.
    @Test
    void pollsOfANodeThatIsDown_keepConnecting() throws Exception {
        try (var port =
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            port.configureBlocking(false);
            var channel = Channels.to("127.0.0.1:" + port.socket().getLocalPort());
            var deadline = Deadline.in(Duration.ofSeconds(30));
            int attempts = 0;
            while (attempts < 12 && deadline.sleep(Duration.ofMillis(5))) {
                var _ = NodeStatus.of(channel);
                try (var accepted = port.accept()) {
                    attempts += accepted == null ? 0 : 1;
                }
            }
            Channels.close(channel);

            assertThat(attempts).isEqualTo(12);
        }
    }
}
