package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class DeadLeaderDetectorTest {

    @Test
    void aPortThatRefuses_isThatOfAProcessThatHasEnded() throws Exception {
        String address;
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + port.getLocalPort();
            assertThat(DeadLeaderDetector.isRefused(address)).isFalse();
        }
        assertThat(DeadLeaderDetector.isRefused(address)).isTrue();
    }
}
