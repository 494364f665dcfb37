package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

    @Test
    void blocks_neverOverlap() {
        var ports =
                IntStream.range(0, 8)
                        .map(i -> FreePorts.block(30))
                        .flatMap(first -> IntStream.range(first, first + 30));

        assertThat(ports.boxed().toList())
                .doesNotHaveDuplicates()
                .allMatch(port -> port >= 12_000 && port < 31_000);
    }

    @Test
    void theRangeOfAPort_cannotBeReservedAgain() {
        int first = FreePorts.one() / 100 * 100;

        assertThatThrownBy(
                        () -> new DatagramSocket(first, InetAddress.getLoopbackAddress()).close())
                .isInstanceOf(BindException.class);
    }
}
